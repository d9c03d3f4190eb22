-- Runs the scenario as it is, and then searches for a small one that fails in the same way (search.lua).
local Trials = require "sim.tools.search.shrink.trials"
local native = require "sim.tools.search.shrink.native"
local search = require "sim.tools.search.shrink.search"

local main = {}

local EXIT_WRONG, EXIT_BROKEN = 2, 3

--- Returns why the first run leaves nothing to shrink, or nil.
local function find_obstacle(small, first)
  if first.ending == "pass" then
    local hint = "; the scenario allows its loss, which --no-loss forbids"
    return ("%s: does not fail with seed %s, so there is nothing to %s%s"):format(
      small.path, small.seed, small.is_faults_only and "explain" or "shrink",
      first.lost_count > 0 and hint or "")
  end
  if first.ending ~= "fail" and (first.is_complete or not first.failure) then return first.error end
  if not first.failure then
    return ("%s: fails with seed %s, but not by a violation of %s"):format(small.path, small.seed,
      small.property)
  end
  if first.failure.place == "expect/not-seen" then
    return "the run fails because an expected violation did not occur, \z
      so there is nothing to remove"
  end
end

--- Derives the target and the limits of later runs from the first one.
local function aim(trials, small, took_s)
  local first = small.first
  local is_early = first.time_s > 0 and first.time_s < first.virtual_s
  trials.run_s = took_s * (is_early and first.time_s / first.virtual_s or 1)
  if small.timeout_s <= 0 then trials.timeout_s = 60 + took_s * 20 end
  trials.record_max = first.record_count * 2 + 100000
  trials.target, small.failure = first.failure, first.failure
  if not small.is_faults_only then trials:accept_any_file() end
end

--- Completes the request to a shrink.Small, or returns an error.
---@param request shrink.Small only the members that shrink_make_small sets
---@return shrink.Small|{ error: string, exit_code: integer }
function main.run(request)
  local small, began_s = setmetatable(request, nil), native.now() -- It gains members.
  local trials = Trials.new(small)
  trials.prefers_loss = small.is_no_loss
  small.first, small.record = trials:record()
  small.run_cpu_s = native.cpu_s()
  local obstacle = find_obstacle(small, small.first)
  if obstacle then return { error = obstacle, exit_code = EXIT_WRONG } end
  aim(trials, small, native.now() - began_s)
  local ending = small.passes_with and trials:run_other_program()
  if ending then
    return { exit_code = EXIT_WRONG, error = ("--passes-with %s: the original run must pass with \z
      this program, but %s"):format(small.passes_with, ending) }
  end
  local problem = search.run(small, trials)
  if problem and small.is_faults_only then -- `explain` still has the original run.
    small.text, small.last, small.replay = "", small.first, { text = "", kept = {} }
    small.fault_count, small.is_cut_short, problem = trials.fault_count, trials:is_over(), nil
  end
  small.try_count, small.run_count = trials.try_count, trials.run_count
  small.wall_s = native.now() - began_s
  return not problem and small or {
    error = ("%s: %s at %s with seed %s: %s"):format(small.path, small.failure.property,
      small.failure.place, small.seed, problem),
    exit_code = EXIT_BROKEN,
  }
end

return main

-- Finds the edit of a change that does a harm, by undoing each in turn (docs/reference/check-rules.md, "The edit that
-- does the harm").
--
-- Any edit redraws the timing of a run, so the seed that shows the worst harm only decides which edit is tried first.
-- An edit is named if its removal also ends the harm in further seeds, which are not chosen by what they show.
local edits = require "sim.tools.check.model.edits"
local effect = require "sim.tools.check.runs.effect"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"

local culprit = {}

--- The runs that show one harm, in an operation or in a scenario.
---@class preflight.Probe
---@field title string names the operation or scenario
---@field metric? string the label of a scenario's row
--- Returns the amounts with the old and with the new manifests, in the first of the further seeds. Returns fewer than
--- `count` if there are no more.
---@field pairs fun(count: integer): preflight.Pair[]
--- Returns a function that gives the amounts with other manifests in some seeds, or nil if their runs would be those
--- of the new manifests.
---@field prepare fun(model: preflight.Model): (fun(seeds: integer[]): number[])?

---@class preflight.Pair
---@field seed integer
---@field old number
---@field new number

---@class preflight.Culprit
---@field result "found"|"only_edit"|"no_single_edit"|"too_rare"|"stopped"
---@field title? string this and the next field are those of the probe
---@field metric? string
---@field edits? preflight.Edit[] one edit, in each object that has it
---@field seed_count? integer the further seeds that confirm it

local REMAINING_MAX = 1 / 3 -- the share of the rise that may remain without the edit
local WINS_MIN = 8 -- Unless all seeds show a harm, this many must. Luck then hides it in about one trial of a hundred.
local BATCH_SEEDS = 2
local AMOUNT_MAX = 1 << 40 -- stands for "never"

local function rise_of(pair, amount)
  return math.min(amount, AMOUNT_MAX) - math.min(pair.old, AMOUNT_MAX)
end

--- Returns the pair with the worst harm, and the fewest other pairs that show the harm often enough. Returns nil if
--- there are too few.
local function choose_seeds(probe)
  for count = effect.SEEDS_MIN + 1, math.maxinteger do
    local all = probe.pairs(count)
    if #all < count then return nil end
    local worst =
      list.sort_by(list.copy(all), function(pair) return -rise_of(pair, pair.new) end)[1]
    local others = list.filter(all, function(pair) return pair ~= worst end)
    local wins = list.filter(others, function(pair) return pair.new > pair.old end)
    if #wins == #others or #wins >= WINS_MIN then return worst, others end
  end
end

--- Returns true if little of the harm remains in these seeds. Ends as soon as too much does.
local function ends_harm(measure, seeds)
  local rise, remaining = 0, 0
  for _, pair in ipairs(seeds) do rise = rise + rise_of(pair, pair.new) end
  for first = 1, #seeds, BATCH_SEEDS do
    local batch = { table.unpack(seeds, first, math.min(first + BATCH_SEEDS - 1, #seeds)) }
    for index, amount in ipairs(measure(list.map(batch, function(pair) return pair.seed end))) do
      remaining = remaining + rise_of(batch[index], amount)
    end
    if remaining > REMAINING_MAX * rise then return false end
  end
  return rise > 0
end

--- Returns the manifests without an edit, or nil if others depend on it. Pods that cannot work would show no harm.
local function undo(model, group)
  local undone, is_known = native.import(edits.undo(model, group), true), {}
  for _, problem in ipairs(model.problems) do is_known[problem.code] = true end
  local mistakes = list.filter(undone and undone.problems or {},
    function(problem) return not is_known[problem.code] end)
  return not mistakes[1] and undone or nil
end

--- Undoes each edit of a change, and returns the one that does the harm. A stop ends the enclosing Runner.try.
---@param model preflight.Model the new manifests
---@param all preflight.Edit[] those that affect anything
---@param probe preflight.Probe
---@return preflight.Culprit
function culprit.find(model, all, probe)
  local has_untried = false
  local suspects = list.map(edits.group(all), function(group)
    local undone = undo(model, group)
    local measure = undone and probe.prepare(undone)
    has_untried = has_untried or not undone
    return measure and { edits = group, measure = measure }
  end)
  if #suspects == 1 and not has_untried then
    return { result = "only_edit", edits = suspects[1].edits }
  elseif not suspects[1] then
    return { result = "no_single_edit" }
  end
  local worst, others = choose_seeds(probe)
  if not (worst and others) then return { result = "too_rare" } end
  for _, suspect in ipairs(suspects) do suspect.amount = suspect.measure({ worst.seed })[1] end
  for _, suspect in ipairs(list.sort_by(suspects, function(each) return each.amount end)) do
    if ends_harm(suspect.measure, others) then
      return { result = "found", edits = suspect.edits, seed_count = #others }
    end
  end
  return { result = "no_single_edit" }
end

return culprit

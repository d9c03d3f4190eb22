-- Measures how often a baseline or --from fails when the share of failing seeds changes. The runs are made up.
local Runner = require "sim.tools.check.runs.runner"
local baseline = require "sim.tools.check.baseline"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local ruling = require "sim.tools.check.runs.ruling"

local TRIALS, ID = 400, "one/stuck"
-- Each row has the percentages of failing seeds before and after, the seeds of the check, and the bounds on the
-- percentage of checks that fail.
local ROWS = {
  { 10, 10, 10, 0, 2 }, { 50, 50, 10, 0, 2 }, { 0, 10, 10, 30, 100 }, { 0, 30, 10, 90, 100 },
  { 10, 30, 10, 50, 100 }, { 10, 30, 30, 60, 100 }, { 10, 50, 10, 85, 100 }, { 30, 90, 10, 88, 100 },
}

local state, run_count = 1, 0

--- A scenario is its name, and the percentage of the seeds that fail. With "even", all even seeds fail too.
local function fails(text, seed)
  if text:find("even") and seed % 2 == 0 then return true end
  state = state * 6364136223846793005 + 1442695040888963407
  return (state >> 33) % 100 < tonumber(text:match("%d+"))
end

local function amounts(failures) return { failures = failures, seconds = 0, files = 0, bytes = 0 } end

rawset(judge, "judge", function(_, _, results) return results[1] end)
rawset(native, "show_progress", function() end)
rawset(native, "run", function(take, finish)
  for task in take do
    run_count = run_count + 1
    finish(task, { incomplete_s = 0,
      symptoms = { fails(task.text, task.seed) and { id = ID, mean = amounts(1) } or nil } })
  end
end)

local function draw_symptom(text, seeds)
  local failed = list.filter(seeds, function(seed) return fails(text, seed) end)
  return failed[1] and { id = ID, kind = "stuck", is_failure = true, seed = failed[1],
    failed_seeds = failed, mean = amounts(#failed / #seeds), largest = amounts(1) }
end

local function is_caught(old_text, new_text, seeds, draft)
  local old, new = draw_symptom(old_text, seeds), draw_symptom(new_text, seeds)
  ---@type any
  local known = { is_complete = true, listed = { [ID] = old and { full_ids = { [ID] = true } } },
    operations = { one = { has_run = true, scenario = old_text, symptoms = { [ID] = old } } },
    counts = {}, release_titles = {}, renamed = {} }
  ---@type any, any
  local context, outcome =
    { seeds = seeds, known = known, baseline = {}, model = { pod_count = 1 },
      runner = Runner.new(false), load = { file_bytes = 1 } },
    { name = "one", symptoms = { new }, operation = { name = "one", text = new_text, limits = {} } }
  outcome.operation.draft, known.workloads, context.model.workloads = draft, {}, {}
  baseline.accept(context, known, { outcome })
  return new and not ruling.is_excused(new), new and new.baseline
end

local lines = list.map(ROWS, function(row)
  local before, after, seed_count, least, most = table.unpack(row)
  local seeds, count = {}, 0
  for seed = 1, seed_count do seeds[seed] = seed end
  run_count = 0
  for _ = 1, TRIALS do
    count = count + (is_caught("old " .. before, "new " .. after, seeds) and 1 or 0)
  end
  local percent = 100 * count / TRIALS
  local line = ("%d to %d %% with %d seeds: %.1f %% of the checks fail, after %d further runs\n")
    :format(before, after, seed_count, percent, run_count // TRIALS)
  assert(least <= percent and percent <= most, line)
  return line
end)

-- Scaling one workload always failed, and now the other mostly does. The total has not doubled.
local seeds, draft = {}, { scaled = { "reader", "writer" } }
for seed = 1, 60 do seeds[seed] = seed end
local is_failing, evidence = is_caught("old even 0", "new even 70", seeds, draft)
assert(is_failing and evidence.status == "grown")
-- The evidence is that of the workload whose test decided.
assert(evidence.before.failures == 0 and evidence.after.failures > evidence.seeds / 3)
assert(not is_caught("old even 0", "new even 0", seeds, draft))
return table.concat(lines)

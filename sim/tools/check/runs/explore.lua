-- Runs the operations for the table of a check. Where it saves time, all seeds first run with less data, and
-- selection.lua then chooses those that run at full size. The metrics of an outcome come from those alone.
--
-- A small run has fewer old files of the same size, so it is a cluster that could exist. Larger files would keep the
-- time of a refill, but would exceed timeouts, hold up the pull workers and lengthen merges.
--
-- A failure of a small run counts even if no seed shows it at full size. Most failures depend on timing, which differs
-- between the sizes, so a rare one would otherwise have to occur twice to be reported.
--
-- Under a load of many small files, a screen comes before all that: every seed runs with few new files, and the worst
-- run at the true rate. If those fail the check, the other seeds are spared. A failure in the screen never counts.
local flushes = require "sim.tools.check.model.flushes"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local progress = require "sim.tools.check.runs.progress"
local scenario = require "sim.tools.check.runs.scenario"
local selection = require "sim.tools.check.runs.selection"
local verdict = require "sim.tools.check.runs.verdict"

local explore = {}

---@class preflight.Exploration the runs of an operation with less data
---@field file_count integer
---@field text string their scenario
---@field seeds integer[]
---@field error? {reason: string, seed: integer} an error that only these runs have
---@field is_reported? boolean an error or a symptom needs their scenario to be reproduced

---@alias preflight.Stage "screen"|"small"|"full"

---@class preflight.Series the runs of one operation
---@field operation preflight.Operation
---@field exploration? preflight.Exploration
---@field position integer in the plan
---@field texts table<preflight.Stage, string?>
---@field results table<preflight.Stage, table<integer, table>> by seed
---@field outcome? preflight.Outcome once all runs have ended
---@field samples preflight.Samples
---@field skips_guarantees boolean see preflight.Task
---@field pending_count integer the runs that have not ended

local TRIAL_SEEDS = 3 -- An operation that `is_trial` provokes what it looks for, so few runs suffice.
local SCREENED_SEEDS_MIN = 3 -- At least this many run at the true rate after a screen.
local RUN_MAX_S = 30 * 24 * 3600 -- the `limit` of the scenarios
-- A run without old files costs as much as this many files that stay in place, or that are copied.
local BASE_FILES, BASE_COPIED_FILES = 1000, 300
local BASE_FILES_PER_S = 4 -- This rate of new files doubles that cost.
local EXTRA_SEEDS = 1 -- About this many seeds run at full size, besides one for each target.
-- An operation is explored only if that saves a fifth of its cost, and if the data has enough files for that to matter.
local COST_SHARE_MAX, FULL_FILES_MIN = 0.8, 2000

--- Returns the number of old files for runs that need not have the full size.
---@param context preflight.Context
---@param operation preflight.Operation
---@return integer
function explore.count_cheap_files(context, operation)
  local count = context.load.file_count
  return count < FULL_FILES_MIN and count
    or math.min(count, scenario.count_small_files(context, operation))
end

--- Returns nil if all seeds are to run at full size.
local function plan_exploration(context, operation)
  if context.is_exact or context.is_screen or not operation.text or operation.is_trial then
    return nil
  end
  context = list.copy(context, { load = operation.load })
  if context.load.file_count < FULL_FILES_MIN then return nil end
  local count, seed_count = scenario.count_small_files(context, operation), #context.seeds
  local base = operation.reads_all_data and BASE_COPIED_FILES or BASE_FILES
  base = base * (1 + flushes.during(context, operation.is_upgrade).files_per_s // BASE_FILES_PER_S)
  local small_cost, full_cost = base + count, base + context.load.file_count
  local cost = seed_count * small_cost + (operation.variants + EXTRA_SEEDS) * full_cost
  if cost > COST_SHARE_MAX * seed_count * full_cost then return nil end
  return { file_count = count, seeds = context.seeds,
    text = scenario.write(context, operation, operation.draft, count) }
end

--- Returns the preflight.Sample of a run.
local function take_sample(operation, outcome)
  local measures = {}
  local function add_duration(key, seconds)
    local limit_s = operation.limits[key]
    measures[key] = { amount = seconds, is_duration = true, limit = limit_s,
      is_failure = seconds > (limit_s or math.huge) }
  end
  for _, symptom in ipairs(outcome.symptoms) do
    measures[symptom.id] = symptom.seed and {
      amount = symptom.seconds or symptom.files or 0, is_duration = not not symptom.seconds,
      is_failure = symptom.is_failure,
      limit = symptom.limit_s or operation.file_limits[symptom.kind],
    }
  end
  add_duration("takes", outcome.takes_s or 0)
  add_duration("incomplete", outcome.incomplete_s) -- The limit is on the total of all workloads.
  for percentile, seconds in pairs(outcome.visible_s) do
    local key = "visible." .. percentile
    if seconds and operation.limits[key] then add_duration(key, seconds) end
  end
  -- The seed that closes the way back first must run at full size, so an earlier time is a larger amount.
  for _, key in ipairs { "locked_out_s", operation.name == "upgrade" and "last_stop_s" or nil,
    operation.name == "upgrade" and "staging_s" or nil } do
    local at_s = (outcome.milestones[1] or {})[key]
    measures[key] =
      at_s and { amount = RUN_MAX_S - at_s, slack = 1, is_duration = false, is_failure = false }
  end
  local stuck = list.filter(outcome.symptoms,
    function(symptom) return symptom.kind == "stuck" or symptom.kind == "locked_out" end)
  return { is_error = outcome.verdict == "error", is_stuck = stuck[1] ~= nil, measures = measures }
end

--- Returns the scenario of the screen, or nil if that could spare no seed.
local function plan_screen(context, operation, exploration)
  if context.is_exact or verdict.may_excuse(context) then return nil end
  if not operation.text or operation.is_trial then return nil end
  if #context.seeds <= math.max(SCREENED_SEEDS_MIN, operation.variants) + 1 then return nil end
  return flushes.during(context, operation.is_upgrade).sparse
    and scenario.write(context, operation, operation.draft, (exploration or {}).file_count, true)
end

local function add_tasks(tasks, series, size, seeds)
  for _, seed in ipairs(seeds) do
    tasks[#tasks + 1] = { name = series.operation.name, text = series.texts[size], seed = seed,
      series = series, size = size, skips_guarantees = series.skips_guarantees }
  end
  series.pending_count = #seeds
end

--- Sorts the tasks that have not started, so that one operation ends after the other. Those that copy much data come
--- first, since their few long runs would otherwise leave cores idle at the end.
local function sort_waiting(tasks, started_count)
  local waiting = table.move(tasks, started_count + 1, #tasks, 1, {})
  list.sort_by(waiting, function(task)
    local series = task.series
    return series.exploration and series.operation.reads_all_data and 0 or 1, series.position
  end)
  table.move(waiting, 1, #waiting, started_count + 1, tasks)
end

local function judge_size(context, series, size)
  return judge.judge(context, series.operation,
    list.map(context.seeds, function(seed) return series.results[size][seed] end))
end

--- Adds what the small runs showed to the outcome of the full-size runs.
local function add_exploration(outcome, exploration, small)
  local symptoms, index_of = outcome.symptoms, {}
  outcome.exploration, outcome.cheap, exploration.seeds = exploration, small, small.seeds
  for index, symptom in ipairs(symptoms) do
    index_of[symptom.id], symptom.small_failed_seeds = index, symptom.seed and {}
  end
  for _, symptom in ipairs(small.symptoms) do
    local full = symptoms[index_of[symptom.id]]
    if symptom.seed and full and full.is_failure == symptom.is_failure then
      full.small_failed_seeds = symptom.failed_seeds
    elseif symptom.seed and symptom.is_failure and outcome.verdict ~= "error" then
      symptom.is_small_only, exploration.is_reported, outcome.verdict = true, true, "fail"
      symptom.small_failed_seeds, symptom.failed_seeds = symptom.failed_seeds, {}
      symptoms[index_of[symptom.id] or #symptoms + 1] = symptom
    end
  end
  list.sort_by(symptoms, function(symptom) return symptom.is_failure and 0 or 1 end)
  if small.error_seed and not outcome.error_seed then
    exploration.error = { reason = small.reason, seed = small.error_seed }
    exploration.is_reported = true
  end
end

--- The seeds that ran after a screen are its worst. This scales their means down to estimates for all seeds, so that a
--- baseline does not accept more than the manifests do.
local function correct_means(context, series, outcome)
  for _, symptom in ipairs(outcome.symptoms) do
    local all, chosen = 0, 0
    for seed, sample in pairs(series.samples.screen) do
      local measure = sample.measures[symptom.id] or {}
      local amount = measure.is_failure and math.max(measure.amount, 1) or 0
      all, chosen = all + amount, chosen + (series.results.full[seed] and amount or 0)
    end
    local factor = (chosen > 0 and all / chosen or 1) * #outcome.seeds / #context.seeds
    for key, mean in pairs(symptom.mean or {}) do symptom.mean[key] = mean * math.min(factor, 1) end
  end
end

local function conclude(context, series)
  local outcome = judge_size(context, series, "full")
  if series.exploration then
    add_exploration(outcome, series.exploration, judge_size(context, series, "small"))
  end
  outcome.screen = series.texts.screen and judge_size(context, series, "screen")
  outcome.cheap = outcome.screen or outcome.cheap
  if #series.samples.seeds < #context.seeds then correct_means(context, series, outcome) end
  outcome.is_cut_short = series.pending_count > 0 or nil
  if outcome.is_cut_short and outcome.verdict ~= "fail" and outcome.verdict ~= "error" then
    outcome.verdict, outcome.reason = "skipped", verdict.STOPPED
  end
  return outcome
end

--- Returns the stage and the seeds that follow when all runs of a stage have ended.
local function choose_next(context, series, size)
  local samples, first_size = series.samples, series.exploration and "small" or "full"
  if size == "screen" then
    samples.seeds =
      selection.choose_worst(context.seeds, samples.variants, samples.screen, SCREENED_SEEDS_MIN)
    return first_size, samples.seeds
  elseif size == first_size and #samples.seeds < #context.seeds
    and not judge_size(context, series, size).failed_seeds[1] then
    samples.seeds = context.seeds
    return size, list.filter(context.seeds, function(seed) return not samples[size][seed] end)
  end
  return "full", series.exploration and selection.choose(samples) or {}
end

local function begin_series(context, operation, position, tasks)
  local exploration = plan_exploration(context, operation)
  ---@type preflight.Series
  local series = { operation = operation, position = position, exploration = exploration,
    texts = { screen = plan_screen(context, operation, exploration),
      small = (exploration or {}).text, full = operation.text },
    results = { screen = {}, small = {}, full = {} }, pending_count = 0,
    skips_guarantees = context.model.is_arc,
    samples = { seeds = context.seeds, variants = operation.variants, screen = {}, small = {},
      full = {} } }
  local size = list.filter({ "screen", "small", "full" },
    function(each) return series.texts[each] end)[1]
  local seeds = operation.is_trial and list.head(context.seeds, TRIAL_SEEDS) or context.seeds
  if size then add_tasks(tasks, series, size, seeds) end
  return series
end

--- Runs and judges the operations. The outcomes do not depend on the order in which the runs end.
---@param context preflight.Context
---@param plan preflight.Operation[]
---@param title? string labels the progress of manifests other than the checked ones, whose outcomes are not printed
---@return preflight.Outcome[]
function explore.run(context, plan, title)
  local tasks = {}
  local all_series = list.map(plan,
    function(operation, position) return begin_series(context, operation, position, tasks) end)
  sort_waiting(tasks, 0)
  context.runner:run(tasks, title or "operations", function(task, result, started_count)
    local series = task.series
    local run = judge.judge(context, series.operation, { result })
    series.results[task.size][task.seed] = result
    series.samples[task.size][task.seed] = take_sample(series.operation, run)
    if task.size ~= "screen" and not (title or context.known) then
      progress.stop_if_decided(context, { run })
    end
    series.pending_count = series.pending_count - 1
    if series.pending_count > 0 then return end
    add_tasks(tasks, series, choose_next(context, series, task.size))
    sort_waiting(tasks, started_count)
    if series.pending_count > 0 then return end
    series.outcome = conclude(context, series)
    if not title then progress.report(context, series.outcome) end
  end)
  return list.map(all_series, function(series)
    return series.outcome or conclude(context, series)
  end)
end

return explore

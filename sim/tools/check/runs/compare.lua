-- Decides whether a change to the manifests made a symptom worse, by running the scenarios from before and after it.
--
-- Any change to a scenario redraws its timing, so rare and borderline symptoms come and go. Both scenarios therefore
-- run with further seeds, until effect.test rules out luck or no difference is left to test. The seeds cover all pods,
-- because a seed may hit another pod after the change.
local effect = require "sim.tools.check.runs.effect"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local ruling = require "sim.tools.check.runs.ruling"
local scenario = require "sim.tools.check.runs.scenario"

local compare = {}

--- The size of a symptom in one run, or its mean or total over several.
---@class preflight.Amounts
---@field failures number 1 for a run that fails by it
---@field seconds number
---@field files number
---@field bytes number

---@class preflight.Comparison
---@field symptom preflight.Symptom
---@field operation preflight.Operation
---@field new_text string
---@field old_text? string
---@field old_amounts? preflight.Amounts stands for every run from before the change, if there is no `old_text`
---@field is_listed boolean the symptom is known to have failed before the change
---@field variants? integer both scenarios scale this many workloads, one for each seed in turn
---@field seeds? integer those of the test that decided; compare.run sets this number and the following fields
---@field run_count? integer the seeds that ran
---@field before? preflight.Amounts the number of failures in these seeds, and the mean sizes
---@field percentile? string that of "visible" whose `seconds` have grown
---@field has_failed_before? boolean some run from before the change fails by the symptom
---@field after? preflight.Amounts
---@field grown_by? "failures"|"seconds"|"bytes" absent unless the symptom is clearly worse
---@field is_open? boolean more seeds might have shown that it is worse
---@field has_error? boolean a run from before the change could not be judged, so nothing was decided

local ROUNDS = { 12, 24, 48, 96, 192 } -- The seeds so far. They hit 2, 3, 4 or 6 pods equally often.
local SEEDS_PER_LEAD = 24 -- A further round needs one more worse seed than better ones in this many.
local SUSPECT_FACTOR, CLEAR_FACTOR = ruling.RULES.suspect.factor, ruling.RULES.clear.factor
local MISSING_FILES_MIN = 10 -- Timing alone changes the missing rows by the size of this many stored files.
local NONE = { failures = 0, seconds = 0, files = 0, bytes = 0 }
local MEASURES = { "seconds", "bytes", "failures" } -- A setting can put the same rows into more files.

--- Returns the id of a simulated symptom without its workload, since the timing often decides which pod shows it.
---@param id string
---@return string
function compare.harm_of(id) return id:match("^[^/]*/?[^/]*") end

--- Returns true if the symptom is larger in `new` by enough to matter.
local function exceeds(context, symptom, measure, new, old)
  local files = symptom.kind == "incomplete" and MISSING_FILES_MIN or 0
  local margins = { seconds = (symptom.limit_s or 0) / 2, failures = 0,
    bytes = files * context.load.file_bytes }
  return ruling.has_grown("suspect", new, old, margins[measure] or margins.seconds)
end

--- Returns true if the means of two checks differ by enough to be worth a comparison. The mean of "visible" omits rows
--- that never arrive, so that symptom is always compared.
---@param context preflight.Context
---@param symptom preflight.Symptom
---@param old_mean preflight.Amounts
---@return boolean
function compare.is_suspect(context, symptom, old_mean)
  local mean = assert(symptom.mean)
  return symptom.kind == "visible" or #list.filter(MEASURES, function(measure)
    return ruling.has_grown("suspect", mean[measure], old_mean[measure])
      and (measure == "failures"
        or exceeds(context, symptom, measure, symptom.largest[measure], old_mean[measure]))
  end) > 0
end

--- Returns the amounts of each run by compare.harm_of, or false for a run that cannot be judged. The scenario
--- may come from a file, so its result need not fit the manifests.
local function measure_run(context, operation, result)
  local is_judged, outcome = pcall(judge.judge, context, operation, { result })
  if not is_judged or outcome.verdict == "error" then return false end
  -- The table shows the total of all pods, also where the symptom "stuck" stands for it.
  local is_long = outcome.incomplete_s > (operation.limits.incomplete or math.huge)
  local amounts = { [operation.name .. "/incomplete"] =
    list.copy(NONE, { seconds = outcome.incomplete_s, failures = is_long and 1 or 0 }) }
  amounts[operation.name .. "/visible"] = list.copy(NONE, outcome.visible_s)
  for _, symptom in ipairs(outcome.symptoms) do
    local harm = compare.harm_of(symptom.id)
    amounts[harm] = amounts[harm] or list.copy(NONE)
    for measure, amount in pairs(symptom.mean or {}) do
      amounts[harm][measure] = math.max(amounts[harm][measure], amount)
    end
  end
  return amounts
end

--- Returns the first seeds that follow those of the check.
---@param context preflight.Context
---@param count integer
---@return integer[]
function compare.further_seeds(context, count)
  local seeds = {}
  for index = 1, count do seeds[index] = context.seeds[#context.seeds] + index end
  return seeds
end

--- Returns the amount of a symptom in some runs of a scenario, by the measure that has grown. An error, and rows that
--- never arrive, count as infinite. A stop ends the enclosing Runner.try.
---@param context preflight.Context
---@param operation preflight.Operation
---@param text string
---@param seeds integer[]
---@param symptom preflight.Symptom
---@return number[]
function compare.measure(context, operation, text, seeds, symptom)
  local grown, amounts = symptom.baseline or {}, {}
  local key = grown.percentile or grown.grown_by or symptom.percentile
    or symptom.seconds and "seconds" or symptom.bytes and "bytes" or "failures"
  context.runner:run_all(list.map(seeds, function(seed, index)
    return { name = operation.name, text = text, seed = seed, index = index,
      skips_guarantees = context.model.is_arc }
  end), "undoing edits", function(task, result)
    local run = measure_run(context, operation, result)
    amounts[task.index] = run and (run[compare.harm_of(symptom.id)] or NONE)[key] or math.huge
  end)
  return amounts
end

--- Runs the seeds that `runs`, which is indexed by scenario and then by position, does not have yet. Returns false if
--- the check was stopped.
local function run_round(context, comparisons, count, runs)
  local tasks, seeds = {}, compare.further_seeds(context, count)
  for _, comparison in ipairs(comparisons) do
    for _, text in ipairs { comparison.new_text, comparison.old_text } do
      runs[text] = runs[text] or {}
      for index = #runs[text] + 1, count do
        runs[text][index] = false
        tasks[#tasks + 1] = { name = comparison.operation.name, text = text, index = index,
          seed = seeds[index], operation = comparison.operation,
          skips_guarantees = context.model.is_arc }
      end
    end
  end
  return context.runner:run(tasks, "comparing", function(task, result)
    runs[task.text][task.index] = measure_run(context, task.operation, result)
  end)
end

local function summarize(series, percentile)
  local summary = {}
  for measure in pairs(NONE) do
    local sum, key = 0, measure == "seconds" and percentile or measure
    for _, amounts in ipairs(series) do sum = sum + (amounts[key] or 0) end
    summary[measure] = measure == "failures" and sum or sum / #series
  end
  return summary
end

--- Returns whether the measure has clearly grown, and whether more seeds could show that.
local function test(context, symptom, measure, before, after)
  local function amount_of(amounts) return amounts[measure] end
  local found = effect.test(list.map(after, amount_of), list.map(before, amount_of), CLEAR_FACTOR,
    function(new, old) return exceeds(context, symptom, measure, new, old) end)
  local lead = found.wins - found.losses
  local factor = #before < ROUNDS[3] and SUSPECT_FACTOR or CLEAR_FACTOR
  -- The first round is too short to clear a symptom, unless more seeds got better than worse.
  return found.is_clear, #before == ROUNDS[1] and found.wins > 0 and lead >= 0
    or lead * SEEDS_PER_LEAD >= math.max(#before, 1)
      and found.first_sum >= factor * found.second_sum
end

--- Sets the results of a comparison. Returns true if it needs another round.
local function evaluate(context, comparison, count, runs)
  local symptom, before, after, is_open = comparison.symptom, {}, {}, false
  local harm = compare.harm_of(symptom.id)
  for index = 1, count do
    local old, new = comparison.old_text and runs[comparison.old_text][index],
      runs[comparison.new_text][index]
    comparison.has_error = comparison.has_error or old == false
    before[index] = comparison.old_amounts or old and old[harm] or NONE
    -- An error after the change counts as the worst run, so that it cannot excuse the symptom.
    after[index] = not new and symptom.largest or new[harm] or NONE
  end
  comparison.seeds, comparison.before, comparison.after = count, summarize(before), summarize(after)
  comparison.run_count = count
  comparison.has_failed_before, comparison.grown_by = comparison.before.failures > 0, nil
  -- Sizes within the limit may grow, as long as failures remain the exception.
  local is_frequent = comparison.after.failures * SEEDS_PER_LEAD > count
  -- A few rows that arrive very late or never can hide that most rows have become slower.
  local delays = comparison.old_text and symptom.percentile
    and { symptom.percentile, "p90", "p50", "failures" }
  for _, measure in ipairs(delays or MEASURES) do
    -- Variant 0 has all seeds. One workload that always fails must not hide that another one has begun to.
    for variant = 0, comparison.variants or 0 do
      local function own(run, index)
        local is_measured = before[index][measure] and after[index][measure]
        return is_measured and (variant == 0 or index % comparison.variants == variant - 1) and run
      end
      local old, new = list.map(before, own), list.map(after, own)
      local is_clear, is_possible = test(context, symptom, measure, old, new)
      if is_clear and is_frequent and not comparison.grown_by then
        comparison.grown_by, comparison.seeds = NONE[measure] and measure or "seconds", #new
        comparison.percentile = not NONE[measure] and measure or nil
        comparison.before = summarize(old, comparison.percentile)
        comparison.after = summarize(new, comparison.percentile)
      end
      is_open = is_open or is_possible
    end
  end
  if not comparison.old_text then return count < ROUNDS[2] end
  comparison.is_open = is_open and count < ROUNDS[#ROUNDS]
  local is_unexplained = not (comparison.is_listed or comparison.has_failed_before)
  return not (comparison.grown_by or comparison.has_error)
    and (is_open or is_unexplained and count == ROUNDS[1])
end

--- Runs the comparisons, and sets their results. Once one symptom is clearly worse, the verdict is known, so the others
--- get at most two rounds.
---@param context preflight.Context
---@param comparisons preflight.Comparison[]
function compare.run(context, comparisons)
  local runs, open = {}, comparisons
  for _, each in ipairs(comparisons) do
    each.old_text = each.old_text and scenario.share_pace(each.old_text, each.new_text)
  end
  for round, count in ipairs(ROUNDS) do
    local worse = list.filter(comparisons, function(each) return each.grown_by end)
    if not open[1] or worse[1] and round > 2 then break end
    if not run_round(context, open, count, runs) then
      for _, each in ipairs(open) do each.symptom.is_unconfirmed = true end
      break
    end
    open = list.filter(open, function(each) return evaluate(context, each, count, runs) end)
  end
end

return compare

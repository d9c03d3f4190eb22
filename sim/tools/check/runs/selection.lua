-- Chooses the seeds of an operation that run at full size, from runs of all seeds with less data.
--
-- A seed chooses the same targets and pauses at both sizes, so its small run mostly predicts its full-size run.
-- The prediction only saves runs; it never supplies a metric. When no more seeds are chosen, these hold at full size:
--   * Each target of the operation has been hit.
--   * For each measure, a seed has run that was about the worst in the small runs.
--   * Each failure of a small run has been shown, or all seeds have run.
--   * No duration is much shorter than in the worst small run, or all seeds have run.
--   * Each failure has also been shown by a small run, or all seeds have run.
--   * Each seed has run that could exceed a limit, given how much the sizes differ, unless another seed exceeds it.
--   * One more seed has run for each seed that fails differently at the two sizes.
-- Only the first two hold once a full-size run is stuck. The operation has then failed, and such runs take the longest.
local list = require "sim.base.lua.list"

local selection = {}

---@class preflight.Measure
---@field amount number seconds or files
---@field is_duration boolean
---@field is_failure boolean
---@field limit? number
---@field slack? number replaces the usual margin within which an amount is about the worst

---@class preflight.Sample what one run showed
---@field is_error boolean
---@field is_stuck boolean
---@field measures table<string, preflight.Measure> by a key that all runs of the operation share

---@class preflight.Samples
---@field seeds integer[]
---@field variants integer see preflight.Operation
---@field screen? table<integer, preflight.Sample> by seed; see explore.lua
---@field small table<integer, preflight.Sample> by seed, for all seeds
---@field full table<integer, preflight.Sample> by seed, for those that have run
---@field first_count? integer the size of the first choice, which selection.choose records

-- A duration is about the worst if it is shorter by at most this share, or by at most this many seconds. Numbers of
-- files differ more between the sizes, so they have a share of their own.
local SLACK_SHARE, SLACK_S, FILES_SLACK_SHARE = 0.05, 0.5, 0.3
-- At full size, a measure may exceed its small run by this multiple of the largest difference so far, plus this share
-- of its limit.
local DRIFT_FACTOR, LIMIT_SHARE = 1.5, 0.1

-- A duration is much shorter if it is less than this share of another, and shorter by more than this many seconds.
local SHORT_SHARE, SHORT_S = 0.5, 10

local ABSENT = { amount = 0, is_duration = false, is_failure = false }

local filter = list.filter

local function measure_of(sample, key) return sample.measures[key] or ABSENT end

local function has_error(runs)
  for _, sample in pairs(runs) do
    if sample.is_error then return true end
  end
  return false
end

--- Returns the worst occurrence of each measure in the runs. A failure is worse than any other occurrence.
local function find_worst(runs)
  local worst = {}
  for _, sample in pairs(runs) do
    for key, measure in pairs(sample.measures) do
      local known = worst[key]
      if not known or measure.is_failure and not known.is_failure
        or measure.is_failure == known.is_failure and measure.amount > known.amount then
        worst[key] = measure
      end
    end
  end
  return worst
end

--- Returns the seeds that have not run at full size, beginning with the one whose small run was the worst overall.
local function rank_remaining(samples, worst)
  local remaining = filter(samples.seeds, function(seed) return not samples.full[seed] end)
  return list.sort_by(remaining, function(seed)
    local failure_count, shares = 0, 0
    for key, measure in pairs(samples.small[seed].measures) do
      failure_count = failure_count + (measure.is_failure and 1 or 0)
      local most = worst[key].amount
      shares = shares + (measure.amount < most and measure.amount / most or 1)
    end
    return -failure_count, -shares
  end)
end

local function is_about_worst(measure, worst)
  local slack = worst.slack
    or worst.is_duration and math.max(worst.amount * SLACK_SHARE, SLACK_S)
    or worst.amount * FILES_SLACK_SHARE
  return measure ~= ABSENT and measure.is_failure == worst.is_failure
    and measure.amount >= worst.amount - slack
end

--- Returns few seeds, such that each of the predicates in `needs` is true for one of them. Earlier seeds are preferred.
local function cover(seeds, needs)
  local chosen = {}
  while needs[1] do
    local best, best_unmet = nil, needs
    for _, seed in ipairs(seeds) do
      local unmet = filter(needs, function(is_met_by) return not is_met_by(seed) end)
      if #unmet < #best_unmet then best, best_unmet = seed, unmet end
    end
    chosen[#chosen + 1], needs = assert(best), best_unmet
  end
  return chosen
end

local function choose_first(samples, worst, remaining)
  local needs, has_variant = {}, {}
  for _, seed in ipairs(samples.seeds) do has_variant[seed % samples.variants] = true end
  for variant in pairs(has_variant) do
    needs[#needs + 1] = function(seed) return seed % samples.variants == variant end
  end
  for key, measure in pairs(worst) do
    needs[#needs + 1] = function(seed)
      return is_about_worst(measure_of(samples.small[seed], key), measure)
    end
  end
  return cover(remaining, needs)
end

--- Returns a seed for each target and for the worst of each failure, and further bad ones up to `count_min`.
---@param seeds integer[]
---@param variants integer
---@param runs table<integer, preflight.Sample> by seed
---@param count_min integer
---@return integer[]
function selection.choose_worst(seeds, variants, runs, count_min)
  if has_error(runs) then return seeds end
  local samples = { seeds = seeds, variants = variants, small = runs, full = {} }
  local worst, deciding = find_worst(runs), {}
  for key, measure in pairs(worst) do
    deciding[key] = (measure.is_failure or measure.slack) and measure or nil
  end
  local chosen = choose_first(samples, deciding, rank_remaining(samples, worst))
  for _, seed in ipairs(chosen) do samples.full[seed] = runs[seed] end
  return list.extend(chosen, (list.head(rank_remaining(samples, worst), count_min - #chosen)))
end

--- Returns the remaining seeds that must run for a measure that has not failed at full size.
local function choose_for_measure(samples, key, limit, remaining)
  local drift, has_failed = 0, false
  for seed, sample in pairs(samples.small) do
    local small, full = measure_of(sample, key), samples.full[seed]
    has_failed = has_failed or small.is_failure
    drift = math.max(drift, full and math.abs(measure_of(full, key).amount - small.amount) or 0)
  end
  if has_failed then
    local failing =
      filter(remaining, function(seed) return measure_of(samples.small[seed], key).is_failure end)
    list.sort_by(failing, function(seed) return -measure_of(samples.small[seed], key).amount end)
    return failing[1] and { failing[1] } or remaining
  end
  return filter(limit and remaining or {}, function(seed)
    return measure_of(samples.small[seed], key).amount + DRIFT_FACTOR * drift
      > limit * (1 - LIMIT_SHARE)
  end)
end

--- Returns the next seed to run for a duration that is much shorter at full size, in a list.
local function choose_for_duration(samples, key, small, full, remaining)
  if not small.is_duration
    or full.amount >= math.min(small.amount * SHORT_SHARE, small.amount - SHORT_S) then
    return {}
  end
  return (list.head(list.sort_by({ table.unpack(remaining) },
    function(seed) return -measure_of(samples.small[seed], key).amount end), 1))
end

local function count_disagreements(samples, keys)
  return #filter(samples.seeds, function(seed)
    for key in pairs(samples.full[seed] and keys or {}) do
      if measure_of(samples.small[seed], key).is_failure
        ~= measure_of(samples.full[seed], key).is_failure then
        return true
      end
    end
    return false
  end)
end

--- Returns the seeds to run next at full size. Call it again when they have all run, until it returns none. An error at
--- full size ends the choice, since it decides the verdict.
---@param samples preflight.Samples
---@return integer[]
function selection.choose(samples)
  local worst_small, worst_full = find_worst(samples.small), find_worst(samples.full)
  local remaining = rank_remaining(samples, worst_small)
  if has_error(samples.full) then return {} end
  if has_error(samples.small) then return remaining end
  if not samples.first_count then
    local first = choose_first(samples, worst_small, remaining)
    samples.first_count = #first
    return first
  end
  for _, sample in pairs(samples.full) do
    if sample.is_stuck then return {} end
  end
  local limits, is_chosen = {}, {}
  for _, worst in ipairs { worst_small, worst_full } do
    for key, measure in pairs(worst) do limits[key] = measure.limit or false end
  end
  for key, limit in pairs(limits) do
    local is_shown = (worst_full[key] or ABSENT).is_failure
    if is_shown and not (worst_small[key] or ABSENT).is_failure then return remaining end
    for _, seed in ipairs(is_shown and {} or choose_for_measure(samples, key, limit, remaining)) do
      is_chosen[seed] = true
    end
    for _, seed in ipairs(choose_for_duration(samples, key, worst_small[key] or ABSENT,
      worst_full[key] or ABSENT, remaining)) do
      is_chosen[seed] = true
    end
  end
  if next(is_chosen) then return filter(remaining, function(seed) return is_chosen[seed] end) end
  local full_count = #samples.seeds - #remaining
  return (list.head(remaining,
    samples.first_count + count_disagreements(samples, limits) - full_count))
end

return selection

-- The rule that decides whether a figure has become worse (docs/reference/gates.md, "When a row is worse").
--
-- Whether chance is excluded never depends on an allowance, so a smaller allowance can only fail more. Each step is
-- monotone in the new values, and treats a fall as a rise between the exchanged sides.
local list = require "sim.base.lua.list"
local statistics = require "reports.lag.statistics"

local rule = {}

---@class lag.Allowance How much a mean may rise. The greatest of these applies.
---@field amount number?
---@field factor number? the allowed ratio of the means
---@field share number? of the baseline's `total`
---@field floor number? replaces `factor` if the baseline's mean is below it
---@field is_sum boolean? `amount` limits the sum of all runs, and a rise needs no proof

---@class lag.Sample The values of a figure in one sweep.
---@field values number[] math.huge for "never"; unless the test is unpaired, both sides have the same seeds
---@field total number the mean number of writes, attacks or copies, if the figure counts some of those
---@field greatest number
---@field is_bound boolean? some value is a lower bound
---@field bound_count integer how many are
---@field mean number set by rule.test; that of the finite values, or math.huge if there are none
---@field never_count integer set by rule.test

---@class lag.Test
---@field figure lag.Figure
---@field old lag.Sample
---@field new lag.Sample
---@field is_unpaired boolean?
---@field may_be_understated boolean? the new side may have measured less than the old one
---@field [string] any

local RISK = 0.05 -- This is the probability that chance alone "proves" some change in a family of tests.
local NEAR_RISK = 0.08 -- Before the correction, seven rises against one fall reach this.
local NEW_HARM_RUNS, NEW_HARM_FACTOR = 5, 2
local NEVER = 1e18 -- This stands for math.huge in differences.
local SEEDS_ADVISED, SEEDS_ADVISED_MAX = 30, 1000

local function summarize(sample)
  local finite = sample.greatest < math.huge and sample.values
    or list.filter(sample.values, function(value) return value < math.huge end)
  sample.never_count = #sample.values - #finite
  sample.mean = finite[1] and statistics.mean(finite) or math.huge
end

---@param allowance lag.Allowance
---@param old lag.Sample
---@return number
local function allowed_rise(allowance, old)
  local relative = old.mean < math.huge and ((allowance.factor or 1) - 1) * old.mean or 0
  if old.mean < (allowance.floor or 0) then relative = allowance.floor end
  return math.max(allowance.amount or 0, (allowance.share or 0) * old.total, relative)
end

--- The runs that are "never" in the baseline offset as many of the highest new values.
local function has_risen(allowance, old, new)
  if old.mean == math.huge then return false end
  local count = math.ceil(#new.values * (#old.values - old.never_count) / #old.values)
  local is_whole = old.never_count + new.never_count == 0
  local mean = is_whole and new.mean
    or statistics.mean((list.head(statistics.sorted(new.values), count)))
  local rise = mean - old.mean
  if allowance.is_sum then rise = math.floor(rise * count + 0.5) end
  return rise > allowed_rise(allowance, old) + 1e-9
end

--- Delays are compared as ratios, so that a few runs with "never" do not outweigh all others.
local function differences(test, least)
  local olds, is_delay = test.old.values, test.figure.is_delay
  return list.map(test.new.values, function(value, index)
    local old, new = olds[index] < NEVER and olds[index] or NEVER, value < NEVER and value or NEVER
    return (new - old) / (is_delay and new + old + least or 1)
  end)
end

--- Counts the runs with harm that the baseline lacks: any that matters, or else far more than its worst run has.
local function count_new_harm(old, new, least)
  local level = old.greatest <= least and least or NEW_HARM_FACTOR * old.greatest
  if new.greatest <= level then return 0 end
  return #list.filter(new.values, function(value) return value > level end)
end

--- Adds the evidence that does not depend on other tests.
---@param test lag.Test
function rule.test(test)
  local old, new = test.old, test.new
  summarize(old)
  summarize(new)
  test.pairs = math.min(#old.values, #new.values)
  test.differing, test.own_probability, test.direction, test.new_harm = 0, 1.0, 0, 0
  if test.pairs == 0 then return end
  local least = allowed_rise(list.copy(test.figure.least, { factor = 1 }), old)
  test.new_harm = count_new_harm(old, new, least) - count_new_harm(new, old, least)
  if test.is_unpaired then
    test.own_probability, test.direction = statistics.mann_whitney(old.values, new.values)
    test.differing = test.direction ~= 0 and test.pairs or 0
  else
    local changes = differences(test, least)
    test.own_probability, test.direction = statistics.sign_flip(changes)
    test.differing = #list.filter(changes, function(change) return change ~= 0 end)
  end
end

local function fewest_seeds(test)
  return test.is_unpaired and statistics.UNPAIRED_SEEDS_MIN or statistics.SEEDS_MIN
end

--- Returns 1 if chance is excluded for a rise, -1 for a fall, and otherwise 0.
local function proven_direction(test)
  if math.abs(test.new_harm) >= NEW_HARM_RUNS then return test.new_harm > 0 and 1 or -1 end
  return test.probability < RISK and test.direction or 0
end

--- The logarithm of a p-value grows in proportion to the seeds. The result is doubled, since a row that has drawn
--- attention tends to overstate its change.
local function advise_seeds(test, family_size)
  local factor = math.log(RISK / 2 / family_size) / math.log(test.own_probability / 2)
  local seeds = 10 * math.ceil(2 * math.max(factor, 1) * test.pairs / 10)
  return seeds <= SEEDS_ADVISED_MAX and math.max(seeds, SEEDS_ADVISED) or nil
end

--- Returns whether the mean has risen by more than the gate allows, whether that is proven, and whether any rise that
--- matters is proven. `direction` is 1 if chance is excluded for a rise from `old` to `new`.
local function judge_rise(test, allowance, old, new, direction)
  local is_beyond = has_risen(allowance, old, new)
  local is_proven = is_beyond and (allowance.is_sum or direction > 0)
  return is_beyond, is_proven,
    is_proven or direction > 0 and has_risen(test.figure.least, old, new)
end

--- Returns whether a rise that is not proven deserves a look. A percentile jumps when one more sample is slow, so a
--- single run with new harm is expected if the other runs fell by more.
local function is_nearly_proven(test)
  local expected_runs = test.figure.is_delay and test.direction < 0 and 1 or 0
  return test.new_harm > expected_runs or test.direction > 0 and test.own_probability < NEAR_RISK
end

--- Returns true if more new runs than old ones exceed the usual old run by more than is allowed.
local function has_more_harmed_runs(test)
  local level = statistics.sorted(test.old.values)[(#test.old.values + 1) // 2] + test.allowed
  local function count(sample)
    return #list.filter(sample.values, function(value) return value > level end)
  end
  return count(test.new) > count(test.old)
end

local function set_verdict(test, family_size)
  local old, new, direction = test.old, test.new, proven_direction(test)
  local allowance = test.figure.allowance or test.figure.least
  if test.is_unpaired then allowance = list.copy(allowance, { is_sum = false }) end
  local is_up, is_exceeded, is_worse = judge_rise(test, allowance, old, new, direction)
  local is_down, is_relieved, is_better = judge_rise(test, allowance, new, old, -direction)
  local may_gain = not (new.is_bound or test.may_be_understated)
  local has_few = test.pairs < fewest_seeds(test) or 2.0 ^ (1 - test.pairs) * family_size >= RISK
  test.allowed, test.is_sum = allowed_rise(allowance, old), allowance.is_sum
  test.probability = test.is_sum and 0.0 or test.probability
  test.is_exceeded, test.is_relieved = is_exceeded, is_relieved and may_gain
  test.is_weak = has_few and not (test.is_sum or is_exceeded)
  local is_unknown = test.may_be_understated or test.is_weak and test.differing > 0
  test.is_close = not (is_up or is_down)
  test.is_within = test.is_close and not is_unknown
  if is_worse then
    test.verdict = "worse"
  elseif is_better and may_gain then
    test.verdict = "better"
  else
    test.verdict = test.is_within and "same" or "cannot tell"
  end
  test.is_suspect = is_up and not is_exceeded and (is_nearly_proven(test) or test.is_weak)
  -- A few runs with new harm are often luck if there are many rows, so further seeds must confirm them.
  test.is_provisional = is_exceeded and not (test.probability < RISK and test.direction > 0)
    and not test.is_sum
  test.deserves_seeds = test.is_provisional
    or is_up and not is_exceeded and has_more_harmed_runs(test)
  test.is_proven_alone = is_up and not is_exceeded and test.direction > 0
    and test.own_probability < RISK
  if test.is_weak then
    test.seeds_needed = SEEDS_ADVISED
  elseif test.is_suspect then
    test.seeds_needed = advise_seeds(test, family_size)
  end
end

--- Gives a verdict to each of some tests, which share one risk by Holm's correction. A test with too few differing
--- runs cannot prove anything, and so takes no part of the risk (Tarone).
---@param tests lag.Test[] after rule.test
function rule.judge(tests)
  local family = list.filter(tests, function(test) return test.differing >= fewest_seeds(test) end)
  local probabilities = list.map(family, function(test) return test.own_probability end)
  statistics.holm(probabilities)
  for _, test in ipairs(tests) do test.probability, test.verdict = 1.0, "not compared" end
  for index, test in ipairs(family) do test.probability = probabilities[index] end
  for _, test in ipairs(tests) do
    if test.pairs > 0 then set_verdict(test, math.max(#family, 1)) end
  end
end

return rule

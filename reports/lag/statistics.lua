-- Statistics over runs. The unit is a run, never a copy, because the copies of one run share its faults. The methods
-- assume no distribution and draw nothing at random, so equal inputs always give equal answers.
--
-- Values may be infinite (never), but not NaN.
local native = require "reports.lag.native"

local statistics = {}

---@alias lag.Estimate number[] a value and the two bounds of its confidence interval; NaN is unknown

local NAN = 0 / 0
statistics.NAN = NAN

--- A 95 % confidence interval needs at least this many values, and that of an unpaired difference as many on each side.
statistics.SEEDS_MIN, statistics.UNPAIRED_SEEDS_MIN = 6, 7

--- With more values than this, a sum of ranks is close enough to a normal distribution.
local EXACT_MAX = 60

--- Returns the greater of two values, either of which may be unknown.
---@param a number?
---@param b number?
---@return number?
function statistics.greater(a, b)
  return (not a or b and b > a) and b or a
end

--- Returns `from - amount`, but 0 if both are the same infinity.
---@param from number
---@param amount number
---@return number
function statistics.subtract(from, amount)
  return from == amount and 0.0 or from - amount
end

---@param values number[]
---@return number[] a sorted copy
function statistics.sorted(values)
  local copy = table.move(values, 1, #values, 1, {})
  table.sort(copy)
  return copy
end

--- Returns how many of `count` sorted values can be cut from each end so that the true median lies outside the rest
--- with a probability of at most `risk`, or -1 if even the full range is too narrow. The number of values below the
--- median has a binomial distribution.
local function trim_count(count, risk)
  local log_probability, tail = -count * math.log(2), 0
  for below = 0, count // 2 - 1 do
    tail = tail + math.exp(log_probability)
    if 2 * tail > risk then return below - 1 end
    log_probability = log_probability + math.log((count - below) / (below + 1))
  end
  return count // 2 - 1
end

--- Sorts the values, and returns the upper median. Unlike a mean, it has occurred in some run.
---@param values number[]
---@return number?
function statistics.upper_median(values)
  table.sort(values)
  return values[#values // 2 + 1]
end

--- Returns the median with a confidence interval.
---@param values number[]
---@param risk number? the probability that the interval may miss the true median; default 0.05
---@return lag.Estimate
function statistics.median(values, risk)
  if #values == 0 then return { NAN, NAN, NAN } end
  local sorted, count, cut = statistics.sorted(values), #values, trim_count(#values, risk or 0.05)
  local low, high = sorted[(count + 1) // 2], sorted[count // 2 + 1]
  local median = low == high and low or (low + high) / 2
  return { median, sorted[cut + 1] or NAN, sorted[count - cut] or NAN }
end

--- Returns the probability that a normal variable lies beyond `z` on either side.
local function normal_p_value(z)
  return native.erfc(math.abs(z) / math.sqrt(2))
end

--- Returns the rank of each distinct value, doubled to keep it whole: ties share the mean of their ranks.
local function doubled_ranks(values)
  local first, ranks = {}, {}
  for index, value in ipairs(statistics.sorted(values)) do
    first[value] = first[value] or index
    ranks[value] = first[value] + index
  end
  return ranks
end

--- Returns the probability that a random subset of `ranks` adds up to at most `limit`.
local function subset_sum_probability(ranks, limit)
  local ways, probability = {}, 0
  for sum = 0, limit do ways[sum] = sum == 0 and 1.0 or 0.0 end
  for _, rank in ipairs(ranks) do
    for sum = limit, rank, -1 do ways[sum] = ways[sum] + ways[sum - rank] end
  end
  for sum = 0, limit do probability = probability + ways[sum] end
  return probability / 2 ^ #ranks
end

--- Returns the two-sided p-value of Wilcoxon's signed-rank test. Differences of 0 are ignored.
---@param differences number[]
---@return number probability
---@return number direction has the sign of the differences with the greater sum of ranks
function statistics.wilcoxon(differences)
  local sizes, ranks, positive, all, squares = {}, {}, 0, 0, 0.0
  for _, difference in ipairs(differences) do
    if difference ~= 0 then sizes[#sizes + 1] = math.abs(difference) end
  end
  local rank_of = doubled_ranks(sizes)
  for _, difference in ipairs(differences) do
    local rank = rank_of[math.abs(difference)]
    if rank then
      ranks[#ranks + 1], all, squares = rank, all + rank, squares + rank * rank
      if difference > 0 then positive = positive + rank end
    end
  end
  if #ranks > EXACT_MAX then
    return normal_p_value((positive - all / 2) / math.sqrt(squares / 4)), positive - all / 2
  end
  return math.min(1.0, 2 * subset_sum_probability(ranks, math.min(positive, all - positive))),
    positive - all / 2
end

--- Returns the two-sided p-value of the Mann-Whitney test for two unpaired samples.
---@param old number[]
---@param new number[]
---@return number
function statistics.mann_whitney(old, new)
  local both = table.move(new, 1, #new, #old + 1, table.move(old, 1, #old, 1, {}))
  local rank_of, count, sum, squares = doubled_ranks(both), #both, 0, 0.0
  for index, value in ipairs(both) do
    local deviation = rank_of[value] - (count + 1)
    squares = squares + deviation * deviation
    if index > #old then sum = sum + deviation end
  end
  local variance = #old * #new / (count * (count - 1)) * squares
  return variance > 0 and normal_p_value(sum / math.sqrt(variance)) or 1.0
end

--- Returns a lower bound on the p-value of any samples of these sizes, or 1 if they give no confidence interval.
---@param old_count integer
---@param new_count integer
---@param is_unpaired boolean selects statistics.mann_whitney instead of statistics.wilcoxon
---@return number
function statistics.least_probability(old_count, new_count, is_unpaired)
  local count = math.min(old_count, new_count)
  if count < (is_unpaired and statistics.UNPAIRED_SEEDS_MIN or statistics.SEEDS_MIN) then
    return 1.0
  end
  return is_unpaired and normal_p_value(math.sqrt(old_count + new_count)) or 2.0 ^ (1 - count)
end

--- Corrects p-values for multiple comparisons by Holm's method. Equal p-values stay equal.
---@param probabilities number[] which are changed in place
function statistics.holm(probabilities)
  local corrected, highest = {}, 0.0
  for index, probability in ipairs(statistics.sorted(probabilities)) do
    highest = math.max(highest, probability * (#probabilities - index + 1))
    corrected[probability] = math.min(1.0, highest)
  end
  for index, probability in ipairs(probabilities) do
    probabilities[index] = corrected[probability]
  end
end

local STUDENT_T = {
  12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.160, 2.145,
  2.131, 2.120, 2.110, 2.101, 2.093, 2.086, 2.080, 2.074, 2.069, 2.064, 2.060, 2.056, 2.052, 2.048,
  2.045, 2.042,
}

--- Returns Student's t for a 95 % confidence interval.
---@param freedom integer the degrees of freedom
---@return number
function statistics.student_t(freedom)
  return STUDENT_T[freedom] or (1.96 + 2.4 / freedom)
end

return statistics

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

--- The test of paired differences adds them up in at most this many blocks, and divides their falls into at most this
--- many steps. That bounds its cost. A prime number of blocks does not resonate with patterns in the seeds.
local BLOCKS_MAX, STEPS_MAX = 61, 512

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

---@param values number[] at least one
---@return number
function statistics.mean(values)
  local sum = 0.0
  for index = 1, #values do sum = sum + values[index] end
  return sum / #values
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

--- Fisher's permutation test: returns the probability that random signs would give the differences a sum as far from 0.
--- They are rounded against their sum to multiples of a power of two. The result is thus never too low, and never
--- rises when a difference moves in the direction of the sum.
---@param differences number[] finite
---@return number probability two-sided
---@return integer direction the sign of the sum
function statistics.sign_flip(differences)
  local blocks, sum, falls, least_rise = {}, 0.0, 0.0, math.huge
  for index = 1, #differences do
    local at, difference = (index - 1) % BLOCKS_MAX + 1, differences[index]
    blocks[at], sum = (blocks[at] or 0.0) + difference, sum + difference
  end
  if sum == 0 then return 1.0, 0 end
  local direction = sum > 0 and 1 or -1
  for _, block in ipairs(blocks) do
    local rise = direction * block
    if rise < 0 then falls = falls - rise end
    if rise > 0 and rise < least_rise then least_rise = rise end
  end
  local step = falls > 0 and 2 ^ math.ceil(math.log(falls / STEPS_MAX, 2)) or least_rise
  local sizes, limit = {}, 0
  for index, block in ipairs(blocks) do
    local exact = direction * block / step
    local steps = exact < 2 * STEPS_MAX and exact // 1 or 2 * STEPS_MAX
    if steps < 0 then steps, limit = -steps, limit - steps end
    sizes[index] = steps
  end
  return math.min(1.0, 2 * native.subset_sum_probability(sizes, limit)), direction
end

--- Returns the two-sided p-value of the Mann-Whitney test for two unpaired samples.
---@param old number[]
---@param new number[]
---@return number probability
---@return integer direction 1 if the new values tend to be higher, -1 if lower, and otherwise 0
function statistics.mann_whitney(old, new)
  local both = table.move(new, 1, #new, #old + 1, table.move(old, 1, #old, 1, {}))
  local rank_of, count, sum, squares = doubled_ranks(both), #both, 0, 0.0
  for index, value in ipairs(both) do
    local deviation = rank_of[value] - (count + 1)
    squares = squares + deviation * deviation
    if index > #old then sum = sum + deviation end
  end
  local variance = #old * #new / (count * (count - 1)) * squares
  if sum == 0 then return 1.0, 0 end
  return normal_p_value(sum / math.sqrt(variance)), sum > 0 and 1 or -1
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

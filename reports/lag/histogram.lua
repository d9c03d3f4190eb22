-- Lag quantiles from histograms. A quantile is rounded up to the bound of its bucket.
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local statistics = require "reports.lag.statistics"

local histogram = {}

---@class lag.Histogram
---@field counts table<integer, integer> the copies that arrived, by bucket
---@field missing number the copies that never arrived, whose lag is infinite
---@field max number? the greatest lag, which a bucket's bound may exceed
---@field late integer? the copies that arrived in the final checks

local NAN = statistics.NAN

--- Returns the number of copies in the buckets up to `last`.
local function arrived_by(counts, last)
  local sum = 0
  for bucket, count in next, counts do
    if bucket <= last then sum = sum + count end
  end
  return sum
end

--- Returns the lowest and the highest bucket that have copies.
local function bucket_range(counts)
  local first, last = native.BUCKET_COUNT, -1
  for bucket in next, counts do
    first, last = bucket < first and bucket or first, bucket > last and bucket or last
  end
  return first, last
end

--- Returns the lag within which `wanted` copies arrived, and its bucket. Both are infinite if fewer arrived.
local function lag_of_rank(counts, wanted)
  local sum, first, last = 0, bucket_range(counts)
  for bucket = first, last do
    sum = sum + (counts[bucket] or 0)
    if sum >= wanted - 1e-6 then return native.bound_s(bucket), bucket end
  end
  return math.huge, math.huge
end

---@param lags lag.Histogram
---@param share number
---@return number? nil if there are no copies
function histogram.quantile(lags, share)
  local copies = arrived_by(lags.counts, math.huge) + lags.missing
  if copies <= 0 then return nil end
  return math.min(lag_of_rank(lags.counts, share * copies), lags.max or math.huge)
end

---@class lag.Pool The histograms of all runs of a group.
---@field runs { counts: table<integer, integer>, size: number }[] the runs that have copies, if they are kept
---@field run_count integer
---@field counts table<integer, integer>
---@field size number all copies, including missing ones

---@return lag.Pool
function histogram.new_pool()
  return { runs = {}, run_count = 0, counts = {}, size = 0 }
end

--- Adds a run without keeping it, and returns the number of its copies.
---@param pool lag.Pool
---@param counts table<integer, integer>
---@param missing number
---@return number
function histogram.add(pool, counts, missing)
  local size = missing
  for bucket, count in next, counts do
    pool.counts[bucket], size = (pool.counts[bucket] or 0) + count, size + count
  end
  if size > 0 then pool.run_count, pool.size = pool.run_count + 1, pool.size + size end
  return size
end

---@param runs lag.Run[]
---@param missing string the metric that counts the samples that never ended
---@return lag.Pool
function histogram.pool(runs, missing)
  local pool = histogram.new_pool()
  for _, run in ipairs(runs) do
    local size = run.lags and histogram.add(pool, run.lags.counts, run.values[missing] or 0) or 0
    if size > 0 then table.insert(pool.runs, { counts = run.lags.counts, size = size }) end
  end
  return pool
end

--- Returns the margin of error for the share of copies up to a bucket, from its variance between runs (Woodruff's
--- method).
local function margin_of_error(pool, bucket, share)
  local sum, squares, n = 0, 0, #pool.runs
  for _, run in ipairs(pool.runs) do
    local more = arrived_by(run.counts, bucket) - share * run.size
    sum, squares = sum + more, squares + more * more
  end
  local variance = math.max(0, squares - sum * sum / n) * n / (n - 1)
  return statistics.student_t(n - 1) * math.sqrt(variance) / pool.size
end

--- The confidence interval allows for correlation within a run.
local function estimate_quantile(pool, share)
  local lag_s, bucket = lag_of_rank(pool.counts, share * pool.size)
  if #pool.runs < statistics.SEEDS_MIN then return { lag_s, NAN, NAN } end
  local margin = margin_of_error(pool, bucket, share)
  local low_s = lag_of_rank(pool.counts, math.max(0, share - margin) * pool.size)
  local high_s = lag_of_rank(pool.counts, (share + margin) * pool.size)
  return { lag_s, low_s, share + margin < 1 and high_s or NAN }
end

--- Returns a quantile over all copies of all runs, which is the one that sweeps, reports and comparisons print. That of
--- a single run is exact. For results without histograms, the median run stands in. The maximum has no interval.
---@param pool lag.Pool
---@param share number 1 for the maximum
---@param values number[] the same quantile of each run
---@param max_s number? the greatest lag of these runs
---@return lag.Estimate
function histogram.pooled_quantile(pool, share, values, max_s)
  if share == 1 then return { max_s or NAN, NAN, NAN } end
  if pool.run_count < 2 then return statistics.median(values) end
  return list.map(estimate_quantile(pool, share),
    function(lag_s) return max_s and lag_s > max_s and max_s or lag_s end)
end

--- Returns the distribution over all runs, or nil if no copy arrived.
---@param pool lag.Pool
---@return run.Curve?
function histogram.curve(pool)
  local points, sum, first, last = {}, 0, bucket_range(pool.counts)
  for bucket = first, last do
    if pool.counts[bucket] then
      sum = sum + pool.counts[bucket]
      points[#points + 1] = { native.bound_s(bucket), 100 * sum / pool.size }
    end
  end
  return points[1] and points
end

--- The bucket bounds that metrics exporters commonly use.
local EXPORTED_BOUNDS_S = {
  0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 1000,
  10000, 100000, math.huge,
}

--- Returns pairs { bound, copies with at most that lag }.
---@param lags lag.Histogram
---@return number[][]
function histogram.cumulative(lags)
  return list.map(EXPORTED_BOUNDS_S, function(bound_s)
    local sum = bound_s == math.huge and lags.missing or 0
    for bucket, count in next, lags.counts do
      if native.bound_s(bucket) <= bound_s then sum = sum + count end
    end
    return { bound_s, sum }
  end)
end

return histogram

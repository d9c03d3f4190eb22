-- A metric of a run is exact, a lower bound, or absent. sim/result/measurement.h decides which when the run ends, and
-- this module applies that to limits and comparisons.
local histogram = require "reports.lag.histogram"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"

local measurement = {}

---@class lag.Measurement
---@field value number math.huge for "never"
---@field ceiling number the most that the true value can be; above `value` if that is a lower bound

local NEGLIGIBLE_FACTOR = 1.05 -- A value is printed without "at least" if its ceiling is this close.

--- Returns nil if the metric is absent.
---@param run lag.Run
---@param figure string
---@return lag.Measurement?
function measurement.of(run, figure)
  local value, ceiling = run.values[figure], run.ceilings[figure]
  return value and { value = value, ceiling = math.max(value, ceiling or value) }
end

---@param found lag.Measurement?
---@param limit number
---@return "exceeded"|"undecided"|"met"
function measurement.judge(found, limit)
  if found and found.value > limit then return "exceeded" end
  return found and found.ceiling <= limit and "met" or "undecided"
end

--- Returns whether `value`, which summarizes a metric over some runs, is only a lower bound.
---@param runs lag.Run[]
---@param figure string
---@param value number
---@return boolean
function measurement.is_lower_bound(runs, figure, value)
  for _, run in ipairs(runs) do
    local ceiling, own = run.ceilings[figure], run.values[figure]
    if ceiling and own and ceiling > NEGLIGIBLE_FACTOR * math.max(value, own) then return true end
  end
  return false
end

--- Sets the ceilings of a delay from its histogram, as if `count` of the fastest samples had never ended.
local function estimate_ceilings(run, samples, count)
  if count == 0 or samples.copies == 0 then return end
  local size = histogram.add(histogram.new_pool(), samples.lags.counts, samples.lags.missing)
  for _, quantile in ipairs(samples.group.delay.quantiles) do
    local share = quantile.share + count / size
    run.ceilings[quantile.figure] =
      share <= 1 and histogram.quantile(samples.lags, share) or math.huge
  end
end

--- Returns the names of the pooled metrics of refills that are lower bounds, by the rule of `estimate_ceilings`.
---@param group lag.Group
---@return string[]
function measurement.refill_bounds(group)
  local refills, count = group.refills, 0
  for _, run in ipairs(group.runs) do
    count = count + (not run.is_unassisted and run.late_refills or 0)
  end
  if count == 0 then return {} end
  local share = 0.99 + count / histogram.add(histogram.new_pool(), refills.counts, refills.missing)
  local ceiling = share <= 1 and histogram.quantile(refills, share) or math.huge
  local is_p99_bound = ceiling > NEGLIGIBLE_FACTOR * (histogram.quantile(refills, 0.99) or 0)
  return list.map({ is_p99_bound and "refill.p99", refills.missing == 0 and "refill.max" },
    function(name) return name end)
end

--- Sets the `ceilings` of some runs of the current database, whose histograms have been read.
---@param runs table<integer, lag.Run> by id
---@param window string?
function measurement.read(runs, window)
  for id, assisted in native.rows("ii", "SELECT run, assisted FROM measured") do
    local run = runs[id] or {}
    run.has_bounds, run.is_unassisted = true, assisted == 0
  end
  for id, name, ceiling in native.rows("itn", "SELECT run, name, ceiling FROM lower_bound") do
    if runs[id] and not window then runs[id].ceilings[name] = ceiling or math.huge end
  end
  for _, run in next, runs do -- Windows and traces have no stored ceilings.
    if not run.has_bounds and run.lags and run.lags.late + run.lags.missing > 0 then
      run.ceilings["stale.max"], run.ceilings.behind = math.huge, math.huge
    end
    local is_estimated = window or not run.has_bounds
    for _, samples in ipairs(is_estimated and { run, run.visible or run.per_node } or {}) do
      if samples.lags then
        local assisted_count = run.is_unassisted and 0 or samples.lags.late
        estimate_ceilings(run, samples, (samples.cut_short or 0) + assisted_count)
      end
    end
  end
end

return measurement

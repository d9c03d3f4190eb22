-- Selects the data from the results of --against that the report of a comparison shows.
local course = require "reports.lag.course"
local histogram = require "reports.lag.histogram"
local list = require "sim.base.lua.list"
local read = require "reports.lag.read"
local summary = require "reports.lag.summary"

local baseline = {}

local function describe_delay(runs, delay)
  local pool = histogram.pool(runs, delay.missing)
  return { curve = histogram.curve(pool), course = course.combine(runs), copies = pool.size }
end

--- Returns the member `baseline` of a scenario. It is shaped like a scenario, so that its `example` can be rerun, but
--- that run is the one with the seed of the scenario's worst run.
---@param old lag.Group
---@param scenario table as summary.of returns it
---@return table
function baseline.of(old, scenario)
  local described = describe_delay(old.runs, old.delay)
  described.is_healthy, described.marks = summary.is_healthy(old.runs), course.marks(old.runs)
  described.visible =
    describe_delay(list.map(old.runs, function(run) return run.visible end), old.visible.delay)
  for _, run in ipairs(not (old.is_traced or scenario.is_traced) and old.runs or {}) do
    if read.shown_seed(run.seed) == scenario.example.seed then
      described.example = { ["repeat"] = run["repeat"], fingerprint = run.fingerprint }
    end
  end
  return described
end

--- Returns the member `before` of a scenario, which has the baseline's counts of runs.
---@param old lag.Group
---@return { seeds: integer, failed_runs: integer, without_result: integer }
function baseline.count_runs(old)
  return { seeds = #old.runs, without_result = old.without_result and old.without_result.runs or 0,
    failed_runs = #list.filter(old.runs, function(run) return run.is_failed end) }
end

return baseline

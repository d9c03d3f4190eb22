-- Adds up the runs of one scenario of a sweep: its delays, outages, losses, c:sometimes conditions and JUnit test case.
local histogram = require "reports.lag.histogram"
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local runs = require "sim.tools.search.sweep.summary.runs"
local statistics = require "reports.lag.statistics"
local verdicts = require "reports.run.verdicts"
local violations = require "reports.run.violations"

local scenarios = {}

local NAMES_MAX = 1000 -- A scenario may compute any number of names for c:sometimes.
local SEEDS_MAX, CAUSES_MAX = 200, 16 -- A test case lists this many seeds, and causes for each.
local LOSS_SEEDS_MAX = 8

---@alias summary.Scenario table

--- With --vary, `name` includes the values, and `base_name` is that of the scenario file.
---@param planned { name: string, path: string, written_names: string[], varied: table<string, string>? }
---@return summary.Scenario
function scenarios.new(planned)
  local name = planned.name
  for key, value in pairs(planned.varied or {}) do name = ("%s %s=%s"):format(name, key, value) end
  return {
    name = name, base_name = planned.name, varied = planned.varied, path = planned.path,
    written_names = planned.written_names,
    is_reached = {}, name_count = 0, times = {}, lost_bytes = 0, overloads = {},
    figures = {}, tally = verdicts.new_tally(),
    case = {
      scenario = name, path = planned.path, runs = 0, passed = 0, errors = 0, seconds = 0,
      lost_runs = 0, lost_files = 0, lost_writes = 0, failures = {}, losses = {}, guarantees = {},
      undecided_runs = 0,
    },
  }
end

local function add_names(scenario, names, is_reached)
  for _, name in ipairs(type(names) == "table" and names or {}) do
    local is_known = scenario.is_reached[name] ~= nil
    if is_known or type(name) == "string" and scenario.name_count < NAMES_MAX then
      scenario.is_reached[name] = scenario.is_reached[name] or is_reached
      scenario.name_count = scenario.name_count + (is_known and 0 or 1)
    end
  end
end

--- Only runs with a verdict are pooled, as in `replisim report`.
local function add_time(times, name, run, time)
  local sum = times[name] or { p50s = {}, p99s = {}, missing = 0, pool = histogram.new_pool() }
  table.insert(sum.p50s, time.p50)
  table.insert(sum.p99s, time.p99)
  times[name], sum.missing = sum, sum.missing + time.missing
  sum.is_lower_bound = sum.is_lower_bound or time.is_lower_bound
  sum.open_from = time.open_from and math.min(sum.open_from or 100, time.open_from) or sum.open_from
  if not sum.slowest or time.max > sum.max then sum.slowest, sum.max = run, time.max end
  local counts = run[name .. "_counts"]
  if counts and (run["end"] == "pass" or run["end"] == "fail") then
    histogram.add(sum.pool, counts, time.missing)
    sum.pooled, sum.pooled_max = time, statistics.greater(sum.pooled_max, time.max)
  end
end

local function add_loss(scenario, run, loss)
  local case = scenario.case
  case.lost_runs, case.lost_files = case.lost_runs + 1, case.lost_files + loss.files
  scenario.lost_bytes = scenario.lost_bytes + loss.bytes
  case.lost_writes = case.lost_writes + loss.writes
  scenario.first_losing_run = scenario.first_losing_run or run
  if #case.losses < SEEDS_MAX then table.insert(case.losses, loss) end
end

--- The first run without a verdict gives the test case its type, or else the cause that its reason describes.
local function add_failure(case, run)
  local is_error = run["end"] ~= "fail"
  if case.errors == 0 then
    case.type = case.cause and not is_error and case.cause.property or run["end"]
  end
  if is_error then case.errors = case.errors + 1 end
  if #case.failures < SEEDS_MAX then
    table.insert(case.failures, {
      seed = run.seed, ["repeat"] = run["repeat"], why = runs.describe_end(run),
      causes = list.head(violations.by_rank(runs.causes(run)), CAUSES_MAX),
    })
  end
end

---@param scenario summary.Scenario
---@param run summary.Run
function scenarios.add(scenario, run)
  local case, loss = scenario.case, runs.loss(run)
  if case.runs == 0 then case.scenario = run.scenario end -- After --force, the name may differ.
  case.runs, case.seconds = case.runs + 1, case.seconds + run.wall_s
  scenario.has_error = scenario.has_error or run["end"] == "error"
  runs.keep_worst_reason(case, run)
  outcome.add(scenario.figures, outcome.read(run.outcome), run.seed)
  add_names(scenario, run.reached, true)
  add_names(scenario, run.missed, false)
  for name, time in next, runs.times(run) do add_time(scenario.times, name, run, time) end
  scenario.overloads[#scenario.overloads + 1] = runs.overload(run)
  if loss then add_loss(scenario, run, loss) end
  local example = scenario.undecided_run
  verdicts.add(scenario.tally, run)
  case.undecided_runs = scenario.tally.undecided_runs
  if run.doubt and (not example or example.doubt.undecided == "run"
    and run.doubt.undecided == "sweep") then
    scenario.undecided_run = run
  end
  if run["end"] == "pass" then case.passed = case.passed + 1 else add_failure(case, run) end
end

local function pooled_quantile(name, sum, key, share)
  local pool = sum.pool
  if name == "refill" and pool.run_count == 1 then -- A report knows refills only from their histograms.
    return histogram.quantile(
      { counts = pool.counts, missing = sum.pooled.missing, max = sum.pooled_max }, share)
  end
  local values = pool.run_count == 1 and { sum.pooled[key] } or sum[key .. "s"]
  return histogram.pooled_quantile(pool, share, values, sum.pooled_max)[1]
end

--- Returns a row for each delay and outage that some run had, by name. `p50` and `p99` are those of the median run.
---@param scenario summary.Scenario
---@return table<string, table>
function scenarios.time_rows(scenario)
  local rows = {}
  for name, sum in next, scenario.times do
    rows[name] = {
      scenario = sum.slowest.scenario, path = scenario.path, runs = #sum.p50s,
      p50 = statistics.median(sum.p50s)[1], p99 = statistics.median(sum.p99s)[1], max = sum.max,
      pooled_p50 = pooled_quantile(name, sum, "p50", 0.5),
      pooled_p99 = pooled_quantile(name, sum, "p99", 0.99), missing = sum.missing,
      worst = sum.slowest["repeat"], worst_seed = sum.slowest.seed,
      lower_bound = sum.is_lower_bound, lower_bound_from = sum.open_from,
    }
  end
  return rows
end

--- Returns how many runs were overloaded, with the limit that most of them name. Returns nil if none was.
---@param scenario summary.Scenario
---@return table?
function scenarios.overload_row(scenario)
  local by_limit = list.group(scenario.overloads, function(overload) return overload.limit end)
  local most = list.sort_by(by_limit, function(alike) return -#alike end)[1]
  return scenario.overloads[1] and {
    scenario = scenario.case.scenario, path = scenario.path, runs = #scenario.overloads,
    all_runs = scenario.case.runs, limit = most and most[1].limit, limit_runs = most and #most or 0,
  }
end

---@param scenario summary.Scenario
---@return table?
function scenarios.loss_row(scenario)
  local run, case = scenario.first_losing_run, scenario.case
  return run and {
    scenario = run.scenario, path = scenario.path, runs = case.lost_runs, files = case.lost_files,
    bytes = scenario.lost_bytes, writes = case.lost_writes,
    ["repeat"] = run["repeat"], arguments = run.arguments,
    seeds = list.map(list.head(case.losses, LOSS_SEEDS_MAX), function(loss) return loss.seed end),
    example = case.losses[1].path .. ": " .. case.losses[1].reason,
  }
end

--- Returns why the scenario is undecided, if its runs leave it so. Otherwise it returns nil.
---@param scenario summary.Scenario
---@return table?
function scenarios.undecided_row(scenario)
  local run, case = scenario.undecided_run, scenario.case
  if not run or verdicts.of(scenario.tally) ~= "undecided" then return nil end
  return { scenario = run.scenario, path = scenario.path, runs = case.undecided_runs,
    all_runs = case.runs, reason = run.reason, ["repeat"] = run["repeat"] }
end

--- Appends the conditions of c:sometimes that no run met, including those that only the scenario's text names.
---@param scenario summary.Scenario
---@param rows { scenario: string, name: string }[]
function scenarios.list_unmet_conditions(scenario, rows)
  if scenario.case.runs > 0 then add_names(scenario, scenario.written_names, false) end
  for name, is_reached in pairs(scenario.is_reached) do
    if not is_reached then rows[#rows + 1] = { scenario = scenario.name, name = name } end
  end
end

return scenarios

-- Adds up the runs of one scenario of a sweep: its delays, outages, losses, c:sometimes conditions and JUnit test case.
local list = require "sim.base.lua.list"
local runs = require "sim.search.sweep.summary.runs"

local scenarios = {}

local NAMES_MAX = 1000 -- A scenario may compute any number of names for c:sometimes.
local SEEDS_MAX, CAUSES_MAX = 200, 16 -- A test case lists this many seeds, and causes for each.
local LOSS_SEEDS_MAX = 8

---@alias summary.Scenario table

---@param planned { name: string, path: string, written_names: string[] }
---@return summary.Scenario
function scenarios.new(planned)
  return {
    name = planned.name, path = planned.path, written_names = planned.written_names,
    is_reached = {}, name_count = 0, times = {}, lost_bytes = 0,
    case = {
      scenario = planned.name, path = planned.path, runs = 0, passed = 0, errors = 0, seconds = 0,
      lost_runs = 0, lost_files = 0, lost_writes = 0, failures = {}, losses = {},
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

local function add_time(times, name, run, time)
  local sum = times[name] or { p50s = {}, p99s = {}, missing = 0 }
  table.insert(sum.p50s, time.p50)
  table.insert(sum.p99s, time.p99)
  times[name], sum.missing = sum, sum.missing + time.missing
  if not sum.slowest or time.max > sum.max then sum.slowest, sum.max = run, time.max end
end

local function add_loss(scenario, run, loss)
  local case = scenario.case
  case.lost_runs, case.lost_files = case.lost_runs + 1, case.lost_files + loss.files
  scenario.lost_bytes = scenario.lost_bytes + loss.bytes
  case.lost_writes = case.lost_writes + loss.writes
  scenario.first_losing_run = scenario.first_losing_run or run
  if #case.losses < SEEDS_MAX then table.insert(case.losses, loss) end
end

--- The first run without a verdict gives the test case its type, or else the first failed run does.
local function add_failure(case, run)
  local is_error = run["end"] ~= "fail"
  if case.errors == 0 and (is_error or not case.type) then
    case.type = run.violations[1] and run.violations[1].property or run["end"]
  end
  if is_error then case.errors = case.errors + 1 end
  if #case.failures < SEEDS_MAX then
    table.insert(case.failures, {
      seed = run.seed, ["repeat"] = run["repeat"], why = runs.describe_end(run),
      causes = list.head(runs.causes(run), CAUSES_MAX),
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
  add_names(scenario, run.reached, true)
  add_names(scenario, run.missed, false)
  for name, time in next, runs.times(run) do add_time(scenario.times, name, run, time) end
  if loss then add_loss(scenario, run, loss) end
  if run["end"] == "pass" then case.passed = case.passed + 1 else add_failure(case, run) end
end

--- Returns the median, as `replisim report` computes it.
local function median(values)
  table.sort(values)
  return (values[(#values + 1) // 2] + values[#values // 2 + 1]) / 2
end

--- Returns a row for each delay and outage that some run had, by name. Each run is one sample, rather than each file
--- copy, because the copies of one run share its faults.
---@param scenario summary.Scenario
---@return table<string, table>
function scenarios.time_rows(scenario)
  local rows = {}
  for name, sum in next, scenario.times do
    rows[name] = {
      scenario = sum.slowest.scenario, path = scenario.path, runs = #sum.p50s,
      p50 = median(sum.p50s), p99 = median(sum.p99s), max = sum.max, missing = sum.missing,
      worst = sum.slowest["repeat"], worst_seed = sum.slowest.seed,
    }
  end
  return rows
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

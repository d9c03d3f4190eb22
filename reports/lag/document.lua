-- The JSON document that report.lua computes. Every output format of a multi-run report is written from it.
--
-- The document is that of `report --json` (docs/reference/results.md) with further members. After loading, "never" is
-- math.huge, and an unknown number is nil, or false in an array. An estimate is { value, low, high }.
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local verdict = require "reports.lag.verdict"
local violations = require "reports.run.violations"

local document = {}

---@class lag.Totals Sums over the runs of one scenario, or of all.
---@field copies integer
---@field missing integer
---@field lost_files integer
---@field failed_runs integer
---@field watched_runs integer runs whose results say whether a ready node was behind
---@field behind_runs integer runs in which one was
---@field ready_stalest number? the greatest staleness of a ready node
---@field slowest_s number?
---@field refill_max number?
---@field [string] any

---@class lag.Scenario: lag.Totals A member of `scenarios`.
---@field name string unique in the report
---@field page string the file name of its page
---@field visible lag.Scenario? the members that describe lag, for the time until writes were visible
---@field per_node lag.Scenario? likewise for the samples of each node in results of version 1

---@class lag.Report
---@field scenarios lag.Scenario[]
---@field ranked lag.Scenario[] by harm, then by missing copies, then by lag
---@field studies lag.Study[]
---@field totals lag.Totals
---@field [string] any

local LARGEST_NUMBER = 1.7976931348623157e308

local function replace_numbers(object, replace)
  for key, value in next, object do
    if type(value) == "table" then
      replace_numbers(value, replace)
    elseif math.type(value) == "float" then
      object[key] = replace(value, key)
    end
  end
  return object
end

--- Prepares a report for the conversion to JSON, which has neither infinity nor NaN.
---@param report table which is changed in place
---@return table
function document.store(report)
  return replace_numbers(report, function(number, key)
    if number == number then return math.max(-LARGEST_NUMBER, math.min(number, LARGEST_NUMBER)) end
    if math.type(key) then return false end
  end)
end

--- Gives each scenario's HTML page a file name that is stable across reports, so that links stay valid.
local function assign_page_file_names(scenarios)
  local counts = {}
  for _, scenario in ipairs(scenarios) do
    local slug = scenario.scenario:sub(1, 60):lower():gsub("%W", "-")
    counts[slug] = (counts[slug] or 0) + 1
    local number = counts[slug] > 1 and "." .. counts[slug] or ""
    scenario.page = ("scenario-%s%s.html"):format(slug, number)
  end
end

local SUMMED = { "copies", "missing", "lost_files", "failed_runs", "watched_runs", "behind_runs" }

local function sum_scenario_totals(scenarios)
  local totals = {}
  for _, scenario in ipairs(scenarios) do
    for _, key in ipairs(SUMMED) do totals[key] = (totals[key] or 0) + scenario[key] end
    for _, key in ipairs({ "is_slowest_open", "is_stalest_open", "is_refill_max_open" }) do
      totals[key] = totals[key] or scenario[key]
    end
    for _, key in ipairs({ "ready_stalest", "slowest_s", "refill_max" }) do
      if scenario[key] then totals[key] = math.max(totals[key] or -math.huge, scenario[key]) end
    end
  end
  return totals
end

local function rank_scenarios_worst_first(scenarios)
  local ranked = list.sort_by(list.extend({}, scenarios), function(each)
    return -each.failed_runs - each.without_result, -each.missing, -(each.slowest_s or 0)
  end)
  return list.sort_by(ranked, function(each) return outcome.harm(each.outcome) end)
end

--- Sets `is_lower_bound` in the estimates and outages that the member `lower_bounds` names.
local function mark_lower_bounds(scenario)
  for _, figure in ipairs(scenario.lower_bounds) do
    local delay, key = figure:match("^([%l_]+)%.(.*)")
    local samples = delay == "lag" and scenario or scenario[delay]
    local marked = samples and samples.lag[key] or scenario[figure] or {}
    if delay == "refill" then
      scenario[("is_refill_%s_open"):format(key)] = true
    else
      marked.is_lower_bound, scenario.median_run[figure].is_lower_bound = true, true
    end
  end
  scenario.is_slowest_open = scenario.lag.max.is_lower_bound
  scenario.is_stalest_open = scenario.median_run["stale.max"].is_lower_bound
end

---@param report table the document, which is changed in place
---@return lag.Report
function document.load(report)
  replace_numbers(report,
    function(number) return math.abs(number) == LARGEST_NUMBER and number * math.huge or number end)
  local scenarios, has_traces = report.scenarios, false
  for index, scenario in ipairs(scenarios) do
    scenario.index, scenario.slowest_s = index, scenario.lag.max[1] or nil
    if scenario.visible then
      scenario.visible.name, scenario.visible.index = scenario.name, index
      scenario.visible.slowest_s = scenario.visible.lag.max[1] or nil
    end
    mark_lower_bounds(scenario)
    has_traces = has_traces or scenario.is_traced
  end
  assign_page_file_names(scenarios)
  local studied_count = 0
  for _, study in ipairs(report.studies) do
    for _, point in ipairs(study.points) do
      point.scenario, studied_count = scenarios[point.index], studied_count + 1
      point.scenario.is_studied = true
    end
  end
  -- Sums over different loads mean nothing, so the studies replace them.
  report.is_study = studied_count == #scenarios and not report.comparison
  report.totals = #scenarios == 1 and scenarios[1] or sum_scenario_totals(scenarios)
  report.ranked = rank_scenarios_worst_first(scenarios)
  report.is_side_by_side = has_traces and #scenarios > 1
  report.exceeded = list.map(report.limits, function(limit) return limit.exceeded and limit end)
  return report
end

--- Returns the report of one scenario's page.
---@param report lag.Report
---@param scenario lag.Scenario
---@return lag.Report
function document.of_scenario(report, scenario)
  local function own(rows)
    return list.filter(rows, function(row) return row.scenario == scenario.name end)
  end
  local part = list.copy(report, {
    scenarios = { scenario }, ranked = { scenario }, totals = scenario,
    remarks = scenario.remarks, limits = own(report.limits), exceeded = own(report.exceeded),
    comparisons = list.map(report.comparison and own(report.comparisons) or {},
      function(each) return list.copy(each, { index = 1 }) end),
    problems = own(report.problems), studies = {}, failing = {}, accepted = {}, newly_failing = {},
    not_compared = {}, more_seeds = {}, is_study = false, is_side_by_side = false, by = false })
  part.comparison = part.comparisons[1]
    and { is_gated = report.comparison.is_gated, wall_before_s = 0 }
  part.verdict = part.problems[1] and "fail" or verdict.of(part)
  return part
end

local CAUSE = "([%l-]+)=([%l ]*)=([^=]*)=([^=]*)=(%d)=(%d)" -- as details.lua joins its fields

--- Returns the violated properties of some scenarios, worst first, each with its number of runs and one of them.
---@param scenarios lag.Scenario[]
---@return { property: string, rank: string?, runs: integer, reason: string?, repeat: string? }[]
function document.violated(scenarios)
  local causes = {}
  for _, scenario in ipairs(scenarios) do
    for _, found in ipairs(scenario.violations) do
      for property, rank, place, known_in, is_final, is_leaderless in found.names:gmatch(CAUSE) do
        causes[#causes + 1] = { property = property, rank = rank ~= "" and rank or nil,
          place = place, known_in = known_in ~= "" and known_in or nil,
          final_checks = is_final == "1", is_leaderless = is_leaderless == "1", found = found }
      end
    end
  end
  local by_property =
    list.group(violations.by_rank(causes), function(cause) return cause.property end)
  return list.map(by_property, function(alike)
    local worst, runs, is_counted = alike[1], 0, {}
    for _, cause in ipairs(alike) do
      runs = runs + (is_counted[cause.found] and 0 or cause.found.runs)
      is_counted[cause.found] = true
    end
    return list.copy(worst, { runs = runs, is_limit = worst.place:find("^expect/[al]") ~= nil,
      reason = worst.found.reason, ["repeat"] = worst.found["repeat"] })
  end)
end

--- Returns the lists of a study's points along a key, in each of which the other key has one value.
---@param points lag.Point[]
---@param key integer
---@return lag.Point[][]
function document.series(points, key)
  return list.group(points, function(point) return point.values[3 - key] or "" end)
end

--- Returns the load in a form that grows with both the number and the size of the files.
---@param load lag.Load|lag.Capacity
---@return number
function document.weight(load)
  return load.bytes_per_s + (load.files_per_s or 0)
end

return document

-- Adds up the runs of a sweep, which summary.c reads from the database in the order of their paths and seeds.
local groups = require "sim.tools.search.sweep.summary.groups"
local guarantees = require "reports.run.guarantees"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local outcome = require "reports.run.outcome"
local result = require "reports.run.result"
local runs = require "sim.tools.search.sweep.summary.runs"
local scenarios = require "sim.tools.search.sweep.summary.scenarios"
local verdicts = require "reports.run.verdicts"

local tally = {}

---@alias summary.Plan table see plan_json in summary.c
---@alias summary.Totals table see totals_json in summary.c
---@alias summary.Tally table

---@class summary.Result
---@field line table the last line of `sweep --json` (docs/reference/results.md), without what only the command knows
---@field document table the same with further members, for sim/cli/views/sweep.lua
---@field junit table the document for junit.sweep in sim/cli/views/junit.lua, without `problem`

local DELAY = {
  "scenario", "path", "runs", "p50", "p99", "max", "missing", "worst", "pooled_p50", "pooled_p99",
}
local OUTAGE = { "scenario", "path", "runs", "max", "worst" }

--- These are the members of the JSON line, in order, and those of the objects in it.
local LINE = {
  "summary", "runs", "ends", "seeds", "shard", "scenarios", "vacuous", "events", "bytes_replicated",
  "virtual_seconds", "lag", "lost", "groups", "not_reached", "never_reached_states", "reach",
  "under_floor", "novelty", "each_step", "releases", "previews", "warnings", "reason",
  "visible", "refill", "no_reader", "no_writer", "incomplete", "unregistered", "overloaded",
  "leaderless", "guarantees", "outcome", "undecided_runs", "undecided",
  undecided = { "scenario", "path", "runs", "all_runs", "reason", "repeat" },
  outcome = { "scenario", "path", "runs", "figures" },
  guarantees = { "name", "status", "cause", "reason", "runs", "scenario", "seed", "repeat" },
  overloaded = { "scenario", "path", "runs", "all_runs", "limit", "limit_runs" },
  visible = DELAY, lag = DELAY, refill = DELAY, no_reader = OUTAGE, no_writer = OUTAGE,
  incomplete = OUTAGE, unregistered = OUTAGE,
  lost = {
    "runs", "files", "bytes", "scenarios", "writes",
    scenarios = { "scenario", "path", "runs", "files", "seeds", "example", "repeat", "writes" },
  },
  groups = {
    "end", "property", "place", "message", "runs", "first", "scenarios", "path", "scenario", "seed",
    "repeat", "node", "detail", "time_s", "rank", "final_checks", "pod",
  },
  not_reached = { "scenario", "path", "seeds", "runs" },
  never_reached_states = { "scenario", "name" },
  each_step = { "is_proven", "steps", "runs", "violating_runs", "tolerating_runs" },
}

--- Returns a JSON object, or a list of them, with the members that `shape` names. An object about a combination of
--- --vary gets the plain name of its scenario, and the member `varied`.
---@param value table
---@param shape table
---@param combinations table<string, summary.Scenario> by name
---@return table
local function project(value, shape, combinations)
  if value[1] or not next(value) then
    return list.map(value, function(item) return project(item, shape, combinations) end)
  end
  local object, keys, combination = {}, {}, combinations[value.scenario]
  for _, key in ipairs(shape) do
    object[key] = shape[key] and value[key] and project(value[key], shape[key], combinations)
      or value[key]
    if value[key] or key ~= "each_step" then keys[#keys + 1] = key end
  end
  if combination then
    object.scenario, object.varied = combination.base_name, combination.varied
    keys[#keys + 1] = "varied"
  end
  return setmetatable(object, keys)
end

---@param plan summary.Plan
---@return summary.Tally
function tally.new(plan)
  local all, combinations = list.map(plan.scenarios, scenarios.new), {}
  for _, scenario in ipairs(all) do combinations[scenario.name] = scenario.varied and scenario end
  local varied = all[1].varied and { table.unpack(json.keys(all[1].varied)) }
  local file_count = #list.group(all, function(scenario) return scenario.path end)
  return {
    scenarios = all, combinations = combinations,
    started = {}, -- the scenarios that have runs, in the order of their paths, or of the values of --vary
    groups = {}, reasons = {}, violating_runs = 0, tolerating_runs = 0,
    document = {
      summary = true, runs = 0, ends = plan.ends, seeds = plan.seeds, shard = plan.shard,
      varied = varied, combinations = #all // file_count,
      only_name = file_count == 1 and all[1].base_name or nil,
      scenarios = file_count, vacuous = 0, leaderless = 0, events = 0, bytes_replicated = 0,
      virtual_seconds = 0.0, each_step = plan.each_step, guarantees = {}, unjudged_runs = 0,
      limits = {}, undecided_runs = 0,
    },
  }
end

--- Returns whether the run failed other than by the scenario's own checks and limits.
local function violates_property(run)
  for _, violation in ipairs(run.violations) do
    if not violation.is_own_check and violation.property ~= "scenario-check" then return true end
  end
  return false
end

---@param sum summary.Tally
---@param index integer the position of the run's scenario in the plan
---@param run summary.Run
function tally.add(sum, index, run)
  local document, scenario, ending = sum.document, sum.scenarios[index], run["end"]
  local judged = result.guarantees(run.guarantees)
  run.index, run.ending, run.reservations = index, ending, result.reservations(run.reservations)
  run.is_measured, run.doubt = guarantees.has_measure_only(judged), verdicts.find_doubt(run)
  for _, violation in ipairs(run.violations) do violation.is_leaderless = run.is_leaderless end
  run.base_name, run.scenario = run.scenario, scenario.varied and scenario.name or run.scenario
  document.runs, document.ends[ending] = document.runs + 1, document.ends[ending] + 1
  document.vacuous = document.vacuous + (run.is_vacuous and 1 or 0)
  document.undecided_runs = document.undecided_runs + (run.doubt and 1 or 0)
  document.leaderless = document.leaderless + (run.is_leaderless and 1 or 0)
  document.events = document.events + run.events
  document.bytes_replicated = document.bytes_replicated + run.bytes_replicated
  document.virtual_seconds = document.virtual_seconds + run.virtual_s
  guarantees.add(document.guarantees, judged, run)
  guarantees.add(scenario.case.guarantees, judged, run)
  if guarantees.are_unjudged(judged) and not run.is_measured then
    document.unjudged_runs = document.unjudged_runs + 1
  end
  runs.keep_worst_reason(document, run)
  runs.keep_worst_limits(document.limits, run)
  if violates_property(run) then sum.violating_runs = sum.violating_runs + 1 end
  if ending ~= "pass" then
    groups.add(sum.groups, sum.reasons, scenario.path, run)
  elseif run.has_violations then
    sum.tolerating_runs = sum.tolerating_runs + 1
  end
  if scenario.case.runs == 0 then table.insert(sum.started, scenario) end
  scenarios.add(scenario, run)
end

local function sum_losses(rows)
  local lost = { runs = 0, files = 0, bytes = 0, writes = 0, scenarios = rows }
  for _, row in ipairs(rows) do
    for _, key in ipairs { "runs", "files", "bytes", "writes" } do
      lost[key] = lost[key] + row[key]
    end
  end
  return lost
end

--- A scenario without a run becomes a skipped test case, unless this shard has no run of it.
local function junit_document(sum, totals)
  local cases = list.map(sum.started, function(scenario) return scenario.case end)
  for index, scenario in ipairs(sum.scenarios) do
    local case, total = scenario.case, totals.scenarios[index]
    case.remarks, case.unreached, case.reason = total.remarks, total.unreached, case.reason or ""
    case.undecided = scenarios.undecided_row(scenario)
    if case.runs == 0 and case.unreached ~= 0 then cases[#cases + 1] = case end
  end
  return { name = "replisim", remarks = totals.remarks, cases = cases }
end

local function judge_each_step(sum, planned)
  local clean_runs = sum.document.ends.pass - sum.tolerating_runs
  return {
    is_proven = planned.steps > 0 and clean_runs == planned.runs, steps = planned.steps,
    runs = planned.runs, violating_runs = sum.violating_runs, tolerating_runs = sum.tolerating_runs,
  }
end

---@param sum summary.Tally
---@param totals summary.Totals
---@return summary.Result
function tally.finish(sum, totals)
  local document, remarks = sum.document, totals.remarks
  if document.varied then
    sum.started = list.filter(sum.scenarios, function(scenario) return scenario.case.runs > 0 end)
  end
  document.outcome = list.map(sum.started, function(scenario)
    local case = scenario.case
    scenario.time_rows, case.figures =
      scenarios.time_rows(scenario), outcome.combine(scenario.figures)
    return next(case.figures) and { scenario = case.scenario, path = case.path, runs = case.runs,
      figures = case.figures }
  end)
  list.sort_by(document.outcome, function(row) return outcome.harm(row.figures) end)
  for _, name in ipairs { "visible", "lag", "refill", "no_reader", "no_writer", "incomplete",
    "unregistered" } do
    document[name] = list.map(sum.started, function(scenario) return scenario.time_rows[name] end)
  end
  document.undecided = list.map(sum.started, scenarios.undecided_row)
  document.verdict_of_runs =
    verdicts.worst(list.map(sum.started, function(each) return verdicts.of(each.tally) end))
  document.overloaded = list.map(sum.started, scenarios.overload_row)
  document.lost = sum_losses(list.map(sum.started, scenarios.loss_row))
  document.groups = groups.sorted(sum.groups)
  document.reasons = groups.worst_first(groups.sorted(sum.reasons))
  document.unrun_count = #list.map(sum.scenarios, function(scenario, index)
    return scenario.case.runs == 0 and totals.scenarios[index].unreached ~= 0
  end)
  document.is_measure_only = guarantees.has_measure_only(document.guarantees)
  document.not_reached = list.map(totals.missing, function(range)
    local scenario = sum.scenarios[range.index]
    return {
      scenario = scenario.name, path = scenario.path, seeds = range.seeds, runs = range.runs,
      has_run = scenario.case.runs > 0,
    }
  end)
  document.never_reached_states, document.wrong_scenarios = {}, 0
  for _, scenario in ipairs(sum.scenarios) do
    scenarios.list_unmet_conditions(scenario, document.never_reached_states)
    if scenario.has_error then document.wrong_scenarios = document.wrong_scenarios + 1 end
  end
  document.reach, document.novelty = totals.reach, totals.novelty
  document.floor_count = #totals.floors
  document.under_floor = list.map(totals.floors, function(row)
    return row.count < row.floor and row
  end)
  document.each_step = document.each_step and judge_each_step(sum, document.each_step)
  document.remarks, document.releases, document.previews, document.warnings =
    remarks, remarks.releases, remarks.previews, remarks.warnings
  local line = project(document, LINE, sum.combinations)
  document.groups = groups.worst_first(document.groups)
  for _, range in ipairs(line.not_reached) do -- A count beyond 2^63-1 is a string until here.
    if type(range.runs) == "string" then range.runs = math.maxinteger end
  end
  return { line = line, document = document, junit = junit_document(sum, totals) }
end

return tally

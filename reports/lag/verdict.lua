-- Decides the verdict of a report, from which its first word, its JSON and its exit code follow
-- (docs/reference/results.md, "The verdict of a report").
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"

local verdict = {}

---@alias lag.Verdict "pass"|"measured"|"fail"|"error"|"incomplete"|"undecided"

local function has_any(items, key)
  return list.filter(items, function(item) return item[key] end)[1] ~= nil
end

--- Returns the set of the verdicts for which the gates give a reason.
local function judge_gates(report)
  -- --accept can allow that a scenario runs on only one side, even if no other is left.
  local applies = { fail = report.problems[1] ~= nil,
    undecided = report.comparison.is_empty and not report.accepted[1] }
  for _, each in ipairs(report.comparisons) do
    if has_any(each.rows, "closed") then applies.fail = true end
    if has_any(each.rows, "is_undecided") or each.ended_early > 0 then applies.undecided = true end
  end
  return applies
end

local function has_unchecked_properties(scenario)
  return scenario.is_traced or scenario.is_lean or guarantees.has_measure_only(scenario.guarantees)
end

---@param report lag.Report|table also before document.load
---@return lag.Verdict
function verdict.of(report)
  local is_gated = report.comparison and report.comparison.is_gated
  if not (is_gated or report.judges_runs) then return "measured" end
  local applies = is_gated and judge_gates(report) or {}
  if report.is_understated or report.empty_window then applies.undecided = true end
  applies.incomplete = report.unfinished[1] ~= nil
  if has_any(report.limits, "exceeded") then applies.fail = true end
  for _, scenario in ipairs(report.scenarios) do
    if report.judges_runs and scenario.failed_runs > 0 then applies.fail = true end
    if report.judges_runs and scenario.without_result > 0 then applies.error = true end
    if scenario.is_undecided then applies.undecided = true end
    if has_unchecked_properties(scenario) then applies.measured = true end
  end
  for _, name in ipairs { "fail", "error", "incomplete", "undecided", "measured" } do
    if applies[name] then return name end
  end
  return "pass"
end

return verdict

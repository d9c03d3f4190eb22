-- Decides the verdict of a report, from which its first word, its JSON and its exit code follow
-- (docs/reference/results.md, "The verdict of a report"). It adds the limits and gates to the verdicts of the runs.
local list = require "sim.base.lua.list"
local verdicts = require "reports.run.verdicts"

local verdict = {}

local function has_any(items, key)
  return list.filter(items, function(item) return item[key] end)[1] ~= nil
end

--- Returns the verdicts for which the gates give a reason.
local function judge_gates(report)
  local names = {}
  if report.problems[1] then table.insert(names, "fail") end
  -- --accept can allow that a scenario runs on only one side, even if no other is left.
  if report.comparison.is_empty and not report.accepted[1] then table.insert(names, "undecided") end
  for _, each in ipairs(report.comparisons) do
    if has_any(each.rows, "closed") then table.insert(names, "fail") end
    if has_any(each.rows, "is_undecided") or each.ended_early > 0 then
      table.insert(names, "undecided")
    end
  end
  return names
end

---@param report lag.Report|table also before document.load
---@return verdicts.Name
function verdict.of(report)
  local is_gated = report.comparison and report.comparison.is_gated
  if not (is_gated or report.judges_runs) then return "measured" end
  local names = is_gated and judge_gates(report) or {}
  list.extend(names, list.map(report.scenarios, function(scenario) return scenario.verdict end))
  if report.unfinished[1] then table.insert(names, "incomplete") end
  if has_any(report.limits, "exceeded") then table.insert(names, "fail") end
  if has_any(report.limits, "undecided") then table.insert(names, "undecided") end
  return verdicts.worst(names)
end

return verdict

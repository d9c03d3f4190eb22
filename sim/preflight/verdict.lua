-- Decides what fails a check, from the baseline, --fail-on, --strict and --accept.
local list = require "sim.base.lua.list"

local verdict = {}

--- Returns true if the symptom makes the exit code 1.
---@param context preflight.Context
---@param symptom preflight.Symptom
---@return boolean
function verdict.is_failing(context, symptom)
  return symptom.is_failure and not symptom.is_accepted
    and not (context.fail_on == "manifests" and symptom.part == "release")
end

--- Returns the verdict of an operation. If it has failures but none fails the check, the verdict is "accepted" if the
--- baseline has them all, and otherwise "release".
---@param context preflight.Context
---@param outcome preflight.Outcome
---@return "pass"|"fail"|"error"|"skipped"|"one_way"|"accepted"|"release"
function verdict.of_operation(context, outcome)
  if outcome.verdict ~= "fail" then return outcome.verdict end
  local result
  for _, symptom in ipairs(outcome.symptoms) do
    if verdict.is_failing(context, symptom) then return "fail" end
    if symptom.is_failure and result ~= "release" then
      result = symptom.is_accepted and "accepted" or "release"
    end
  end
  return result or "fail"
end

--- Returns what the check did not judge, each name once, with `is_accepted` set.
---@param context preflight.Context
---@return import.Unjudged[]
function verdict.list_unjudged(context)
  local items, is_listed = {}, {}
  for _, source in ipairs { context, context.model, context.target } do
    for _, item in ipairs(source.unjudged) do
      item.is_accepted = context.accepted[item.name] or false
      items[#items + 1], is_listed[item.name] = not is_listed[item.name] and item or nil, true
    end
  end
  return items
end

--- Returns the verdict of a check. One that ran no operation does not pass.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@return "pass"|"fail"|"error"
function verdict.of_check(context, outcomes)
  local has = {}
  for _, outcome in ipairs(outcomes) do has[verdict.of_operation(context, outcome)] = true end
  local open = list.filter(context.is_strict and verdict.list_unjudged(context) or {},
    function(item) return not item.is_accepted end)
  if has.error then return "error" end
  if has.fail or open[1] then return "fail" end
  return (has.pass or has.accepted or has.release) and "pass" or "error"
end

return verdict

-- Decides what fails a check, from the baseline, --fail-on, --no-strict and --accept.
local items = require "sim.tools.check.model.items"
local list = require "sim.base.lua.list"
local ruling = require "sim.tools.check.runs.ruling"
local verdicts = require "reports.run.verdicts"

local verdict = {}

verdict.STOPPED = "the check was stopped"

---@alias preflight.Verdict "pass"|"undecided"|"incomplete"|"error"|"fail"

local function fails_for_certain(context, outcome)
  for _, symptom in ipairs(context.accepts_findings and {} or outcome.symptoms) do
    local is_own = not symptom.seed or symptom.is_regression or symptom.part == "manifests"
    local needs_no_cause = context.fail_on == "all" and not symptom.needs_defect
    local counts = not symptom.is_unconfirmed and (is_own or needs_no_cause)
    if counts and ruling.fails(context, symptom) then return true end
  end
  return false
end

--- Returns true if the check was stopped before it knew whether the failures of an operation count.
---@param context preflight.Context
---@param outcome preflight.Outcome
---@return boolean
function verdict.is_open(context, outcome)
  if not context.runner.is_cut_short or fails_for_certain(context, outcome) then return false end
  return outcome.is_cut_short
    or #list.filter(outcome.symptoms,
      function(each) return ruling.fails(context, each) end) > 0
end

--- Returns the verdict of an operation. If it has failures but none fails the check, the verdict is "accepted" if the
--- baseline has them all, and otherwise "release".
---@param context preflight.Context
---@param outcome preflight.Outcome
---@return "pass"|"fail"|"error"|"skipped"|"undecided"|"one_way"|"accepted"|"release"
function verdict.of_operation(context, outcome)
  if outcome.verdict ~= "fail" then return outcome.verdict end
  if verdict.is_open(context, outcome) then return "skipped" end
  local result
  for _, symptom in ipairs(outcome.symptoms) do
    if ruling.fails(context, symptom) then return "fail" end
    if symptom.is_failure and result ~= "release" then
      result = ruling.is_excused(symptom) and "accepted" or "release"
    end
  end
  return result or "fail"
end

--- Returns what the check did not judge, each name once, with `is_accepted` set. An item that is reported as a finding
--- is omitted. Of two with one name, that of the new manifests counts.
---@param context preflight.Context
---@return import.Unjudged[]
function verdict.list_unjudged(context)
  local found, position_of, is_checked = {}, {}, {}
  for _, name in ipairs(context.only or {}) do is_checked[name] = true end
  for _, source in ipairs { context, context.model, context.target } do
    for _, item in ipairs(source.unjudged) do
      local operation = (item.failure or {}).operation
      item.is_accepted = items.is_named(context, item) or items.is_known(context.known, item)
      if not (operation == "start"
        or operation and source == context.model and (is_checked[operation] or not context.only))
      then
        position_of[item.name] = position_of[item.name] or #found + 1
        found[position_of[item.name]] = item
      end
    end
  end
  return found
end

--- Returns true if a failure in a run may yet be excused by the old manifests, by --accept, or as the release's.
---@param context preflight.Context
---@return boolean
function verdict.may_excuse(context)
  if context.known or context.is_reference then return true end
  return context.fail_on == "manifests" or context.accepts_findings == true
end

--- Accepts the findings and the symptoms that --accept names.
---@param context preflight.Context
---@param findings preflight.Finding[]
function verdict.accept(context, findings)
  for _, finding in ipairs(findings) do
    for _, symptom in ipairs(finding.symptoms) do
      symptom.is_reviewed =
        items.is_named(context, finding.symptoms[1]) or items.is_named(context, symptom)
    end
  end
end

local function fails_strictly(context)
  return context.is_strict and #list.filter(verdict.list_unjudged(context),
    function(item) return not item.is_accepted end) > 0
end

--- Returns true if some finding fails the check whatever further runs show.
---@param context preflight.Context
---@param outcomes preflight.Outcome[] they have been compared with the baseline, if there is one
---@return boolean
function verdict.has_certain_finding(context, outcomes)
  for _, outcome in ipairs(outcomes) do
    if fails_for_certain(context, outcome) then return true end
  end
  return false
end

--- Returns true if no further run could let the check pass.
---@param context preflight.Context
---@param outcomes preflight.Outcome[] as for verdict.has_certain_finding
---@return boolean
function verdict.is_certain_failure(context, outcomes)
  return verdict.has_certain_finding(context, outcomes) or fails_strictly(context)
end

--- Returns the verdict of a check. One that ran no operation passes only with --from.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@return preflight.Verdict
function verdict.of_check(context, outcomes)
  local has = {}
  for _, outcome in ipairs(outcomes) do has[verdict.of_operation(context, outcome)] = true end
  if has.error then return verdict.has_certain_finding(context, outcomes) and "fail" or "error" end
  if context.runner.is_cut_short then
    return verdict.is_certain_failure(context, outcomes) and "fail" or "incomplete"
  end
  if has.fail or fails_strictly(context) then return "fail" end
  local is_named = list.set_of(table.concat(context.only or {}, " "))
  for _, outcome in ipairs(outcomes) do
    -- An operation without a draft does not apply to the manifests.
    if is_named[outcome.name] and not outcome.operation.draft then return "incomplete" end
  end
  if has.undecided then return "undecided" end
  return (has.pass or has.accepted or has.release or context.change) and "pass" or "error"
end

--- Returns the verdict of a check together with its scenarios: the one of higher rank. An error in a scenario must be
--- repaired before a review is of any use.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@param scenarios? preflight.Scenarios
---@return preflight.Verdict
function verdict.with_scenarios(context, outcomes, scenarios)
  local has_error = scenarios and scenarios.verdict == "error"
  local own = verdict.of_check(has_error and list.copy(context, { is_strict = false }) or context,
    outcomes)
  assert(own == "fail" or not (context.change or {}).fails_without_runs)
  local worst = verdicts.worst { own, scenarios and scenarios.verdict }
  return worst --[[@as preflight.Verdict]]
end

return verdict

-- Builds the shrink.Report of a run from its facts (trial.c), or from the way in which its process ended.
local ranking = require "reports.run.violations"

local report = {}

--- Returns the report of a run that did not end by itself. A signal, or 0 for an exit code, makes it a crash.
---@param message string
---@param signal? integer
---@return shrink.Report
function report.incomplete(message, signal)
  return {
    is_complete = false, has_target = false, error = message, time_s = 0.0, node = "", pod = "",
    detail = "", message = "", lost_count = 0, lost_s = 0.0, lost = "",
    symptoms = {}, limits = {}, virtual_s = 0.0, record_count = 0, control_count = 0,
    subjects = { files = {}, nodes = {}, log_entries = {} },
    remarks = { runs = 0, releases = {}, warnings = {} },
    failure = signal and {
      is_crash = true, signal = signal, property = "", place = "", check = "", file = "",
    },
  }
end

local function describe_violation(run, violation)
  run.time_s, run.node, run.pod = violation.time_s, violation.node, violation.pod or violation.node
  run.detail, run.message = violation.detail, violation.message
  run.final_checks, run.subjects = violation.final_checks, violation.subjects
end

--- Returns the violation that the run's reason describes, or else the first one of the property. Losses are listed
--- last, but count from when they happened. With `prefers_loss`, a lost file comes before all others.
local function find_violation(violations, property, prefers_loss)
  if not property then return ranking.by_rank(violations)[1] end
  local first
  for _, violation in ipairs(violations) do
    if violation.property == property or violation.limit == property
      or violation.is_loss and property == "lost" then
      if prefers_loss and violation.is_loss then return violation end
      local is_earlier = first and violation.is_loss and violation.time_s < first.time_s
      if not first or is_earlier then first = violation end
    end
  end
  return first
end

--- Returns the violation that is most like the target: a loss for a loss, else one of its property, else the worst.
local function find_nearest_violation(violations, target)
  local function distance(violation)
    if violation.is_loss then return target.is_loss and -3 or -1 end
    return violation.property == target.property and -2 or violation.rank_index
  end
  local nearest
  for _, violation in ipairs(violations) do
    if not nearest or distance(violation) < distance(nearest) then nearest = violation end
  end
  return nearest
end

local function list_other_properties(violations, chosen)
  local names, is_listed = {}, { [chosen.property] = true }
  for _, violation in ipairs(violations) do
    if not is_listed[violation.property] then names[#names + 1] = violation.property end
    is_listed[violation.property] = true
  end
  return names
end

local function describe_failure(run, result, violation)
  describe_violation(run, violation)
  run.violation_index = violation.index
  run.failure = {
    is_crash = false, signal = 0, property = violation.property, place = violation.place,
    check = violation.check, is_loss = violation.is_loss, limit = violation.limit,
    file = violation.is_loss and result.losses[1].path or "",
  }
  run.limits = result.limits
end

--- The violation names only the first lost file, but the target's file may be any of them.
local function find_target_loss(run, losses, target)
  local cause = target.place:match("%-(.*)") -- "expect/lost-CAUSE"
  for index, lost in ipairs(losses) do
    if lost.path == target.file and lost.cause == cause then
      lost.detail, lost.final_checks = lost.path .. " is lost: " .. lost.reason, run.final_checks
      lost.message = lost.detail
      lost.subjects = { files = { lost.path }, nodes = { lost.node }, log_entries = {} }
      if index > 1 then describe_violation(run, lost) end
      return true
    end
  end
  return false
end

--- Returns the set of all that went wrong: the mechanism of the chosen violation, lost files, and the violated
--- properties. Violations by Arc's releases are omitted, because a smaller run often meets another of their defects.
local function find_symptoms(result, chosen)
  local symptoms = { ["lost files"] = result.lost_count > 0 or nil }
  for _, mark in ipairs(chosen and chosen.mechanism or {}) do symptoms[mark] = true end
  for _, other in ipairs(result.violations) do
    if not other.is_of_arc then symptoms[other.property .. " violated " .. other.check] = true end
  end
  return symptoms
end

---@param facts shrink.Facts
---@param wanted { target: shrink.Failure?, property: string?, prefers_loss: boolean? }
---@return shrink.Report
function report.of_facts(facts, wanted)
  local run, result = report.incomplete(facts.error), facts.result
  run.is_complete, run.ending, run.record_count = true, facts.ending, facts.record_count
  run.course, run.members = facts.course, facts.members
  if not result then return run end
  run.no_leader, run.virtual_s = result.no_leader, result.virtual_s
  run.remarks, run.config, run.lost_count = result.remarks, result.config, result.lost_count
  run.has_warned_of_cause = result.has_warned_of_cause
  local lost = result.losses[1]
  if lost then run.lost_s, run.lost = lost.time_s, lost.path .. ": " .. lost.reason end
  local first = wanted.target and find_nearest_violation(result.violations, wanted.target)
    or find_violation(result.violations, wanted.property, wanted.prefers_loss)
  if first then
    describe_failure(run, result, first)
    run.other_properties = list_other_properties(result.violations, first)
  end
  for _, violation in ipairs(result.violations) do
    if violation.is_target and not run.has_target then
      run.has_target, first = true, violation
      describe_violation(run, violation)
    end
  end
  run.samples = first and first.limit and result.samples
  run.symptoms, run.is_of_arc = find_symptoms(result, first), first and first.is_of_arc
  if wanted.target and wanted.target.file ~= "" then
    run.has_target = find_target_loss(run, result.losses, wanted.target)
  end
  return run
end

--- Returns whether the run fails as the target does.
---@param run shrink.Report
---@param target shrink.Failure
---@return boolean
function report.is_alike(run, target)
  if not target.is_crash then return run.has_target end
  return run.failure ~= nil and run.failure.is_crash and run.failure.signal == target.signal
end

--- Returns whether the run also fails by the same mechanism: all that went wrong in it went wrong in the original.
---@param run shrink.Report
---@param target shrink.Failure
---@param original shrink.Report
---@return boolean
function report.is_same_bug(run, target, original)
  for symptom in pairs(run.symptoms) do
    if not original.symptoms[symptom] then return false end
  end
  return report.is_alike(run, target)
end

return report

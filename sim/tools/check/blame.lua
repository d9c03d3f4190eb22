-- Chooses the worst harm of a failing change, and sets the edit that does it.
local Runner = require "sim.tools.check.runs.runner"
local compare = require "sim.tools.check.runs.compare"
local culprit = require "sim.tools.check.diagnosis.culprit"
local gate = require "sim.tools.check.gate"
local harm = require "reports.check.harm"
local list = require "sim.base.lua.list"
local operations = require "sim.tools.check.runs.operations"
local patch = require "sim.tools.check.model.patch"
local ruling = require "sim.tools.check.runs.ruling"
local scenario = require "sim.tools.check.runs.scenario"

local blame = {}

---@class preflight.Gate
---@field culprit? preflight.Culprit of the worst harm that runs have shown

---@class preflight.Finding
---@field has_culprit? boolean the culprit of the change is about this finding

local SEEDS_MAX = 24 -- unless the comparison with the old manifests needed more

--- Returns the worst failure that runs show. Undoing any edit of the pods may spare them the rollout, so another
--- operation with the same kind of harm is preferred.
local function choose_symptom(context, findings)
  local failures = {}
  for _, finding in ipairs(findings) do
    list.extend(failures, list.filter(finding.symptoms,
      function(each) return each.seed and ruling.fails(context, each) end))
  end
  local worst = harm.worst(list.filter(failures, harm.is_proven)) or harm.worst(failures)
  return worst and harm.worst(list.filter(failures, function(each)
    return each.kind == worst.kind and harm.is_proven(each) == harm.is_proven(worst)
      and not operations.IS_UPGRADE[each.operation]
  end)) or worst
end

--- Returns the scenarios that show a symptom with the old and the new manifests.
local function find_texts(context, outcome, symptom)
  local compared = symptom.comparison
  if compared then return compared.old_text, compared.new_text end
  local function text_of(side)
    return (symptom.is_small_only and side.exploration or side.operation).text
  end
  local reference = operations.IS_UPGRADE[outcome.name] and context.change.restart or outcome.before
  local old_text = reference and text_of(reference)
  return old_text and scenario.share_pace(old_text, text_of(outcome)), text_of(outcome)
end

---@param context preflight.Context
---@param outcome preflight.Outcome
---@param symptom preflight.Symptom
---@return preflight.Probe
local function probe_operation(context, outcome, symptom)
  local old_text, new_text = find_texts(context, outcome, symptom)
  local file_count = new_text ~= outcome.operation.text and outcome.exploration.file_count or nil
  local count_max = math.max(SEEDS_MAX, 3 * ((symptom.comparison or {}).run_count or 0) // 2)
  local own = operations.IS_UPGRADE[outcome.name] and context.change.rollout or context
  local function list_pairs(count)
    local seeds = compare.further_seeds(context, math.min(count, count_max))
    local new = compare.measure(own, outcome.operation, new_text, seeds, symptom)
    local old = old_text and compare.measure(own, outcome.operation, old_text, seeds, symptom) or {}
    return list.map(seeds,
      function(seed, index) return { seed = seed, old = old[index] or 0, new = new[index] } end)
  end
  local function prepare(model)
    local undone, operation = gate.plan_operation(context, model, outcome.name)
    local text = operation and operation.draft and scenario.share_pace(
      scenario.write(undone, operation, operation.draft, file_count), new_text)
    if text == new_text then return nil end
    return function(seeds)
      if operation and text then return compare.measure(undone, operation, text, seeds, symptom) end
      -- An operation that no longer applies does no harm, if it did not apply to the old manifests either.
      return list.map(seeds, function() return old_text and math.huge or 0 end)
    end
  end
  return { title = outcome.title, pairs = list_pairs, prepare = prepare }
end

--- Sets the `culprit` of the change, and of the finding or scenario that has its worst harm.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@param findings preflight.Finding[]
---@param worse? { each: table, probe: preflight.Probe } the first scenario that is worse
function blame.add(context, outcomes, findings, worse)
  local change, symptom = assert(context.change), choose_symptom(context, findings)
  if context.no_fixes or context.runner.stop_reason or not (symptom or worse) then return end
  local outcome = symptom and select(2, patch.find(outcomes, "name", symptom.operation))
  local probe = outcome and probe_operation(context, outcome, symptom) or assert(worse).probe
  local found = Runner.try(culprit.find, context.model, change.edits, probe)
  change.culprit =
    list.copy(found or { result = "stopped" }, { title = probe.title, metric = probe.metric })
  if not symptom then
    assert(worse).each.has_culprit = true
    return
  end
  for _, finding in ipairs(findings) do
    finding.has_culprit = patch.find(finding.symptoms, "id", symptom.id) ~= nil
    if finding.has_culprit then finding.symptoms[1].undo = change.culprit.edits or {} end
  end
end

return blame

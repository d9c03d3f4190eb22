-- Repeats the operations with all fixes, to show what the fixes remove, what they leave, and what they cause.
--
-- The runs have the load and the seeds of the check, so a check of the fixed manifests repeats them.
local Experiment = require "sim.preflight.diagnosis.experiment"
local explore = require "sim.preflight.runs.explore"
local harm = require "reports.check.harm"
local judge = require "sim.preflight.runs.judge"
local list = require "sim.base.lua.list"
local operations = require "sim.preflight.runs.operations"
local patch = require "sim.preflight.model.patch"
local trial = require "sim.preflight.runs.trial"

local outlook = {}

---@class preflight.Context
---@field fixed? preflight.Context with all fixes; outlook.add sets this field and those below
---@field side_effects? preflight.SideEffect[] the worst first

---@class preflight.SideEffect
---@field symptom preflight.Symptom
---@field is_new boolean the operation has no such harm without the fixes; otherwise it has far less
---@field finding? integer the number of the finding whose fix causes it, if that is known

---@class preflight.Outcome
---@field with_fixes? preflight.Outcome

---@class preflight.Finding
---@field with_fixes? {symptom?: preflight.Symptom} the worst that remains; absent if the runs do not show that

local function find_named(records, name) return select(2, patch.find(records, "name", name)) end

--- Returns the symptoms of the outcome's runs that are of the same kind as this one.
local function list_alike(outcome, symptom)
  return list.filter(outcome.symptoms,
    function(each) return each.seed and Experiment.key(each) == Experiment.key(symptom) end)
end

local function run_operations(fixed, outcomes)
  local plan = assert(operations.plan(fixed))
  local results = explore.run(fixed, list.filter(plan, function(operation)
    local now = find_named(outcomes, operation.name)
    if not now or operation.is_trial or now.verdict == "error" then return false end
    local is_same = now.operation.text == operation.text
      and not (operation.symptoms[1] or now.operation.symptoms[1])
    now.with_fixes = is_same and now or nil
    return not is_same
  end), "operations with the fixes")
  for _, result in ipairs(results) do find_named(outcomes, result.name).with_fixes = result end
  local start = find_named(outcomes, "start")
  if start and not start.with_fixes then -- The plan has this operation only if it fails.
    start.with_fixes = judge.judge(fixed, setmetatable({ symptoms = {} },
      { __index = start.operation }), {})
    start.with_fixes.verdict = "pass"
  end
end

local function find_remainder(finding, outcomes)
  local left = {}
  for _, symptom in ipairs(finding.symptoms) do
    local after = find_named(outcomes, symptom.operation).with_fixes
    if not after or after.verdict == "error" or symptom.seed and not after.seeds[1] then
      return nil
    end
    for _, each in ipairs(list_alike(after, symptom)) do
      left[#left + 1] = not patch.find(left, "id", each.id) and each or nil
      if not finding.fix then each.part, each.is_accepted = symptom.part, symptom.is_accepted end
    end
  end
  return { symptom = harm.worst(left) }
end

local function is_harmful(symptom)
  return symptom.seed and (symptom.is_failure or symptom.kind == "lost")
end

local function size_of(symptom) return symptom.bytes or symptom.seconds or 0 end

--- Returns the worst side effect of each kind. A loss counts even if it is tolerated.
local function list_side_effects(outcomes)
  local symptoms, is_new = {}, {}
  for _, now in ipairs(outcomes) do
    for _, symptom in ipairs(list.filter((now.with_fixes or now).symptoms, is_harmful)) do
      local old = harm.worst(list.filter(list_alike(now, symptom), is_harmful))
      is_new[symptom] = not old or symptom.is_failure and not old.is_failure
      symptoms[#symptoms + 1] =
        (is_new[symptom] or size_of(symptom) > Experiment.FACTOR * size_of(old)) and symptom or nil
    end
  end
  return list.map(list.group(symptoms, function(each) return each.is_closed_gate or each.kind end),
    function(group) return { symptom = harm.worst(group), is_new = is_new[harm.worst(group)] } end)
end

--- Returns the number of the only finding without whose fix the runs that show a new failure lose it. Any change of
--- timing can end a failure of a single run, so that names no fix.
local function find_culprit(work, findings, symptom, outcome)
  local numbers = list.map(findings, function(finding, number)
    if not finding.fix then return nil end
    if symptom.is_closed_gate then
      return list.filter(finding.fix.changes, function(name) return name == "query-gate" end)[1]
        and number
    end
    local others = finding.fix.build_others(symptom.operation)
    local experiment = Experiment.new(work, others, { symptom })
    experiment.small_file_count = (outcome.exploration or {}).file_count
    local seeds, file_count = experiment:table_runs(others.context)
    for _, seed in ipairs(seeds) do
      if not seeds[2] or experiment:sizes(others, { seed }, file_count)[1] then return nil end
    end
    return number
  end)
  return not numbers[2] and numbers[1] or nil
end

--- Adds the runs with all fixes to the context, the outcomes and the findings. Does nothing if there is no fix.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@param findings preflight.Finding[]
function outlook.add(context, outcomes, findings)
  local fixes = list.map(findings, function(finding) return finding.fix end)
  if not fixes[1] then return end
  local fixed, work = fixes[#fixes].context, trial.new(context)
  run_operations(fixed, outcomes)
  local effects = list_side_effects(outcomes)
  trial.each(work, effects, function(effect)
    if not (effect.is_new and effect.symptom.is_failure) then return end
    effect.finding = find_culprit(work, findings, effect.symptom,
      find_named(outcomes, effect.symptom.operation).with_fixes)
  end)
  for number, finding in ipairs(findings) do
    finding.with_fixes = find_remainder(finding, outcomes)
    -- The experiments also cover the operations that --only omits.
    for _, symptom in ipairs(finding.fix and finding.fix.side_effects or {}) do
      effects[#effects + 1] = not find_named(outcomes, symptom.operation)
        and { symptom = symptom, finding = number, is_new = true } or nil
    end
  end
  context.fixed = fixed
  context.side_effects = list.sort_by(effects, function(each) return harm.rank(each.symptom) end)
end

return outlook

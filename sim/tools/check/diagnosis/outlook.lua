-- Repeats the operations with all fixes, to show what the fixes remove, what they leave, and what they cause.
--
-- The runs have the load and the seeds of the check, so a check of the fixed manifests repeats them.
local Experiment = require "sim.tools.check.diagnosis.experiment"
local candidate = require "sim.tools.check.remedies.candidate"
local contrast = require "sim.tools.check.runs.contrast"
local explore = require "sim.tools.check.runs.explore"
local flushes = require "sim.tools.check.model.flushes"
local harm = require "reports.check.harm"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local operations = require "sim.tools.check.runs.operations"
local patch = require "sim.tools.check.model.patch"
local ruling = require "sim.tools.check.runs.ruling"
local trial = require "sim.tools.check.runs.trial"

local outlook = {}

---@class preflight.Context
---@field fixed? preflight.Context with all fixes; outlook.add sets this field and those below
---@field side_effects? preflight.SideEffect[] the worst first

---@class preflight.SideEffect
---@field symptom preflight.Symptom
---@field is_new boolean the operation has no such harm without the fixes; otherwise it has far less
---@field is_unsure? boolean the seeds are too few to rule out luck
---@field trade_off? string the remedy whose price it is
---@field finding? integer the number of the finding whose fix causes it, if that is known

---@class preflight.Outcome
---@field with_fixes? preflight.Outcome

---@class preflight.Finding
---@field with_fixes? {symptom?: preflight.Symptom} the worst that remains; absent if the runs do not show that

local function find_named(records, name) return select(2, patch.find(records, "name", name)) end

--- Returns the symptoms of the outcome's runs that are of the same kind as this one.
local function list_alike(outcome, symptom)
  return list.filter(outcome.symptoms or {},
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
  end), "with the fixes")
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
    local now = find_named(outcomes, symptom.operation)
    local after = now.with_fixes
    if not after or after.verdict == "error" or symptom.seed and not after.seeds[1] then
      return nil
    end
    for _, each in ipairs(list_alike(after, symptom)) do
      left[#left + 1] = not patch.find(left, "id", each.id) and each or nil
      if not finding.fix and after ~= now then -- Reused symptoms decide the verdict of the check.
        each.part, each.original = symptom.part, symptom
      end
    end
  end
  return { symptom = harm.worst(left) }
end

local function is_harmful(symptom)
  return symptom.seed and (symptom.is_failure or symptom.kind == "lost")
end

local function size_of(symptom) return symptom.bytes or symptom.seconds or 0 end

--- Returns "new" or "larger" if the outcome or run has no such harm, or far less. A tolerated loss is harm too.
local function compare(symptom, other)
  local old = harm.worst(list.filter(list_alike(other, symptom), is_harmful))
  if not old or symptom.is_failure and not old.is_failure then return "new" end
  return ruling.has_grown("side_effect", size_of(symptom), size_of(old)) and "larger" or nil
end

--- Returns the worst side effect of each kind.
local function list_side_effects(outcomes, seeds)
  local symptoms, effect_of = {}, {}
  for _, now in ipairs(outcomes) do
    local after = now.with_fixes or now
    local contrasts = contrast.of(now, after, seeds) or {}
    for _, symptom in ipairs(list.filter(after.symptoms, is_harmful)) do
      local change, found = compare(symptom, now), contrasts[symptom.kind]
      -- An outage that merely crosses its limit, or harm that shrinks overall, is no side effect.
      local is_effect = found ~= "smaller" and not (found == "same" and symptom.seconds)
      symptoms[#symptoms + 1] = is_effect and change and symptom or nil
      effect_of[symptom] =
        { symptom = symptom, is_new = change == "new", is_unsure = found == "unsure" }
    end
  end
  local groups = list.group(symptoms, function(each) return each.is_closed_gate or each.kind end)
  return list.map(groups, function(group) return effect_of[harm.worst(group)] end)
end

--- Returns the name of the trade-off that is known to cause this kind of harm.
local function name_trade_off(symptom)
  if symptom.is_closed_gate or symptom.is_gated then return "query-gate" end
  return symptom.kind == "lost" and symptom.is_from_buffer and "flush-interval" or nil
end

--- Returns true if two runs that show a side effect lose it without this fix. Any change of timing can end the symptom
--- of a single run, so that blames no fix.
local function is_culprit(work, fix, symptom, outcome)
  local is_small = symptom.is_small_only
  local seeds = list.filter(symptom.small_failed_seeds or symptom.failed_seeds,
    function(seed) return seed ~= symptom.seed end)
  if not seeds[1] then return false end
  for _, seed in ipairs { symptom.seed, seeds[1] } do
    local run = trial.run(work, { candidate = fix.build_others(symptom.operation), seeds = { seed },
      operation = symptom.operation, is_sparse = not flushes.during(fix.context).sparse,
      file_count = (is_small and outcome.exploration or fix.context.load).file_count })[1]
    if run.is_error or not compare(symptom, run) then return false end
  end
  return true
end

--- Adds the runs with all fixes to the context, the outcomes and the findings. Does nothing if there is no fix.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@param findings preflight.Finding[]
function outlook.add(context, outcomes, findings)
  local fixes = list.map(findings, function(finding) return finding.fix end)
  if not fixes[1] then return end
  local fixed, work = fixes[#fixes].context, trial.new(context)
  context.fixed = fixed
  run_operations(fixed, outcomes)
  if context.runner.is_cut_short then
    for _, outcome in ipairs(outcomes) do outcome.with_fixes = nil end
    return
  end
  local effects = list_side_effects(outcomes, context.seeds)
  work.title = "tracing side effects"
  trial.each(work, effects, function(effect)
    local outcome = find_named(outcomes, effect.symptom.operation).with_fixes
    local name = name_trade_off(effect.symptom)
    local numbers = list.map(findings, function(finding, number)
      return finding.fix and candidate.trade_offs(finding.fix)[name] and number
    end)
    effect.trade_off = numbers[1] and name
    numbers = numbers[1] and numbers or list.map(findings, function(finding, number)
      return finding.fix and is_culprit(work, finding.fix, effect.symptom, outcome) and number
    end)
    effect.finding = not numbers[2] and numbers[1] or nil
  end)
  for number, finding in ipairs(findings) do
    finding.with_fixes = find_remainder(finding, outcomes)
    -- The experiments also cover the operations that --only omits.
    for _, symptom in ipairs(finding.fix and finding.fix.side_effects or {}) do
      effects[#effects + 1] = not find_named(outcomes, symptom.operation)
        and { symptom = symptom, finding = number, is_new = true } or nil
    end
  end
  context.side_effects = list.sort_by(effects, function(each) return harm.rank(each.symptom) end)
end

return outlook

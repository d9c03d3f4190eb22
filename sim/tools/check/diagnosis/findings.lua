-- Groups the symptoms of a check into findings, and decides by experiment whose each one is.
--
-- A finding is the manifests' if known remedies remove it without causing a worse one. Otherwise it is the release's.
-- A finding is undecided, and fails like one of the manifests, if no experiment ran or none could decide.
local Experiment = require "sim.tools.check.diagnosis.experiment"
local Remedies = require "sim.tools.check.diagnosis.remedies"
local Runner = require "sim.tools.check.runs.runner"
local candidate = require "sim.tools.check.remedies.candidate"
local defects = require "sim.tools.check.diagnosis.defects"
local evidence = require "sim.tools.check.diagnosis.evidence"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local operations = require "sim.tools.check.runs.operations"
local patch = require "sim.tools.check.model.patch"
local ruling = require "sim.tools.check.runs.ruling"
local search = require "sim.tools.check.diagnosis.search"
local trial = require "sim.tools.check.runs.trial"

local findings = {}

---@class preflight.Cause
---@field text string one or two sentences, without the position
---@field file? string the manifest that has the field, if the cause is a field
---@field line? integer

---@class preflight.Fix
---@field text string what to change, as imperative sentences
---@field changes string[] the names of its rows in changes.lua
---@field steps preflight.Step[]
---@field context preflight.Context with this fix and those before it applied
---@field seeds integer the number of seeds that were run for the first symptom, with all fixes
---@field failed_seeds integer how many of them still show it
---@field evidence string says what was run, and how often the finding remained
---@field side_effects preflight.Symptom[] the harm that the experiments accepted for it
---@field build_others fun(operation: string): preflight.Candidate returns the manifests with all other fixes
---@field service? table the member `service` of a run after all fixes: the operation and seed of the first symptom

---@class preflight.NoFix
---@field text string says what was tried
---@field defect? string the release's defect, and a scenario that shows it
---@field is_cut_short boolean the experiments could not decide

---@class preflight.Finding
---@field id string that of its first symptom
---@field kind preflight.SymptomKind that of its first symptom
---@field symptoms preflight.Symptom[] the most costly first
---@field sentence string that of its first symptom
---@field part "manifests"|"release"|"undecided"
---@field defects? table[] the defects of the release whose removal from the model ends it
---@field cause? preflight.Cause
---@field fix? preflight.Fix
---@field no_fix? preflight.NoFix absent if there is a fix, or if no experiment ran
---@field remedies? preflight.Remedy[] those that remove it
---@field is_manual? boolean no patch can apply them, so its first symptom has them as `advice`

---@class preflight.Experiment
---@field omitted? preflight.Remedy one of --without-fix that might remove the symptom
---@field is_open? boolean nothing explains the symptom, and it must not be blamed on the release for that

---@class preflight.Symptom
---@field experiment? preflight.Experiment

local filter = list.filter
local PARTS = { manifests = 1, undecided = 2, release = 3 }
local CAUSES_MAX = 3

---@param symptoms preflight.Symptom[]
---@return preflight.Symptom[]
local function by_cost(symptoms)
  return list.sort_by(symptoms, function(symptom)
    return judge.COSTS[symptom.kind], symptom.is_small_only and 1 or 0,
      -math.max(#symptom.failed_seeds, #(symptom.small_failed_seeds or {}))
  end)
end

local function new_finding(symptoms, part)
  local first = by_cost(symptoms)[1]
  for _, symptom in ipairs(symptoms) do symptom.part = part end
  return { id = first.id, kind = first.kind, symptoms = symptoms, sentence = first.sentence,
    part = part, defects = first.defects, cause = first.file
      and { text = first.cause or "The manifests specify this.", file = first.file,
        line = first.line } }
end

--- Returns the fewest files with which the table shows the symptom in at least half of the seeds that hit its pods.
local function find_frequent_size(context, experiment, outcome)
  local symptom, target_count = experiment.symptoms[1], 0
  for _ in pairs(experiment.targets) do target_count = target_count + 1 end
  local function is_frequent(failed_seeds, seeds)
    return 2 * #failed_seeds * outcome.operation.variants >= #seeds * target_count
  end
  if outcome.exploration and is_frequent(symptom.small_failed_seeds, context.seeds) then
    return outcome.exploration.file_count
  end
  -- The seeds at full size were chosen for failing with less data, so such a seed says nothing about the rate.
  local is_new = #symptom.failed_seeds > #(symptom.small_failed_seeds or {})
  return is_new and is_frequent(symptom.failed_seeds, outcome.seeds) and context.load.file_count
end

local function plan_experiments(work, base, symptoms, outcomes)
  local experiments = list.map(list.group(symptoms, Experiment.key),
    function(group) return Experiment.new(work, base, group) end)
  trial.each(work, experiments, function(experiment)
    local outcome = outcomes[experiment.operation.name]
    experiment.outcome = outcome
    experiment.small_file_count = outcome.exploration and outcome.exploration.file_count
    for _, symptom in ipairs(experiment.symptoms) do symptom.experiment = experiment end
    local frequent_size = find_frequent_size(base.context, experiment, outcome)
    experiment:choose_size(base, frequent_size or 0)
    -- A screen chooses the worst seeds, so a slight outage that only some of them show is not frequent.
    local is_sure = experiment:is_grave() or not outcome.screen
      or #experiment.symptoms[1].failed_seeds == #outcome.seeds
    if frequent_size and is_sure and experiment:choose_rate(base) then
      experiment:choose_size(base, frequent_size)
    end
  end)
  return experiments
end

--- Lets a symptom that is too rare for its own experiment share the fix of the same kind in another operation, if it
--- did not occur with that fix.
local function adopt_rare(work, experiments, choice)
  trial.each(work, filter(experiments, function(each) return each.answer == "maybe" end),
    function(rare)
      local like = filter(experiments, function(each)
        return each.answer == "yes" and each.kind == rare.kind and each.needs[1]
      end)[1]
      local fixed = choice.candidate_for(rare)
      local seeds = rare:seeds(rare.seed_count, fixed)
      if like and not rare:comparable(rare:sizes(fixed, seeds))[1] then
        rare.answer, rare.needs, rare.is_provisional = "yes", like.needs, true
      end
    end)
end

--- Returns the chosen remedies in groups, each with the symptoms that it removes. A symptom that needs several remedies
--- goes to the most costly one. A remedy that gets no symptom joins a group that needs it.
local function group_remedies(choice, experiments)
  local groups, group_of = {}, {}
  local function add(remedy, symptoms)
    local name = remedy.change.name
    if not group_of[name] then
      groups[#groups + 1] = { remedies = {}, symptoms = {} }
      group_of[name] = groups[#groups]
    end
    table.move(symptoms, 1, #symptoms, #group_of[name].symptoms + 1, group_of[name].symptoms)
    return group_of[name]
  end
  for _, remedy in ipairs(choice.remedies) do
    if remedy.joins then group_of[remedy.change.name] = group_of[remedy.joins.change.name] end
    if remedy.mistakes then add(remedy, remedy.mistakes) end
  end
  local goals = filter(experiments, function(each) return each.answer == "yes" end)
  for _, goal in ipairs(goals) do
    local required = filter(goal.needs, function(remedy) return remedy.mistakes end)[1]
    goal.group = add(required or goal.needs[#goal.needs], goal.symptoms)
  end
  for _, goal in ipairs(goals) do
    for _, remedy in ipairs(goal.needs) do
      group_of[remedy.change.name] = group_of[remedy.change.name] or goal.group
    end
  end
  for _, remedy in ipairs(choice.remedies) do -- One that only prevents harm is needed from the start.
    table.insert((group_of[remedy.change.name] or goals[1].group).remedies, remedy)
  end
  return list.sort_by(groups, function(group)
    group.is_manual = filter(group.remedies,
      function(remedy) return remedy.steps[1].proposals[1].replacement end)[1] ~= nil
    return group.is_manual and 1 or 0, judge.COSTS[by_cost(group.symptoms)[1].kind],
      group.remedies[1].rank
  end)
end

--- Returns a finding with a fix for each group of the chosen remedies.
local function list_fixed(work, remedies, choice, experiments)
  local applied, step_count = {}, 0
  local fixed = list.map(group_remedies(choice, experiments), function(group)
    local finding, fix = new_finding(group.symptoms, "manifests"), { changes = {} }
    table.move(group.remedies, 1, #group.remedies, #applied + 1, applied)
    local built = remedies:build(applied)
    fix.steps = table.move(built.steps, step_count + 1, #built.steps, 1, {})
    fix.context, step_count = built.context, #built.steps
    for _, steps in ipairs(list.group(fix.steps, function(step) return step.change.name end)) do
      fix.changes[#fix.changes + 1] = steps[1].change.name
    end
    function fix.build_others(operation)
      return remedies:build(filter(applied,
        function(remedy) return not patch.find(group.remedies, "key", remedy.key) end), operation)
    end
    fix.text = table.concat(candidate.sentences(fix, "text"), " ")
    finding.cause = group.symptoms[1].cause and finding.cause
      or candidate.cause(fix, group.symptoms[1].workload)
    finding.fix, finding.remedies, finding.is_manual = fix, group.remedies, group.is_manual
    return finding
  end)
  trial.each(work, fixed, function(finding)
    evidence.describe_fix(finding, remedies.base, choice, #fixed)
    if finding.is_manual then
      finding.symptoms[1].advice, finding.fix = finding.fix.text .. " " .. finding.fix.evidence, nil
    end
  end)
  return fixed
end

--- Returns the causes that the manifests show for a symptom, those that are specific to its operation first.
local function suspect_cause(remedies, symptom)
  local suspects = list.sort_by(filter(Remedies.union(remedies.required, remedies.known),
    function(remedy) return Remedies.can_help(remedy, symptom) end),
    function(remedy) return (remedy.mistakes or remedy.change.operations) and 0 or 1 end)
  if not suspects[1] then return nil end
  local cause = candidate.cause({ steps = list.map(list.head(suspects, CAUSES_MAX),
    function(remedy) return remedy.steps[1] end) }, symptom.workload)
  cause.text = "Suspected: " .. cause.text
  return cause
end

local function part_of(context, symptom)
  if not symptom.seed or symptom.is_regression then return "manifests" end
  if ruling.is_excused(symptom) then return symptom.part or "undecided" end
  local experiment = symptom.experiment or {}
  -- An operation that --only omits could make the rejected remedy worth its harm.
  if experiment.omitted or experiment.rejection and context.only then return "undecided" end
  return (experiment.answer == "no" or (experiment.defects or {})[1]) and "release" or "undecided"
end

--- Returns a finding for each group of symptoms without a fix. Those with the same defects are one group.
local function list_unfixed(context, symptoms, remedies_of)
  local causes = {}
  local groups = list.group(symptoms, function(symptom)
    local part = part_of(context, symptom)
    symptom.defects = symptom.experiment and symptom.experiment.defects or symptom.defects
    causes[symptom] = symptom.seed and part ~= "release" and remedies_of[symptom]
      and suspect_cause(remedies_of[symptom], symptom) or nil
    local names = list.map(symptom.defects or {}, function(defect) return defect.name end)
    local subject = names[1] and table.concat(names, " ") or ("%s %s %s"):format(
      symptom.seed and symptom.kind or symptom.id, symptom.full_id, (causes[symptom] or {}).text)
    return ("%s %s %s %s"):format(part, (symptom.baseline or {}).status, symptom.advice, subject)
  end)
  return list.map(groups, function(group)
    local finding = new_finding(group, part_of(context, group[1]))
    finding.cause = finding.cause or causes[group[1]] or evidence.describe_defects(context, finding)
    finding.no_fix = group[1].experiment and evidence.describe_failure(context, finding)
    return finding
  end)
end

--- Runs the experiments for the open symptoms of some manifests. Returns the findings that have a fix.
local function run_experiments(work, context, open, outcomes, remedies_of)
  local simulated = filter(open, function(symptom) return symptom.seed end)
  local base = candidate.new(context)
  local remedies = Remedies.new(base, filter(open, function(symptom) return not symptom.seed end),
    simulated[1] ~= nil)
  for _, symptom in ipairs(open) do remedies_of[symptom] = remedies end
  local experiments = plan_experiments(work, base, simulated, outcomes)
  local choice = search.choose(work, remedies, experiments)
  for _, experiment in ipairs(experiments) do
    if experiment.answer == "yes" and not experiment.needs[1] then experiment.answer = "maybe" end
  end
  adopt_rare(work, experiments, choice)
  local fixed = list_fixed(work, remedies, choice, experiments)
  -- A symptom that is too rare to test remedies on is the release's if a defect explains it. Lost data stays undecided.
  local left = filter(experiments, function(each)
    each.omitted = each.answer ~= "yes" and filter(remedies.omitted,
      function(remedy) return Remedies.can_help(remedy, each.symptoms[1]) end)[1] or nil
    if each.omitted then return false end
    return each.answer == "no" or each.answer == "maybe" and each.kind ~= "lost"
      and work.events <= work.events_max
  end)
  defects.name(work, left, base, choice)
  -- A mistake without a remedy stays in all runs, and may be the cause of what nothing else explains. Nor is
  -- lost data, or lasting harm from a change of the manifests, blamed on the release without a defect.
  local mistake_count = #open - #simulated
  for _, remedy in ipairs(remedies.required) do mistake_count = mistake_count - #remedy.mistakes end
  for _, experiment in ipairs(experiments) do
    local is_lasting = experiment.kind == "lost" or experiment.operation.name == "upgrade"
      and (experiment.kind == "stuck" or experiment.kind == "unregistered")
    if experiment.is_unexplained
      and (mistake_count > 0 or is_lasting or experiment.symptoms[1].needs_defect) then
      experiment.answer, experiment.is_unexplained, experiment.is_open = "maybe", false, true
    end
    context.unjudged[#context.unjudged + 1] = evidence.describe_unexplained(experiment)
    for _, symptom in ipairs(experiment.symptoms) do
      symptom.advice = not experiment.omitted and symptom.advice
        or experiment.answer ~= "yes" and evidence.describe_workaround(experiment) or nil
    end
  end
  return fixed
end

--- Like run_experiments. Without experiments, or if the check is stopped during them, all symptoms stay undecided.
local function diagnose(work, context, open, outcomes, remedies_of)
  if context.no_fixes and context.fail_on ~= "manifests" then return {} end
  local needs_runs = filter(open, function(symptom) return symptom.seed end)[1] ~= nil
  if needs_runs and context.runner.is_cut_short then return {} end
  local fixed = Runner.try(run_experiments, work, context, open, outcomes, remedies_of)
  for _, symptom in ipairs(fixed and {} or open) do
    symptom.experiment, remedies_of[symptom] = nil, nil
  end
  return fixed or {}
end

--- Returns the findings: those with a fix, in the order in which to apply them, and then the others by part and cost.
--- Sets the `part` of each failing symptom.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@return preflight.Finding[]
function findings.list(context, outcomes)
  local failures, by_name, remedies_of, work = {}, {}, {}, trial.new(context)
  for _, outcome in ipairs(outcomes) do
    by_name[outcome.name] = outcome
    for _, symptom in ipairs(outcome.symptoms) do
      failures[#failures + 1] = symptom.is_failure and symptom or nil
    end
  end
  local function is_old(symptom)
    return context.target and not operations.IS_UPGRADE[symptom.operation]
  end
  local open =
    filter(failures, function(each) return not (ruling.is_excused(each) or each.undo) end)
  local old = filter(open, is_old)
  local new = filter(open, function(symptom) return not is_old(symptom) end)
  local all = new[1] and diagnose(work, context, new, by_name, remedies_of) or {}
  -- With --to only the new manifests are patched, so a fix for the old ones is only advice.
  for _, finding in ipairs(old[1]
    and diagnose(work, candidate.before_upgrade(context), old, by_name, remedies_of) or {}) do
    finding.no_fix = finding.fix and { is_cut_short = false, text = finding.fix.text .. " This \z
      concerns the old manifests, and only the new ones are patched. Check those without --to." }
    all[#all + 1], finding.fix = finding, nil
  end
  local is_listed = {}
  for _, finding in ipairs(all) do
    for _, symptom in ipairs(finding.symptoms) do is_listed[symptom] = true end
  end
  local rest = list_unfixed(context,
    filter(failures, function(each) return not is_listed[each] end), remedies_of)
  list.sort_by(rest, function(finding)
    return ruling.is_excused(finding.symptoms[1]) and 1 or 0, PARTS[finding.part],
      judge.COSTS[finding.kind]
  end)
  return table.move(rest, 1, #rest, #all + 1, all)
end

return findings

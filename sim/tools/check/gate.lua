-- Judges the change from the manifests of --from to the checked ones.
--
-- The old manifests become a baseline in memory, so the rules of baseline.lua decide what is new or clearly worse. The
-- rollout between the two is compared with a rolling restart of the old ones.
local acceptance = require "sim.tools.check.model.acceptance"
local baseline = require "sim.tools.check.baseline"
local cap = require "sim.tools.check.model.cap"
local edits = require "sim.tools.check.model.edits"
local explore = require "sim.tools.check.runs.explore"
local harm = require "reports.check.harm"
local harmless = require "sim.tools.check.model.harmless"
local items = require "sim.tools.check.model.items"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local operations = require "sim.tools.check.runs.operations"
local patch = require "sim.tools.check.model.patch"
local progress = require "sim.tools.check.runs.progress"
local release_change = require "sim.tools.check.runs.release_change"
local releases = require "sim.base.lua.releases"
local report = require "sim.tools.check.report"
local rollout = require "sim.tools.check.runs.rollout"
local ruling = require "sim.tools.check.runs.ruling"
local screen = require "sim.tools.check.runs.screen"
local setting = require "sim.tools.import.manifest.setting"
local stored = require "sim.tools.check.model.stored"
local transition = require "sim.tools.check.runs.transition"
local upgrade = require "sim.tools.check.upgrade"
local verdict = require "sim.tools.check.runs.verdict"

local gate = {}

---@class preflight.Gate
---@field rollout preflight.Context has the old manifests as its `model`, and the new ones as its `target`
---@field old preflight.Context
---@field edits preflight.Edit[] those that matter
---@field other_edits preflight.Edit[]
---@field harmless table<string, integer> how many of the other edits each row of harmless.lua covers
---@field unknown import.Unjudged[]
---@field broken preflight.Symptom[] the references to removed objects
---@field alters_sidecar boolean
---@field touched table<string, true> the workloads whose objects change
---@field is_simulated boolean the operations run: some scenario differs between the old and the new manifests
---@field fails_without_runs? boolean nothing runs, because the verdict is certain
---@field restarted string[] the workloads whose pod template changes
---@field restart_defect? string
---@field defects_gone string[]
---@field defects_added string[]
---@field restart? preflight.Outcome a rolling restart of the old manifests, if the rollout has failures
---@field worse_removed? string the sentence of an old failure that the new version ends, if all it brings are milder

---@class preflight.Context
---@field change? preflight.Gate with --from

---@class preflight.Edit
---@field affects? table<string, true> the keys of list_facts that change if it alone is undone
---@field is_read? boolean undoing it alone changes some fact, even one that the whole change leaves as it is
---@field is_reported? boolean it adds or removes a finding, or adds or alters an item that is not judged
---@field harmless? string see harmless.find
---@field is_unknown? boolean
---@field is_needed? boolean it removes an object that another one still needs

---@class preflight.Outcome
---@field before? preflight.Outcome that of the manifests of --from

---@class preflight.Symptom
---@field undo? preflight.Edit[] the edits that cause it; no remedy is then searched for

local UNDONE_MAX = 100 -- Each edit that is undone costs an import.
local ROLLOUT = "rollout" -- the title of the operation "upgrade", since most changes keep the version
local OUTAGES = list.set_of "no_reader no_writer no_leader"
local UNCHANGED, DECIDED = "the change does not affect it", "the change fails without any run"
--- The defects that an ordinary restart of a pod triggers, the most harmful first.
local RESTART_DEFECTS = {
  { name = "last-flush-not-registered", role = "writer" },
  { name = "registration-not-retried", role = "writer" },
  { name = "last-flush-stays-behind", role = "writer" },
  { name = "query-gate-off", role = "reader", has_gate = false },
  { name = "ready-before-catch-up", role = "reader", has_gate = true },
}

local function find_named(records, name) return select(2, patch.find(records, "name", name)) end

local function list_failures(outcomes)
  local failures = {}
  for _, outcome in ipairs(outcomes) do
    list.extend(failures, list.filter(outcome.symptoms, function(each) return each.is_failure end))
  end
  return failures
end

local function list_open(outcomes)
  return list.filter(list_failures(outcomes), function(each) return not ruling.is_excused(each) end)
end

-- ---- The old manifests as a baseline ------------------------------------------------------------

--- Returns the baseline that a check with these outcomes would store.
---@param old preflight.Context
---@param outcomes preflight.Outcome[]
---@return preflight.Baseline
function gate.as_baseline(old, outcomes)
  local function parsed(member)
    if type(member) ~= "table" then return member end
    local copy, keys = {}, {}
    for key, child in pairs(member) do copy[key], keys[#keys + 1] = parsed(child), key end
    return type(keys[1]) == "string" and setmetatable(copy, keys) or copy
  end
  local known = assert(stored.read(parsed(report.json { verdict = "pass", arguments = "",
    context = old, outcomes = outcomes,
    findings =
      list.map(list_failures(outcomes), function(each) return { symptoms = { each } } end) })))
  for _, item in ipairs(verdict.list_unjudged(old)) do
    known.unjudged[item.name].content = item.content
  end
  return known
end

-- ---- What has changed ---------------------------------------------------------------------------

local function rollout_context(context, old_model)
  local between = list.copy(context, { model = old_model, target = context.model })
  between.list_lost_safeguards = nil
  return between
end

--- Returns the operations of the rollout. The mistakes of the new manifests alone are left to the operation "start".
local function plan_rollout(between)
  local obstacles, draft, why = transition.list_obstacles(between), rollout.draft_upgrade(between)
  if not (draft or obstacles[1]) then
    obstacles[1] = { id = "upgrade/cannot_start", operation = "upgrade", kind = "cannot_start",
      is_failure = true, failed_seeds = {}, sentence = ("In the rollout, %s."):format(why) }
  end
  if obstacles[1] then
    return { { name = "upgrade", title = ROLLOUT, symptoms = obstacles, limits = {},
      file_limits = {}, variants = 1 } }
  end
  return list.filter(assert(operations.plan(between)), function(operation)
    if operation.name == "upgrade" then
      operation.title, operation.symptoms = ROLLOUT, operation.draft.symptoms
    end
    return operation.is_upgrade
  end)
end

--- Returns the context and the plan of one operation for a change that leads to other manifests.
---@param context preflight.Context
---@param model preflight.Model
---@param name string
---@return preflight.Context, preflight.Operation?
function gate.plan_operation(context, model, name)
  local other = list.copy(context, { model = model })
  if not operations.IS_UPGRADE[name] then
    return other, find_named(assert(operations.plan(list.copy(other, { only = { name } }))), name)
  end
  local between = rollout_context(other, context.change.old.model)
  return between, find_named(plan_rollout(between), name)
end

--- Returns all on which the verdict depends: scenarios by operation, symptoms by id, and items by name.
local function list_facts(context, old_model, model)
  if not model then return {} end
  context = list.copy(context, { model = model })
  context.only = nil
  local between, facts = rollout_context(context, old_model), { release = model.release_title }
  between.only = { "upgrade" }
  local planned = list.extend(assert(operations.plan(context)), plan_rollout(between))
  for _, operation in ipairs(planned) do
    facts[operation.name] = not operation.is_upgrade and operation.text or nil
    for _, symptom in ipairs(operation.symptoms) do facts[symptom.id] = true end
  end
  for _, item in ipairs(list.extend(transition.list_unjudged(between), model.unjudged)) do
    facts[item.name] = { item.content or 0, item.losses, item.subject }
  end
  return facts
end

local function list_differences(left, right)
  local keys = {}
  for key in pairs(list.copy(left, right)) do
    keys[key] = not patch.are_equal(left[key], right[key]) or nil
  end
  return keys
end

--- Sets `before` and `after` of an edit to the values of the known settings that it changes, as the pods get them.
local function show_settings(edit, old, new, undone)
  if edit.after or edit.kind == "Secret" then return end
  for _, workload in ipairs(new.workloads) do
    local was = (find_named(old.workloads, workload.name) or workload).shown_settings
    local without = (find_named(undone.workloads, workload.name) or workload).shown_settings
    local now, before, after = workload.shown_settings, {}, {}
    for name in pairs(list_differences(now, without)) do
      local is_own = edit.path:find(name, 1, true)
      local label = is_own and "" or name .. "="
      local is_derived = not is_own and now[name] == "(hidden)" and edit.path:find("%.env%[")
      if was[name] ~= now[name] and not is_derived then
        before[#before + 1] = label .. (was[name] or "(unset)")
        after[#after + 1] = label .. (now[name] or "(unset)")
      end
    end
    if after[1] then
      edit.before, edit.after = table.concat(before, " "), table.concat(after, " ")
    end
  end
end

--- Finds out what each edit affects, by undoing it. Those that are not known to be harmless come first.
local function trace_edits(context, old_model, all, changed)
  local traced = list.filter(all, function(edit)
    edit.harmless = harmless.find(edit, old_model, context.model)
    return next(changed) or not edit.harmless
  end)
  if not traced[1] then return end
  list.sort_by(traced,
    function(edit) return edit.harmless and 1 or 0, edit.use and 0 or 1, edit.harmless or "" end)
  local facts = list_facts(context, old_model, native.import(context.model.objects, true))
  for _, edit in ipairs((list.head(traced, UNDONE_MAX))) do
    local model = native.import(edits.undo(context.model, { edit }), true)
    local undone = list_facts(context, old_model, model)
    if model then show_settings(edit, old_model, context.model, model) end
    edit.affects = list_differences(facts, undone)
    edit.is_read = next(edit.affects) ~= nil
    for key in pairs(edit.affects) do
      local is_listed = type(facts[key]) == "table" or facts[key] == true or undone[key] == true
      edit.affects[key] = changed[key]
      edit.is_reported = edit.is_reported or changed[key] and is_listed
    end
  end
end

--- Returns the names of the defects that the releases of one model have, and those of the other lack.
local function list_own_defects(model, other)
  local names, is_seen = {}, {}
  for _, source in ipairs { other, model } do
    for _, workload in ipairs(source.workloads) do
      for _, defect in ipairs(releases.defects(workload.exact_release)) do
        names[#names + 1] = source == model and not is_seen[defect.name] and defect.name or nil
        is_seen[defect.name] = true
      end
    end
  end
  return names
end

--- Returns the name of the defect that does the most harm when the pods of these workloads are replaced.
local function find_restart_defect(workloads)
  for _, row in ipairs(RESTART_DEFECTS) do
    for _, workload in ipairs(workloads) do
      local has_gate = setting.of(workload, "ARC_CLUSTER_QUERY_GATE_ON_CATCHUP").flag == true
      if patch.find(workload.pods, "role", row.role) and not workload.is_standalone
        and (row.has_gate == nil or row.has_gate == has_gate)
        and find_named(releases.defects(workload.exact_release), row.name) then
        return row.name
      end
    end
  end
end

--- Returns the preflight.Gate. Completes `context.review` and `context.accepted`.
local function describe_change(context, old)
  local before, after = old.model, context.model
  local all, between = edits.between(before, after), rollout_context(context, before)
  local changed =
    list_differences(list_facts(old, before, before), list_facts(context, before, after))
  changed = (all[1] or changed.release) and changed or {}
  trace_edits(context, before, all, changed)
  local broken = transition.list_broken_references(before, after, all)
  items.excuse_sidecars(context.known, after, all)
  local unknown = transition.list_unknown(between, all)
  acceptance.review_edits(context.review, all, changed, operations.NAMES)
  acceptance.resolve(context)
  local chosen, others, counts, touched = {}, {}, {}, {}
  for _, edit in ipairs(all) do
    local row = edit.harmless or "checked"
    if next(edit.affects or {}) then
      chosen[#chosen + 1] = edit
    else
      others[#others + 1], counts[row] = edit, (counts[row] or 0) + 1
    end
    touched[edit.name] = touched[edit.name]
      or edit.kind == (find_named(after.workloads, edit.name) or {}).kind or nil
  end
  local restarted = list.filter(before.workloads, function(was)
    local new = find_named(after.workloads, was.name)
    return new and not patch.are_equal(before.objects[was.object].value.spec.template,
      after.objects[new.object].value.spec.template)
  end)
  return { rollout = between, old = old, edits = chosen, other_edits = others,
    harmless = counts, unknown = unknown, touched = touched, broken = broken,
    alters_sidecar = patch.find(all, "harmless", "sidecar") ~= nil,
    is_simulated = list.filter(operations.NAMES, function(name) return changed[name] end)[1] ~= nil,
    restarted = list.map(restarted, function(workload) return workload.name end),
    restart_defect = find_restart_defect(restarted),
    defects_gone = list_own_defects(before, after),
    defects_added = list_own_defects(after, before) }
end

-- ---- The runs -----------------------------------------------------------------------------------

--- Runs the operations, unless there is a reason why they are `skipped`.
local function run(context, plan, skipped, title)
  if not skipped then return explore.run(context, plan, title) end
  return list.map(plan, function(operation)
    return judge.judge(context, list.copy(operation, { skipped = skipped }), {})
  end)
end

--- Returns the old manifests with the zones of their Nodes, so that zone-loss has something to be compared with.
local function with_zones(old)
  local placement = old.model.placement
  local zones = placement.zones or list.map(
    list.group(placement.nodes, function(node) return node.zone end),
    function(nodes) return { name = nodes[1].zone } end)
  placement = list.copy(placement, { zones = zones })
  return list.copy(old, { model = list.copy(old.model, { placement = placement }) })
end

--- Returns the outcomes of the old manifests, and sets `before` in the new ones. No scenario runs twice.
local function run_old(old, outcomes, skipped)
  local reused = {}
  local found = list.extend(run(old, list.filter(assert(operations.plan(old)), function(operation)
    local new = find_named(outcomes, operation.name)
    local is_same = new and new.operation.text == operation.text
      and not (operation.symptoms[1] or new.operation.symptoms[1])
    reused[#reused + 1] = is_same and new or nil
    return not is_same
  end), skipped, "old manifests"), reused)
  for _, outcome in ipairs(outcomes) do outcome.before = find_named(found, outcome.name) end
  return found
end

--- Returns true if a symptom is of the same kind as a usual one, and at most twice as large.
---@param symptom {kind: string, seconds: number?, bytes: integer?, wrong_bytes: integer?}
---@param usual {kind: string, seconds: number?, bytes: integer?, wrong_bytes: integer?}
---@return boolean
function gate.is_like(symptom, usual)
  local function bytes_of(each) return each.bytes or each.wrong_bytes or 0 end
  return usual.kind == symptom.kind
    and not ruling.has_grown("clear", symptom.seconds or 0, usual.seconds or 0)
    and not ruling.has_grown("clear", bytes_of(symptom), bytes_of(usual))
end

--- Returns true if `model` has pods that `other` lacks.
local function has_more_pods(model, other)
  return list.filter(model.workloads, function(workload)
    local peer = find_named(other.workloads, workload.name)
    return workload.replicas > (peer and peer.replicas or 0)
  end)[1] ~= nil
end

local function changes_pod_counts(between)
  return has_more_pods(between.target, between.model)
    or has_more_pods(between.model, between.target)
end

--- Returns the outcome of one operation on the old manifests, at the true load.
local function run_usual(old, name)
  local only = list.copy(cap.lift(old), { only = { name } })
  return find_named(explore.run(only, assert(operations.plan(only)), "old manifests"), name)
end

--- Runs the first seeds of the rollout. Returns its outcome if they show no reason to run the others, and then accepts
--- its failures. No other operation mixes two releases, so a change of release is not screened.
local function screen_rollout(between, old, operation)
  if between.is_exact or not (operation.text and between.seeds[screen.SEED_COUNT + 1])
    or release_change.classify(between) ~= "none" then
    return nil
  end
  local few = { seeds = list.head(between.seeds, screen.SEED_COUNT), is_screen = true }
  local outcome = explore.run(list.copy(between, few), { operation }, "rollout")[1]
  local open = list.filter(list_failures { outcome }, function(symptom) return symptom.seed end)
  if open[1] and (changes_pod_counts(between)
    or not screen.passes(open, outcome, run_usual(list.copy(old, few), "rolling-restart"))) then
    return nil
  end
  if outcome.verdict == "undecided" or between.runner.is_cut_short then return nil end
  for _, symptom in ipairs(open) do symptom.is_like_restart = true end
  progress.report(between, outcome)
  return outcome
end

--- Accepts the failures of the rollout that are at most twice as large as those of the old manifests in a restart or,
--- if pods are added, in scaling. Compares the others with a restart, unless the release changes. The size of "visible"
--- omits rows that never arrive, so it is accepted only after a comparison. Returns the outcome of the restart.
local function accept_rollout(between, old, rolled)
  local open = list.filter(list_open(rolled), function(symptom) return symptom.seed end)
  if not open[1] then return end
  local names =
    { "rolling-restart", between.target.pod_count > old.model.pod_count and "scale" or nil }
  local usual = list.map(names, function(name) return run_usual(old, name) end)
  local keeps_release = release_change.classify(between) == "none"
  baseline.compare_with(between, usual[1], rolled[1], list.filter(open, function(symptom)
    symptom.is_like_restart = list.filter(list_failures(usual),
      function(other) return gate.is_like(symptom, other) end)[1] ~= nil
    symptom.is_unconfirmed = between.runner.is_cut_short
    if not symptom.is_like_restart then return keeps_release end
    return symptom.kind == "visible" and symptom.operation == rolled[1].name
  end))
  if changes_pod_counts(between) then
    for _, symptom in ipairs(list.filter(open, ruling.is_excused)) do
      symptom.is_like_restart, symptom.needs_defect, symptom.baseline = false, true, nil
    end
  end
  return usual[1]
end

--- Fails the tolerated outages that the change makes much longer: the old manifests show that they are avoidable.
local function fail_longer_outages(context, outcome)
  local before = outcome.before
  if not (before and before.seeds[1]) or before.verdict == "error" then return end
  for _, symptom in ipairs(outcome.symptoms) do
    local is_tolerated = OUTAGES[symptom.kind]
      and not (symptom.is_failure or symptom.is_unconfirmed or context.limits[symptom.kind])
      and not (symptom.kind == "no_leader" and before.operation.is_standalone)
    local old_s = before[symptom.kind .. "_s"]
    if is_tolerated and ruling.has_grown("tolerated_outage", symptom.mean.seconds, old_s) then
      symptom.is_failure, symptom.is_regression, outcome.verdict = true, true, "fail"
      if #symptom.failed_seeds > #outcome.failed_seeds then
        outcome.failed_seeds = symptom.failed_seeds
      end
    end
  end
end

local function compare_manifests(context, old, plan, skipped)
  local between = context.change.rollout
  local steps = plan_rollout(between)
  list.extend(steps[1].symptoms, context.change.broken)
  local rolled = { not skipped and screen_rollout(between, old, steps[1]) or nil }
  list.extend(rolled, run(between, { table.unpack(steps, #rolled + 1) }, skipped))
  local outcomes = run(context, plan, skipped)
  local old_outcomes =
    run_old(context.model.placement.zones and with_zones(old) or old, outcomes, skipped)
  local known = gate.as_baseline(old, old_outcomes)
  baseline.follow_renames(known, context.model)
  baseline.accept(context, known, outcomes)
  if release_change.classify(between) == "none" then
    for _, outcome in ipairs(outcomes) do fail_longer_outages(context, outcome) end
  end
  context.change.restart = accept_rollout(between, old, rolled)
  return list.extend(rolled, outcomes)
end

--- Runs the rollout, and the operations on both sets of manifests. Sets `context.change`.
---@param context preflight.Context
---@param old preflight.Context
---@param plan preflight.Operation[] that of `context`
---@return preflight.Outcome[]
function gate.run(context, old, plan)
  local change = describe_change(context, old)
  local between = change.rollout
  context.change = change
  list.extend(context.unjudged, transition.list_unjudged(between, change.edits))
  list.extend(context.unjudged, change.unknown)
  items.forget_rollout_items(context.known, change)
  local outcomes =
    compare_manifests(context, old, plan, change.is_simulated and DECIDED or UNCHANGED)
  change.fails_without_runs = verdict.has_certain_finding(context, outcomes)
  change.is_simulated = change.is_simulated and not change.fails_without_runs
  if not change.is_simulated then return outcomes end
  context.reduction = cap.describe(context, list.extend(plan_rollout(between), plan))
  list.extend(context.unjudged, cap.list_unjudged(context, context.reduction, old.model))
  progress.begin(context, outcomes)
  return compare_manifests(context, old, plan)
end

-- ---- The findings -------------------------------------------------------------------------------

--- Returns the only edit that can cause a symptom, in each object that has it. Returns none if there are several.
local function find_causes(change, symptom)
  local candidates = list.group(list.filter(change.edits, function(edit)
    if symptom.seed and operations.IS_UPGRADE[symptom.operation] then return true end
    return (edit.affects or {})[symptom.seed and symptom.operation or symptom.id]
  end), function(edit) return edit.kind .. " " .. edit.path end)
  return #candidates == 1 and candidates[1] or {}
end

--- Returns the sentence of the worst old failure that is gone, if it is worse than each of the open failures.
local function find_worse_removed(outcomes, open)
  local all = list.copy(open)
  for _, outcome in ipairs(outcomes) do
    local is_resolved = list.set_of(table.concat(outcome.resolved or {}, " "))
    list.extend(all, list.filter(list_failures { outcome.before }, function(old)
      local remains = list.filter(outcome.symptoms, function(new) return gate.is_like(old, new) end)
      return is_resolved[old.id] and old.seed and not remains[1]
    end))
  end
  local worst = harm.worst(all)
  local rivals = list.filter(open, function(each) return each == worst or not each.seed end)
  return open[1] and not rivals[1] and assert(worst).sentence
end

--- Marks the failures that the change brings: the old manifests do clearly better, or lack the defect that causes them.
local function blame_change(context, outcomes)
  local change = context.change
  -- --fail-on would excuse these failures of the rollout, and accept_rollout has not compared them.
  baseline.compare_with(change.rollout, change.restart, outcomes[1],
    list.filter(context.fail_on == "manifests" and outcomes[1].symptoms or {}, function(each)
      return each.part == "release" and not (ruling.is_excused(each) or each.baseline)
    end))
  local has_new_release = release_change.classify(change.rollout) ~= "none"
  local is_added = list.set_of(table.concat(change.defects_added, " "))
  local open = list_open(outcomes)
  for _, symptom in ipairs(open) do
    local is_worse = symptom.baseline and (has_new_release or symptom.baseline.seeds)
    local added = list.filter(symptom.defects or {}, function(each) return is_added[each.name] end)
    symptom.is_from_change = (is_worse or added[1]) and true or nil
  end
  change.worse_removed = has_new_release and find_worse_removed(outcomes, open) or nil
end

--- Returns the findings. The advice for a mistake of the change is to undo it. Any other fix is only advice too,
--- because its patches would be for a cluster that already runs the new manifests.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@return preflight.Finding[]
function gate.list_findings(context, outcomes)
  local change, findings = assert(context.change), {}
  for _, symptom in ipairs(list_open(outcomes)) do
    if not symptom.seed or symptom.is_regression then
      symptom.undo = find_causes(change, symptom)
    end
  end
  for _, own in ipairs { change.rollout, context } do
    list.extend(findings, upgrade.list_findings(own, list.filter(outcomes, function(outcome)
      return (operations.IS_UPGRADE[outcome.name] or false) == (own ~= context)
    end)))
  end
  for _, finding in ipairs(findings) do
    local first, fix = finding.symptoms[1], finding.fix
    if fix then first.advice, finding.fix = fix.text .. " " .. fix.evidence, nil end
    if finding.part == "manifests" and not (ruling.is_excused(first) or first.needs_defect) then
      first.undo = find_causes(change, first)
    end
  end
  blame_change(context, outcomes)
  return list.sort_by(findings, function(finding)
    return ruling.is_excused(finding.symptoms[1]) and 1 or 0, finding.part == "release" and 1 or 0
  end)
end

return gate

-- Drafts the operations that accompany `upgrade` if --to changes the release: a fault and a pause while old and new
-- pods run together, and the roll-backs.
--
-- A partition holds some pods of one StatefulSet on the old release. Without it, Kubernetes stops the next pod as soon
-- as a new one is ready, and any fault would cost the Raft majority, whatever the releases are.
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"
local releases = require "sim.base.lua.releases"
local rollout = require "sim.tools.check.runs.rollout"
local setting = require "sim.tools.import.manifest.setting"
local steps = require "sim.tools.import.manifest.steps"
local transition = require "sim.tools.check.runs.transition"

local release_change = {}

local NOT_ONE_WAY = "the upgrade is not one-way"

---@class preflight.Hold
---@field name string that of the StatefulSet
---@field replicas integer the pods that it has before and after the change

--- Returns true if the cluster turns staged compaction on, after which it refuses releases that lack it.
local function stages_compaction(model)
  return not list.filter(model.workloads, function(workload)
    return workload.replicas > 0 and not (releases.by_name[workload.release].stages_compaction
      and setting.of(workload, "ARC_CLUSTER_ENABLED").flag)
  end)[1]
end

--- Returns the workloads whose pods get another release, in the form of a preflight.Hold, writers first.
local function list_changed(context)
  return list.sort_by(list.map(context.model.workloads, function(old)
    local _, new = patch.find(context.target.workloads, "name", old.name)
    local replicas = new and math.min(old.replicas, new.replicas) or 0
    return new and replicas > 0 and old.exact_release ~= new.exact_release
      and { name = old.name, replicas = replicas, kind = old.kind, role = old.role }
  end), function(changed) return changed.role == "writer" and 0 or 1, -changed.replicas end)
end

--- Returns "one_way" if the new release will lock the old one out, and "locked_out" if the old one has done so to the
--- new one. Otherwise the result is "reversible", or "none" if the release stays.
---@param context preflight.Context
---@return "none"|"reversible"|"one_way"|"locked_out"
function release_change.classify(context)
  local before, after = stages_compaction(context.model), stages_compaction(assert(context.target))
  if before ~= after then return after and "one_way" or "locked_out" end
  return list_changed(context)[1] and "reversible" or "none"
end

--- Returns the StatefulSet that can keep old pods running while new ones run too.
---@param context preflight.Context
---@return preflight.Hold?
function release_change.find_hold(context)
  local changed = list_changed(context)
  return list.filter(changed,
    function(each) return each.kind == "StatefulSet" and (each.replicas > 1 or changed[2]) end)[1]
end

local function append(draft, ...)
  draft.steps = table.concat({ draft.steps, ... }, "\n")
  return draft
end

--- Returns the draft of the operation `upgrade`, or nil and why it cannot be simulated.
---@param context preflight.Context
---@return preflight.Draft?, string?
function release_change.draft_upgrade(context)
  local draft, why = rollout.draft_upgrade(context)
  local watch = ({ one_way = "op:watch_staging()\n",
    locked_out = "op:watch_old_pods(true)\n" })[release_change.classify(context)]
  if draft and watch then draft.steps = watch .. draft.steps end
  if not draft then return nil, why end
  for _, symptom in ipairs(transition.list_mismatches(context)) do
    table.insert(draft.symptoms, symptom)
  end
  return draft
end

--- Returns a draft that ends when the rollout has come to rest, or nil and why the operation does not apply. If
--- `count_held` is given, it returns the number of pods that keep the old release.
local function draft_rollout(context, count_held)
  local change, hold = release_change.classify(context), release_change.find_hold(context)
  if change == "none" then return nil, "--to does not change the release" end
  -- An existing gate for two older releases keeps its verdict.
  if not (context.only or stages_compaction(context.target)) then
    return nil, "it runs only if --only names it"
  end
  if change == "locked_out" then return nil, "the pods of --to cannot join the cluster" end
  if count_held and not hold then
    return nil, "no StatefulSet can keep an old pod while new pods run"
  end
  local held = count_held and hold and { name = hold.name, count = count_held(hold.replicas) }
  local draft = assert(rollout.draft_upgrade(context, held))
  if (draft.symptoms[1] or {}).kind == "refused" then
    return nil, "Kubernetes refuses the change"
  end
  draft.symptoms = {} -- The operation "upgrade" reports them.
  draft.steps = (change == "one_way" and "op:watch_staging()\nop:watch_old_pods()\n" or "")
    .. draft.steps .. '\nop:soak("soaked_at")'
  return draft, nil, held
end

local function one() return 1 end

--- Of three writers, the oldest two keep the old release. The first of them leads, so one old and one new voter are
--- left to elect a leader.
---@param context preflight.Context
---@return preflight.Draft?, string?
function release_change.draft_fault(context)
  local draft, why, held = draft_rollout(context, function(count) return (count + 1) // 2 end)
  if not (draft and held) then return nil, why end
  -- The operation upgrade-pause covers the graceful stop of the only old pod.
  local faults = { "power-off", "crash", held.count > 1 and "drain" or nil }
  draft.variants, draft.step_count = #faults, 2
  return append(draft, ("op:disrupt_leader(op:choose%s, 60)"):format(steps.list(faults)),
    ("op:release_partition(%s)"):format(steps.set(held)))
end

---@param context preflight.Context
---@return preflight.Draft?, string?
function release_change.draft_pause(context)
  local draft, why, held = draft_rollout(context, one)
  if not (draft and held) then return nil, why end
  if release_change.classify(context) ~= "one_way" then return nil, NOT_ONE_WAY end
  draft.is_trial = true
  return append(draft, ("op:test_pause(%s)"):format(steps.set(held)))
end

---@param context preflight.Context
---@return preflight.Draft?, string?
function release_change.draft_rollback_midway(context)
  local draft, why = draft_rollout(context, one)
  return draft and append(draft, draft.rollback), why
end

---@param context preflight.Context
---@return preflight.Draft?, string?
function release_change.draft_rollback(context)
  local draft, why = draft_rollout(context)
  if not draft then return nil, why end
  draft.may_lock_out = release_change.classify(context) == "one_way"
  return append(draft, draft.rollback)
end

--- Staged compaction can stay off after the rollout, until the pods restart once more.
---@param context preflight.Context
---@return preflight.Draft?, string?
function release_change.draft_rollback_late(context)
  local draft, why = draft_rollout(context)
  if not draft then return nil, why end
  if release_change.classify(context) ~= "one_way" then return nil, NOT_ONE_WAY end
  draft.is_trial = true
  return append(draft, "if not op.is_staged then op:restart_pods() end", draft.rollback,
    'op:soak("still_open_at")')
end

return release_change

-- Draws the conclusions from the operations of --to: how long the upgrade takes, whether and until when it can be
-- rolled back, and which of their symptoms need a diagnosis of their own.
local findings = require "sim.tools.check.diagnosis.findings"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local patch = require "sim.tools.check.model.patch"
local release_change = require "sim.tools.check.runs.release_change"
local releases = require "sim.base.lua.releases"
local ruling = require "sim.tools.check.runs.ruling"
local scenario = require "sim.tools.check.runs.scenario"
local setting = require "sim.tools.import.manifest.setting"

local upgrade = {}

local function find_outcome(outcomes, name) return select(2, patch.find(outcomes, "name", name)) end

-- ---- Findings -----------------------------------------------------------------------------------

--- Returns the failure of the operation `upgrade` that one of `upgrade-fault` merely repeats, since that
--- contains the whole upgrade. Lost data always gets its own diagnosis. So does a roll-back, in which the other release
--- may cause the same symptom.
local function find_original(context, plain, symptom)
  local function size_of(each) return each.seconds or each.files or 0 end
  local slack = symptom.seconds and symptom.limit_s or context.model.counts.writers
  return list.filter(symptom.kind ~= "lost" and plain.symptoms or {}, function(other)
    return other.is_failure and other.seed and other.kind == symptom.kind
      and ruling.is_excused(other) == ruling.is_excused(symptom)
      and not ruling.has_grown("clear", size_of(symptom), size_of(other), slack)
  end)[1]
end

--- Returns the finding of the pods that one operation has locked out.
local function describe_lockout(context, symptoms)
  local symptom = symptoms[1]
  local _, workload = patch.find(context.target.workloads, "name", symptom.workload)
  local is_downgrade = release_change.classify(context) == "locked_out"
  local object = is_downgrade and workload and context.target.objects[workload.object]
  local new, old = context.target.release_title, context.model.release_title
  if is_downgrade then new, old = old, new end
  for _, each in ipairs(symptoms) do each.part = is_downgrade and "manifests" or "undecided" end
  symptom.advice = ("Keep %s, or restore a backup from before the upgrade into a new cluster. \z
    GET /api/v1/cluster shows compaction_commit.enabled once the way back is closed."):format(new)
  return { id = symptom.id, kind = symptom.kind, symptoms = symptoms, part = symptom.part,
    sentence = symptom.sentence, cause = {
      text = ("Once all members run %s, the cluster turns staged compaction on for good, and \z
        refuses pods of %s at join. Such a pod also skips the new commands in its Raft log, so \z
        its list of files diverges, which is not simulated."):format(new, old),
      file = object and object.file or nil, line = workload and object and native.line_of(object,
        ("spec.template.spec.containers.%d.image"):format(workload.container_index)) or nil } }
end

--- Returns the findings of a check. No experiment runs for a pod that is locked out, since no remedy could help it, or
--- for a symptom that repeats one of the operation `upgrade`, whose finding it joins.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@return preflight.Finding[]
function upgrade.list_findings(context, outcomes)
  local plain, lockouts, repeated = find_outcome(outcomes, "upgrade"), {}, {}
  local all = findings.list(context, list.map(outcomes, function(outcome)
    local open = list.filter(outcome.symptoms, function(symptom)
      local original = outcome.name == "upgrade-fault" and symptom.is_failure
        and find_original(context, plain, symptom)
      if symptom.kind == "locked_out" then
        lockouts[#lockouts + 1] = symptom
      elseif original then
        repeated[#repeated + 1] = { symptom = symptom, id = original.id }
      end
      return symptom.kind ~= "locked_out" and not original
    end)
    return setmetatable({ symptoms = open }, { __index = outcome })
  end))
  for _, each in ipairs(repeated) do
    local finding = list.filter(all,
      function(finding) return patch.find(finding.symptoms, "id", each.id) end)[1]
    each.symptom.part = finding.part
    table.insert(finding.symptoms, each.symptom)
  end
  lockouts = list.map(list.group(lockouts, function(symptom) return symptom.operation end),
    function(symptoms) return describe_lockout(context, symptoms) end)
  return table.move(all, 1, #all, #lockouts + 1, lockouts)
end

-- ---- The summary --------------------------------------------------------------------------------

--- Returns the milestones of the runs that have this one, the earliest first.
local function runs_with(outcome, key)
  return list.sort_by(list.filter(outcome.milestones, function(run) return run[key] end),
    function(run) return run[key] end)
end

--- Returns the codes of what Arc's release notes say about a one-way upgrade, as far as the runs do not show it.
local function list_cautions(context)
  local has_log, asks_pre_votes = {}, false
  for _, workload in ipairs(context.target.workloads) do
    local variable = "ARC_CLUSTER_RAFT_PRE_VOTE"
    asks_pre_votes = asks_pre_votes or workload.role == "writer"
      and releases.by_name[workload.release].uses_pre_vote
      and setting.of(workload, variable).flag ~= false
  end
  for _, workload in ipairs(context.model.workloads) do
    local key = workload.role == "writer" and "writer" or "other"
    has_log[key] = has_log[key] or setting.of(workload, "ARC_WAL_ENABLED").flag
  end
  local codes = { has_log.writer and "failed_flush" or nil }
  codes[#codes + 1] = has_log.other and "wal_stream" or nil
  codes[#codes + 1] = asks_pre_votes and context.model.counts.writers > 1 and "pre_vote" or nil
  codes[#codes + 1] = "release_notes"
  return codes
end

--- Returns the workloads whose release has staged compaction, and those whose release lacks it.
local function split_by_staging(model)
  local function stages(workload) return releases.by_name[workload.release].stages_compaction end
  return list.filter(model.workloads, stages),
    list.filter(model.workloads, function(workload) return not stages(workload) end)
end

--- Returns the member `upgrade` of `check --json`, or nil without --to. It rests on the runs at full size.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@return table?
function upgrade.summarize(context, outcomes)
  local plain, pause = find_outcome(outcomes, "upgrade"), find_outcome(outcomes, "upgrade-pause")
  if not plain then return nil end
  local change, rolled_out = release_change.classify(context), runs_with(plain, "rolled_out_s")
  local staged, late = runs_with(plain, "staging_s"), find_outcome(outcomes, "rollback-late")
  local restarts = list.filter(late and runs_with(late, "staging_s") or {},
    function(run) return run.staging_s > (run.soaked_s or math.huge) end)
  local _, old = split_by_staging(context.model)
  local upgraded, remaining = split_by_staging(context.target)
  local load = context.load
  return {
    old_release_title = change == "one_way" and (old[1] or context.model).release_title or nil,
    is_partial = upgraded[1] ~= nil and remaining[1] ~= nil and change ~= "locked_out",
    hashing_s = scenario.starts_hashing(context) and load.data_bytes / load.store_bytes_per_s
      or nil,
    held_back = list.map(context.target.workloads, function(workload)
      return (workload.is_on_delete or workload.partition > 0) and workload.name
    end),
    release_change = change, rolled_out_runs = #rolled_out,
    rollout_s = rolled_out[1] and rolled_out[#rolled_out].rolled_out_s,
    whole_s = not patch.find(plain.symptoms, "kind", "stuck") and plain.takes_s or nil,
    last_stop = runs_with(plain, "last_stop_s")[1], switch = staged[1], switch_runs = #staged,
    late_switch = restarts[1], late_switch_runs = #restarts,
    pause = pause and pause.seeds[1] and { workload = release_change.find_hold(context).name,
      paused_runs = #runs_with(pause, "paused_s") },
    cautions = change == "one_way" and list_cautions(context) or {},
  }
end

return upgrade

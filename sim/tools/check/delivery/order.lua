-- Simulates the rollout from the user's manifests to the fixed ones, and looks for an order that does no harm.
--
-- Pods stop under their old probes, volumes and grace periods, so a fix can cause the very failure that it removes. A
-- failure that the fixed manifests have in every rolling restart too does not count, unless it loses data.
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local operations = require "sim.tools.check.runs.operations"
local patch = require "sim.tools.check.model.patch"
local rollout = require "sim.tools.check.runs.rollout"
local ruling = require "sim.tools.check.runs.ruling"
local scenario = require "sim.tools.check.runs.scenario"
local steps = require "sim.tools.import.manifest.steps"

local order = {}

---@class preflight.Order
---@field verdict "safe"|"needs_order"|"unsafe"|"unknown"
---@field restarted preflight.Workload[] of the fixed model, writers last
---@field held preflight.Workload[] the StatefulSets among them whose pods the user is to replace one at a time
---@field pauses_writes? boolean
---@field harm? preflight.Symptom the gravest failure of a normal rollout that is special to these manifests
---@field remaining? preflight.Symptom likewise for the most careful order, if that is unsafe too
---@field usual? preflight.Symptom a failure that any restart has
---@field reason? string why the rollout could not be simulated
---@field scenario? string that of the normal rollout
---@field file_count? integer
---@field seed_count? integer

local SEED_COUNT, FILES_MIN = 3, 64
local REFILL_S = 180 -- Copying for this long outlasts the limits and the restart of a pod.
local IMMUTABLE_FIELDS =
  { "serviceName", "selector", "podManagementPolicy", "volumeClaimTemplates" }

local PAUSE_WRITES = "op.clients:stop()\nc:sleep(60)\n"
local REPLACE_PODS = [[
for _, name in ipairs(%s) do
  for ordinal = 0, sets[name]:status().replicas - 1 do
    local old = sets[name]:pod(ordinal)
    if old then assert(old:delete_pod()) end
    local deadline = c:now() + c.params.patience + %d
    local function is_replaced()
      local node = sets[name]:pod(ordinal)
      return node and sets[name]:status().updatedReplicas > ordinal and node:pod().ready
        and node:holds_all() and not node:query().gated
    end
    repeat c:sleep(5) until is_replaced() or c:now() > deadline
    c:wait(is_replaced, 0, "a new pod of " .. name .. " does not get all files")
  end
end]]

local function old_workload(context, workload)
  return select(2, patch.find(context.model.workloads, "name", workload.name))
end

local function spec_of(model, workload) return model.objects[workload.object].value.spec end

--- Returns true if the new pods of a workload start without the files of the old ones.
local function starts_empty(old, new)
  return not (old.volume.kind:find("Claim") or old.volume.kind == "hostPath")
    or old.volume.kind ~= new.volume.kind or old.volume.name ~= new.volume.name
    or old.volume.directory ~= new.volume.directory
end

--- Returns the fixed model without the changes that the operation "upgrade" refuses. The user recreates the controller
--- for an immutable field, and `plan_rollout` covers a new volume.
local function as_target(context, fixed, is_held)
  local target = list.copy(fixed, { objects = list.copy(fixed.objects), workloads = {} })
  for index, workload in ipairs(fixed.workloads) do
    local old, spec = old_workload(context, workload), list.copy(spec_of(fixed, workload))
    for _, key in ipairs(old and IMMUTABLE_FIELDS or {}) do
      spec[key] = spec_of(context.model, old)[key]
    end
    target.objects[workload.object] =
      list.copy(fixed.objects[workload.object], { value = { spec = spec } })
    target.workloads[index] = list.copy(workload, is_held[workload.name]
      and { is_on_delete = false, partition = 0 } or {})
    target.workloads[index].volume = (old or workload).volume
  end
  return target
end

--- Returns the context and the operation of a rollout in which the user replaces the pods of `held`, or nil and why it
--- cannot be simulated.
local function plan_rollout(context, fixed, held, pauses_writes)
  local is_held, names = {}, list.map(held, function(workload) return workload.name end)
  for _, name in ipairs(names) do is_held[name] = true end
  context = list.copy(context,
    { target = as_target(context, fixed, is_held), only = { "upgrade" } })
  local plan = operations.plan(context)
  if not plan then return nil, select(2, rollout.draft_upgrade(context)) end
  local operation = plan[#plan]
  local draft = assert(operation.draft)
  for _, workload in ipairs(fixed.workloads) do
    local old = old_workload(context, workload)
    local fields = old and draft.fields[old]
    -- Each pod is replaced once, so a new volume behaves like an emptyDir.
    if old and old.volume.kind ~= "hostPath" and starts_empty(old, workload) then
      fields.emptyDir, fields.volumeClaimTemplates, fields.persistentVolumeClaim = "{}", nil, nil
      fields.persistentVolumeClaimRetentionPolicy = nil
    end
    if is_held[workload.name] then fields.updateStrategy = '{ type = "OnDelete" }' end
  end
  if names[1] then
    local load = context.load
    draft.steps = (pauses_writes and PAUSE_WRITES or "") .. draft.steps .. "\n"
      .. REPLACE_PODS:format(steps.list(names),
        4 * load.data_bytes // load.copy_bytes_per_s)
  end
  operation.opening = not names[1] and "In a normal rollout of the fixes"
    or "With one pod at a time" .. (pauses_writes and " and no writes" or "")
  return context, operation
end

--- Returns the failures of a few runs, the gravest first, or nil and the error of a run. Also returns the scenario.
local function run(context, operation, file_count, seed_count)
  operation.symptoms = {}
  local text = scenario.write(context, operation, operation.draft, file_count)
  local tasks, results = {}, {}
  for index = 1, seed_count do
    tasks[index] = { name = operation.name, text = text, seed = context.seeds[1] + index - 1,
      index = index, skips_guarantees = context.model.is_arc }
  end
  if not context.runner:run(tasks, "rolling out fixes",
    function(task, result) results[task.index] = result end) then
    return nil, "the check was stopped"
  end
  local outcome = judge.judge(context, operation, results)
  if outcome.verdict == "error" then return nil, outcome.reason end
  -- Without replication, the results are incomplete before the rollout begins.
  local was_incomplete = patch.find(context.model.workloads, "is_replicating", false)
  return list.filter(outcome.symptoms, function(symptom)
    return symptom.is_failure and not (symptom.kind == "incomplete" and was_incomplete)
  end), text
end

--- Returns the gravest failure that is clearly worse than the `usual` ones.
local function find_harm(context, failures, usual)
  return list.filter(failures, function(symptom)
    if symptom.kind == "lost" then return true end
    -- Whether a stopping writer leaves its last file unregistered depends on timing.
    local slack = symptom.seconds and (symptom.limit_s or 0) or context.model.counts.writers
    local function amount_of(each) return each.seconds or each.files or 0 end
    if symptom.kind == "unregistered" and context.model.is_arc and amount_of(symptom) <= slack then
      return false
    end
    return not list.filter(usual, function(other)
      return other.kind == symptom.kind
        and not ruling.has_grown("clear", amount_of(symptom), amount_of(other), slack)
    end)[1]
  end)[1]
end

--- Returns the failures of a rolling restart with the fixes.
local function run_control(context, fixed, file_count)
  context = list.copy(context, { model = fixed, only = { "rolling-restart" } })
  context.target = nil
  local plan = assert(operations.plan(context))
  local operation = plan[#plan]
  return operation.draft and run(context, operation, file_count, SEED_COUNT) or {}
end

local function count_files(context, restarted)
  local load, count = context.load, FILES_MIN
  for _, workload in ipairs(restarted) do
    if starts_empty(old_workload(context, workload), workload) then
      local bytes_per_s = load.copy_bytes_per_s
      count = math.max(count, REFILL_S * bytes_per_s // load.file_bytes)
    end
  end
  return math.floor(math.min(count, load.file_count))
end

--- Returns how to roll out the fixes, or nil if they restart no pod.
---@param context preflight.Context
---@param fixed preflight.Model with all fixes
---@param known preflight.Symptom[] the failures of rolling restarts that no fix removes
---@return preflight.Order?
function order.find(context, fixed, known)
  local restarted = list.filter(fixed.workloads, function(workload)
    local old = old_workload(context, workload)
    return old and old.replicas > 0 and not patch.are_equal(
      spec_of(context.model, old).template, spec_of(fixed, workload).template)
  end)
  if not restarted[1] then return nil end
  list.sort_by(restarted, function(workload) return workload.role == "writer" and 1 or 0 end)
  local found = { verdict = "unknown", restarted = restarted, held = {}, seed_count = SEED_COUNT,
    file_count = count_files(context, restarted) }
  local control ---@type preflight.Symptom[]?
  local function harm_of(symptoms)
    local harm = find_harm(context, symptoms, known)
    if not harm or harm.kind == "lost" then return harm end
    control = control or run_control(context, fixed, found.file_count)
    local usual = list.extend(list.copy(control), known)
    return find_harm(context, symptoms, usual)
  end
  local function try(held, pauses_writes)
    local planned, operation = plan_rollout(context, fixed, held, pauses_writes)
    if not planned then return nil, operation end
    for seed_count = 1, SEED_COUNT do
      local failures, text = run(planned, operation, found.file_count, seed_count)
      if not failures or harm_of(failures) or seed_count == SEED_COUNT then
        return failures, text
      end
    end
  end
  local failures, text = try({}, false)
  if not failures then return list.copy(found, { reason = text }) end
  found.scenario, found.harm = text, harm_of(failures)
  if not found.harm then return list.copy(found, { verdict = "safe", usual = failures[1] }) end
  found.held = list.filter(restarted, function(workload) return workload.kind == "StatefulSet" end)
  for _, pauses_writes in ipairs(found.held[1] and { false, true } or {}) do
    failures = try(found.held, pauses_writes)
    found.pauses_writes = pauses_writes
    found.remaining = failures and harm_of(failures)
    if failures and not found.remaining then
      return list.copy(found, { verdict = "needs_order", usual = failures[1] })
    end
  end
  if context.runner.is_cut_short then
    return list.copy(found, { reason = "the check was stopped", held = {} })
  end
  return list.copy(found, { verdict = "unsafe" })
end

return order

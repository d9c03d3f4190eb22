-- Decides which members run when the scenario begins, which role and node id each has, and what becomes of its volume.
local cluster = require "sim.import.workload.cluster"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"
local value = require "sim.import.value"
local workload = require "sim.import.workload.workload"

local STORAGE_EFFECT = {
  claim = "keep their volume: it is a claim",
  hostPath = "keep their volume while they stay on their machine: it is a hostPath",
  ephemeral = "lose their volume: it is no claim",
}

---- The beginning ----

local function has_step(member, event_type)
  return list.find(member.steps, function(step) return step.type == event_type end) ~= nil
end

-- Returns true if the steps show a pod that already ran before the incident.
local function shows_old_pod(incident, member)
  for _, step in ipairs(member.steps) do
    local born_s = step.object.born_s
    local is_newborn = born_s >= incident.since_s and born_s <= step.time_s
    if step.type == "scheduled" or step.type == "started" then
      return step.object.rank > 1 or (step.type == "started" and not is_newborn)
    end
    if step.type ~= "context" and not is_newborn then return true end
  end
  return false
end

-- Returns true if a Pod object or earlier events show that the member ran all along.
local function is_bystander(incident, member)
  local pod = member.pods[1]
  if not pod then return true end
  if has_step(member, "scheduled") or pod.born_s >= incident.since_s then return false end
  local has_ordinal, may_be_pending = member.ordinal >= 0, has_step(member, "context")
  if pod.spec then return not pod.spec.is_finished and (has_ordinal or not may_be_pending) end
  return not may_be_pending and (has_ordinal or pod.first_s >= incident.since_s)
end

-- Goes from the highest ordinal down, because a StatefulSet has no gaps.
local function find_initial(incident, group)
  local has_higher = false
  for index = #group.members, 1, -1 do
    local member = group.members[index]
    list.sort(member.steps, "time_s", model.pod_rank, model.order)
    member.is_initial = has_higher or shows_old_pod(incident, member)
      or is_bystander(incident, member)
    member.is_node = member.is_initial or has_step(member, "started")
    has_higher = member.is_initial and member.ordinal >= 0
  end
end

local function choose_storage(job, group)
  if job.options.volume then return job.options.volume == "keep" and "claim" or "ephemeral" end
  if group.setup.container.pod then
    local volume = group.setup:files_volume({})
    local storage = value.has(volume, "persistentVolumeClaim") and "claim"
      or value.has(volume, "hostPath") and "hostPath" or "ephemeral"
    job:note("assumed", "pods of %s %s (--volume)", group.name, STORAGE_EFFECT[storage])
    return storage
  end
  local is_kept = group.kind == "StatefulSet"
  job:note("assumed", "pods of %s %s their volume, and have %d s to stop (--pods, --volume)",
    group.name, is_kept and "keep" or "lose", model.GRACE_S)
  return is_kept and "claim" or "ephemeral"
end

---- Roles ----

local function stated_role(job, member)
  local group, newest = member.workload, member.pods[#member.pods]
  local spec = newest and newest.spec or group.spec
  return workload.role_by_option(job, member.name) or workload.role_by_option(job, group.name)
    or spec and spec.role or group.setup.role or (workload.role_by_name(group.name))
end

local function assign_roles(incident)
  local job = incident.job
  for _, member in ipairs(incident.members) do member.role = stated_role(job, member) end
  local writer = workload.complete_roles(job, incident.members)
  if not (writer and writer.is_initial) then
    incident.has_extra_writer = true
    job:note("assumed", "no pod is a writer when the events begin, so writer-1 is added, and \z
      nothing happens to it (--role)")
  end
end

local nodes = {}

--- Sorts the steps of each member, and sets the fields that actions.lua needs.
---@param incident import.Incident
function nodes.prepare(incident)
  local names = {}
  for _, group in ipairs(incident.workloads) do
    find_initial(incident, group)
    group.storage = choose_storage(incident.job, group)
    list.add(names, group.name)
    for _, member in ipairs(group.members) do list.add(names, member.name) end
  end
  assign_roles(incident)
  workload.check_role_options(incident.job, names, incident.place)
end

--- Numbers the nodes as the simulator does, by role and in the order in which they first run. Sets the cluster.
---@param incident import.Incident
function nodes.assign_ids(incident)
  local counts = { writer = incident.has_extra_writer and 1 or 0, reader = 0, compactor = 0 }
  local function add(member)
    member.id = workload.next_node_id(counts, member.role)
    list.add(incident.nodes, member)
  end
  for _, member in ipairs(incident.members) do
    if member.is_initial then
      add(member)
      list.add(member.workload.setup.nodes, member)
    end
  end
  incident.cluster = cluster.combine(incident.job, list.map(incident.workloads, "setup"),
    { writer = counts.writer, reader = counts.reader, compactor = counts.compactor })
  for _, step in ipairs(incident.steps) do
    if step.action == "add" or step.action == "inherit" then add(step.object.member) end
  end
end

return nodes

-- Decides which members run when the scenario begins, which role each has, and what becomes of its volume.
local container = require "sim.tools.import.workload.container"
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local roles = require "sim.tools.import.workload.roles"
local steps = require "sim.tools.import.incident.steps"
local value = require "sim.tools.import.value"

local nodes = {}

local STORAGE_EFFECTS = {
  claim = "keep their volume: it is a claim",
  host_path = "keep their volume while they stay on their Node: it is a hostPath",
  ephemeral = "lose their volume: it is not a claim",
}

local function has_step(member, step_type)
  return value.find(member.steps, "type", step_type) ~= nil
end

--- Returns true if the steps show a pod that had been running before the incident.
local function has_earlier_pod(incident, member)
  for _, step in ipairs(member.steps) do
    local is_new = step.object.born_s >= incident.since_s and step.object.born_s <= step.time_s
    if step.type == "scheduled" or step.type == "started" then
      return step.object.rank > 1 or step.type == "started" and not is_new
    end
    if step.type ~= "context" and not is_new then return true end
  end
  return false
end

--- Returns true if the member's Pod object, or events before the incident, show that it has been running all along.
local function ran_all_along(incident, member)
  local pod, is_waiting = member.pods[1], has_step(member, "context")
  if not pod then return true end
  if pod.born_s >= incident.since_s or has_step(member, "scheduled") then return false end
  if pod.facts then
    return not pod.facts.is_finished and (member.ordinal ~= nil or not is_waiting)
  end
  return not is_waiting and (member.ordinal ~= nil or pod.first_s >= incident.since_s)
end

--- Goes down from the highest ordinal, because a StatefulSet has no gaps.
local function mark_initial_members(incident, workload)
  local has_higher = false
  for index = #workload.members, 1, -1 do
    local member = workload.members[index]
    steps.sort(member.steps)
    member.is_initial = has_higher or has_earlier_pod(incident, member)
      or ran_all_along(incident, member)
    member.is_simulated = member.is_initial or has_step(member, "started")
    has_higher = member.is_initial and member.ordinal ~= nil
  end
end

local function choose_storage(workload)
  local setup, option = workload.setup, native.options.volume
  if option then return option == "kept" and "claim" or "ephemeral" end
  if not setup.pod then
    local is_kept = workload.kind == "StatefulSet"
    job.note("assumed", "pods of %s %s their volume, and have %d s to stop (--pods, --volume)",
      workload.name, is_kept and "keep" or "lose", steps.GRACE_S)
    return is_kept and "claim" or "ephemeral"
  end
  local mount = container.find_data_mount(setup, {})
  local volume = mount and container.find_volume(setup, mount)
  local storage = value.has(volume, "persistentVolumeClaim") and "claim"
    or value.has(volume, "hostPath") and "host_path" or "ephemeral"
  job.note("assumed", "pods of %s %s (--volume)", workload.name, STORAGE_EFFECTS[storage])
  return storage
end

--- Sets `storage` of each workload, and `role`, `is_initial` and `is_simulated` of each member.
---@param incident table
function nodes.assign(incident)
  local names = {}
  for _, workload in ipairs(incident.workloads) do
    mark_initial_members(incident, workload)
    workload.storage = choose_storage(workload)
    table.insert(names, workload.name)
    for _, member in ipairs(workload.members) do
      local newest = member.pods[#member.pods]
      local facts = newest and newest.facts or workload.facts
      member.role = roles.choose(member.name, workload.name,
        facts and facts.role or workload.setup.role)
      table.insert(names, member.name)
    end
  end
  if not roles.assign_defaults(incident.members) then
    incident.cluster.counts.writer = 1
    job.note("assumed", "no pod is a writer when the events begin, so a writer-1 is added that "
      .. "keeps running (--role)")
  end
  roles.check_options(names)
end

return nodes

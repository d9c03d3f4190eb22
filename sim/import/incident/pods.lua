-- Loads the successive pods of one name from the index, and assigns events without a uid to them.
local list = require "sim.import.list"
local native = require "sim.import.native"
local pod_template = require "sim.import.workload.pod"
local probe = require "sim.import.workload.probe"
local value = require "sim.import.value"
local workload = require "sim.import.workload.workload"

local function load_pod(incident, member, number)
  local pod = native.object(number)
  local spec = pod.spec
  pod.records, pod.member, incident.objects[number] = native.records(number), member, pod
  if spec then
    local object = native.pod(number)
    local container = pod_template.main_container(incident.job, object, member.workload.name)
    pod.spec, spec.number = spec, number
    spec.container = container ~= nil and value.name(container, "name") or nil
    spec.role = workload.role_by_pod(object, container)
    spec.has_pre_stop = value.has(container, "lifecycle.preStop")
    spec.pre_stop_s = probe.pre_stop_s(container)
  end
  return pod
end

-- Returns the pod that had the name at the time of the record, or nil if that was before all pods with a uid.
local function owner_of(record, pods)
  -- In the second in which a pod appears, an end still belongs to the previous pod.
  local is_beginning = record.type == "scheduled" or record.type == "started"
  local latest_s, owner = record.first_s - (is_beginning and 0 or 1), nil
  for _, pod in ipairs(pods) do
    local exists = pod.first_s ~= 0 and pod.first_s <= latest_s
    if exists or (not owner and pod.born_s == 0) then owner = pod end
  end
  return owner
end

-- Moves each record of the pod without a uid to the pod of its time. The records that remain belong to earlier pods.
local function distribute(anonymous, pods)
  local first, last, records = pods[1], pods[#pods], anonymous.records
  anonymous.records = {}
  for _, record in ipairs(records) do
    local owner = owner_of(record, pods) or anonymous
    list.add(owner.records, record)
    owner.host = owner.host or anonymous.host
    -- The events may go on with a successor, which only their order reveals.
    if record.type == "stopped" then owner.uid = "" end
  end
  last.images = list.extend(last.images, anonymous.images)
  last.spec = last.spec or anonymous.spec
  if #anonymous.records > 0 then
    -- A later time of birth is that of a later pod.
    if anonymous.born_s >= first.born_s then anonymous.born_s = 0 end
    return
  end
  if first.born_s == 0 and first == last then first.born_s = anonymous.born_s end
  if first.first_s == 0 or (anonymous.first_s ~= 0 and anonymous.first_s < first.first_s) then
    first.first_s = anonymous.first_s
  end
end

local function first_seen(pod)
  return pod.first_s == 0 and math.maxinteger or pod.first_s
end

local pods = {}

--- Returns the pods of a member by age.
---@param incident import.Incident
---@param member import.Member
---@param numbers integer[] the member's objects in the index
---@return import.Object[]
function pods.load(incident, member, numbers)
  local all = list.map(numbers, function(number) return load_pod(incident, member, number) end)
  list.sort(all, first_seen, "born_s")
  local anonymous = #all > 1 and list.find(all, function(pod) return pod.uid == "" end)
  if anonymous then
    table.remove(all, list.index_of(all, anonymous))
    distribute(anonymous, all)
    if #anonymous.records > 0 then table.insert(all, 1, anonymous) end
  end
  for rank, pod in ipairs(all) do pod.rank = rank end
  return all
end

return pods

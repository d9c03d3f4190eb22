-- Groups the pods of the index into workloads, selects those of the cluster, and loads their members and Nodes.
-- The index may hold a whole Kubernetes cluster, so only a small table is kept for each of the other workloads.
local Job = require "sim.import.job"
local image = require "sim.import.workload.image"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"
local native = require "sim.import.native"
local pod_name = require "sim.import.incident.pod_name"
local pod_template = require "sim.import.workload.pod"
local probe = require "sim.import.workload.probe"
local value = require "sim.import.value"
local workload = require "sim.import.workload.workload"

local NAMES_SHOWN_MAX = 10
local SILENT_ORDINAL_MAX = 100 -- A higher number is more likely a port or a year.

---- Workloads ----

-- Calls `visit` for each pod of the index, with the key, name and kind of its workload.
local function each_pod(job, visit)
  for number = 1, native.object_count() do
    local object = native.object(number)
    if object.kind == "Pod" and object.name ~= "" then
      local name, kind = pod_name.parse(job, object.name)
      visit(object, kind .. "\n" .. object.namespace .. "\n" .. name, name, kind)
    end
  end
end

local function is_node_image(pulled)
  return image.program(pulled.name)
end

-- Returns all workloads, and a map from key to workload.
local function find_workloads(job)
  local groups, by_key, has_node_image = {}, {}, {}
  each_pod(job, function(pod, key, name, kind)
    local group = by_key[key]
    if not group then
      group = { name = name, namespace = pod.namespace, kind = kind, first_pod = pod.name }
      groups[#groups + 1], by_key[key] = group, group
    end
    if pod.name < group.first_pod then group.first_pod = pod.name end
    local spec = pod.spec
    if spec then group.has_spec = true end
    if spec and spec.has_selected_label then group.has_selected_label = true end
    if list.find(pod.images, is_node_image) then
      group.has_node_image, has_node_image[workload.application(name)] = true, true
    end
  end)
  -- Events name no image for pods that did not restart, which must not separate `arc` from `arc-reader`.
  for _, group in ipairs(groups) do
    if not group.has_spec and has_node_image[workload.application(group.name)] then
      group.has_node_image = true
    end
  end
  list.sort(groups, "namespace", "first_pod")
  return groups, by_key
end

-- Sets the selected workloads. Returns a map from each to the numbers of its objects by pod name.
local function select_workloads(incident)
  local job = incident.job
  local groups, by_key = find_workloads(job)
  if #groups == 0 or incident.input.event_count == 0 then
    Job.fail(incident.place, "has no events of pods; Kubernetes keeps them for an hour, and \z
      kubectl shows those of one namespace")
  end
  local label = list.find(job.options.selections, function(one) return value.contains(one, "=") end)
  if label and not incident.pods_file then
    Job.fail(incident.place, "--select %s: events have no labels, so this needs --pods; or select \z
      by name", native.escape(label))
  end
  incident.workloads = workload.select(job, groups, incident.place)
  local numbers_of = {}
  for _, group in ipairs(incident.workloads) do numbers_of[group] = {} end
  each_pod(job, function(pod, key)
    local by_name = numbers_of[by_key[key]]
    if not by_name then return end
    by_name[pod.name] = by_name[pod.name] or {}
    list.add(by_name[pod.name], pod.number)
  end)
  return numbers_of
end

---- Members without events ----

local function replicas_by_rule(rule, group)
  local count = group.kind == "StatefulSet" and workload.apply_rule(rule, group.name)
  return count and tonumber(count, 10) or nil
end

local function check_replicas_options(incident)
  for _, rule in ipairs(incident.job.options.replicas) do
    local function matches(group) return replicas_by_rule(rule, group) end
    if not list.find(incident.workloads, matches) then
      Job.fail(incident.place, "--replicas %s matches no StatefulSet of the cluster; the pods of \z
        other controllers need --pods", native.escape(rule))
    end
  end
end

-- A StatefulSet has all ordinals below its highest one and below `replicas`, even if nothing happened to them.
local function add_silent_members(job, group, replicas)
  local names, next_ordinal = {}, 0
  local function add_below(limit)
    for ordinal = next_ordinal, limit - 1 do
      list.add(names, group.name .. "-" .. ordinal)
      list.add(group.members, { workload = group, name = names[#names], ordinal = ordinal })
    end
  end
  for index = 1, #group.members do
    local ordinal = group.members[index].ordinal
    if replicas or ordinal <= SILENT_ORDINAL_MAX then add_below(ordinal) end
    next_ordinal = ordinal + 1
  end
  add_below(replicas or 0)
  if #names > 0 then
    job:note("assumed", "these have no events, and run all the time (--pods): %s",
      list.join(names, NAMES_SHOWN_MAX))
    list.sort(group.members, "ordinal", "name")
  end
end

local function complete_members(incident, group)
  local job, highest, replicas = incident.job, group.members[#group.members], nil
  for _, rule in ipairs(job.options.replicas) do
    replicas = replicas_by_rule(rule, group) or replicas
  end
  if replicas and highest.ordinal >= replicas then
    Job.fail(incident.place, "--replicas %d: there is a pod %s; give the most pods that %s had",
      replicas, highest.name, group.name)
  end
  if replicas or not group.has_spec then add_silent_members(job, group, replicas) end
  if replicas or group.has_spec then return end
  if group.kind == "StatefulSet" then
    job:note("assumed", "%s has %s: no higher ordinal has events (--replicas, --pods)", group.name,
      Job.plural(#group.members, "pod"))
  else
    job:note("assumed", "%s has only the pods that have events (--pods)", group.name)
  end
end

---- The node's container ----

-- Returns the most likely container among those that the records name, its score, and the first few names.
local function guess_container(job, group)
  local best, best_score, names = nil, 0, {}
  for _, pod in ipairs(model.pods(group.members)) do
    for _, record in ipairs(pod.records) do
      local name = record.container
      if name and name ~= best and not record.is_of_init_container then
        local score = pod_template.container_score(job, name, group.name)
        list.add_distinct(names, name, NAMES_SHOWN_MAX)
        if not best or score > best_score or (score == best_score and name < best) then
          best, best_score = name, score
        end
      end
    end
  end
  return best, best_score, names
end

local function choose_container(incident, group)
  local job = incident.job
  local guess, score, names = guess_container(job, group)
  group.container = group.spec and group.spec.container or score > 0 and guess or nil
  if job.options.container and guess and not group.container then
    Job.fail(incident.place, "--container %s: the pods of %s have no such container; their events \z
      name: %s", native.escape(job.options.container), group.name, table.concat(names, ", "))
  end
  if not job.options.container and group.container and (#names > 1 or guess ~= group.container) then
    job:note("assumed", "%s: the node is the container %s (--container)", group.name,
      group.container)
  end
end

---- The successive pods of one name ----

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

-- Returns the pods of a member by age.
local function load_pods(incident, member, numbers)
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

---- Loading ----

local function load_members(incident, group, numbers_by_name)
  group.members = {}
  for name in next, numbers_by_name do
    local _, _, ordinal = pod_name.parse(incident.job, name)
    list.add(group.members, { workload = group, name = name, ordinal = ordinal })
  end
  list.sort(group.members, "ordinal", "name")
  complete_members(incident, group)
  if #incident.members + #group.members > native.PODS_MAX then
    Job.fail(incident.place, "more than %d pods; --select takes fewer", native.PODS_MAX)
  end
  for _, member in ipairs(group.members) do
    member.pods, member.steps = load_pods(incident, member, numbers_by_name[member.name] or {}), {}
    list.add(incident.members, member)
  end
  local with_spec = list.filter(model.pods(group.members), function(pod) return pod.spec end)
  list.sort(with_spec, function(pod) return pod.spec.created_s end, "name")
  group.spec = #with_spec > 0 and with_spec[#with_spec].spec or nil
end

local function load_hosts(incident)
  local is_used = {}
  for _, pod in ipairs(model.pods(incident.members)) do
    if pod.host then is_used[pod.host] = true end
  end
  for number = 1, native.object_count() do
    local object = native.object(number)
    if object.kind == "Node" and is_used[object.name] then
      object.records, object.rank, incident.objects[number] = native.records(number), 0, object
      list.add(incident.hosts, object)
    end
  end
end

local members = {}

--- Sets the workloads, members, hosts and objects of the incident.
---@param incident import.Incident
function members.find(incident)
  local numbers_of = select_workloads(incident)
  check_replicas_options(incident)
  for _, group in ipairs(incident.workloads) do
    load_members(incident, group, numbers_of[group])
    choose_container(incident, group)
  end
  load_hosts(incident)
end

return members

-- Groups pods into members and workloads, and selects those of the cluster. It uses pod names, because the events
-- of a deleted pod do not name its owner.
local container = require "sim.tools.import.workload.container"
local image = require "sim.tools.import.workload.image"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local roles = require "sim.tools.import.workload.roles"
local selection = require "sim.tools.import.workload.selection"
local steps = require "sim.tools.import.incident.steps"
local value = require "sim.tools.import.value"

local members = {}

local ORDINAL_DIGITS_MAX = 4
local SUFFIX_LENGTH = 5
local HASH_LENGTH_MIN, HASH_LENGTH_MAX = 4, 10
local PREFIX_LENGTH_MAX = 58 -- Kubernetes cuts "DEPLOYMENT-HASH-" to this length before it appends the suffix
local SILENT_ORDINAL_MAX = 100 -- a higher suffix is more likely a port or a year than an ordinal

local options = native.options

--- A ReplicaSet's pod-template-hash has no vowels, and usually contains a digit.
local function is_replica_set_hash(word)
  return #word >= HASH_LENGTH_MIN and #word <= HASH_LENGTH_MAX
    and (word:find("%d") or word:find("^[bcdf]+$"))
end

--- Returns the name of the Deployment if Kubernetes cut it in the pod's name. Only --select can supply the rest.
local function truncated_owner(pod_name)
  local prefix, suffix = pod_name:sub(1, PREFIX_LENGTH_MAX), pod_name:sub(PREFIX_LENGTH_MAX + 1)
  if #suffix ~= SUFFIX_LENGTH or suffix:find("[^bcdfghjklmnpqrstvwxz2456789]") then return nil end
  local name = prefix:match("^(.+)%-[456789bcdf]*$") or prefix
  for _, text in ipairs(options.selections) do
    if value.starts_with(text, name) and not text:find("[*?[=]") and #text >= PREFIX_LENGTH_MAX then
      return text
    end
  end
  return name
end

--- Returns what the name of a pod reveals: "arc-2" and "arc-7d9f8c6b5-x2x4k" both belong to the workload "arc".
---@param pod_name string
---@return string name, string kind, integer? ordinal
function members.owner_of(pod_name)
  local base, suffix = pod_name:match("^(.+)%-([%d%l]+)$")
  if base and #suffix <= ORDINAL_DIGITS_MAX and not suffix:find("%D") then
    return native.printable(base), "StatefulSet", tonumber(suffix, 10)
  end
  if not base or #suffix ~= SUFFIX_LENGTH then base = nil end
  local name, hash = (base or ""):match("^(.+)%-([%d%l]+)$")
  if not (name and is_replica_set_hash(hash)) then name = truncated_owner(pod_name) end
  return native.printable(name or base or pod_name), name and "Deployment" or "other"
end

-- Grouping

local function add_member(workload, name, ordinal)
  local member = { name = name, workload = workload, ordinal = ordinal, pods = {}, steps = {} }
  table.insert(workload.members, member)
  return member
end

local function add_pod(member, pod)
  local workload, facts = member.workload, pod.facts
  table.insert(member.pods, pod)
  pod.member, pod.rank = member, #member.pods
  if facts then
    if not workload.facts or facts.created_s >= workload.facts.created_s then
      workload.facts = facts
    end
    workload.has_selected_label = workload.has_selected_label or facts.has_selected_label
  end
  for _, known in ipairs(pod.images) do
    if image.program(known.name) then workload.has_node_image = true end
  end
end

--- Returns which of the pods existed at the record's time, or nil if the record predates them all.
local function pod_at_time_of(record, pods)
  -- An exit in the same second as a new pod's creation is attributed to the previous pod.
  local is_beginning = record.type == "scheduled" or record.type == "started"
  local owner
  for _, pod in ipairs(pods) do
    local exists = pod.first_s ~= 0 and pod.first_s < record.first_s + (is_beginning and 1 or 0)
    if exists or not owner and pod.born_s == 0 then owner = pod end
  end
  return owner
end

--- Moves each event without a uid from the placeholder `unknown` to the pod that existed at the event's time. Events
--- that remain in `unknown` belong to earlier pods.
local function assign_events_without_uid(unknown, pods)
  local first, last, records = pods[1], pods[#pods], unknown.records
  unknown.records = {}
  for _, record in ipairs(records) do
    local owner = pod_at_time_of(record, pods) or unknown
    table.insert(owner.records, record)
    owner.host = owner.host or unknown.host
    -- Later events without a uid may belong to the deleted pod's successor; only their order shows that.
    if record.type == "stopped" then owner.is_ambiguous = true end
  end
  table.move(unknown.images, 1, #unknown.images, #last.images + 1, last.images)
  last.facts = last.facts or unknown.facts
  if #unknown.records == 0 then
    if first.born_s == 0 and first == last then first.born_s = unknown.born_s end
    steps.seen_at(first, unknown.first_s)
    first.routine_count, unknown.routine_count = first.routine_count + unknown.routine_count, 0
  elseif unknown.born_s >= first.born_s then
    unknown.born_s = 0 -- This creation time belongs to a later pod.
  end
end

--- Adds the pods that have the member's name, which are sorted by age.
local function add_pods(member, pods)
  local unknown = #pods > 1 and value.find(pods, "uid", "")
  local others = list.map(pods, function(pod) return pod ~= unknown and pod end)
  if unknown then
    assign_events_without_uid(unknown, others)
    if #unknown.records > 0 then add_pod(member, unknown) end
  end
  for _, pod in ipairs(others) do add_pod(member, pod) end
end

local function find_workloads(objects)
  local workloads, by_key = {}, {}
  local pods = list.map(objects,
    function(object) return object.kind == "Pod" and object.name ~= "" and object end)
  list.sort_by(pods, function(pod)
    return pod.namespace, pod.name, pod.first_s == 0 and math.maxinteger or pod.first_s, pod.born_s
  end)
  local groups = list.group(pods, function(pod) return pod.namespace .. "\n" .. pod.name end)
  for _, group in ipairs(groups) do
    local namespace, name, kind, ordinal = group[1].namespace, members.owner_of(group[1].name)
    local key = kind .. "\n" .. namespace .. "\n" .. name
    if not by_key[key] then
      by_key[key] = { name = name, namespace = namespace, kind = kind, members = {}, pods = {} }
      table.insert(workloads, by_key[key])
    end
    add_pods(add_member(by_key[key], group[1].name, ordinal), group)
  end
  return workloads
end

--- Copies has_node_image between workloads of one application, such as `arc` and `arc-reader`, because events name no
--- image for pods that were not restarted.
local function propagate_node_image(workloads)
  local has_image = {}
  for _, workload in ipairs(workloads) do
    if workload.has_node_image then has_image[roles.application_name(workload.name)] = true end
  end
  for _, workload in ipairs(workloads) do
    if not workload.facts then
      workload.has_node_image = has_image[roles.application_name(workload.name)]
    end
  end
end

-- The selected workloads

--- Returns the container in the events that is the most likely to be the node, its score, and the first few names.
local function likeliest_container(workload)
  local best, best_score, names = nil, 0, {}
  for _, pod in ipairs(workload.pods) do
    for _, record in ipairs(pod.records) do
      local name = not record.is_init_container and record.container
      if name and name ~= best then
        local score = container.likelihood(name, workload.name)
        job.append_unique(names, name, job.NAMES_SHOWN_MAX)
        if not best or score > best_score or score == best_score and name < best then
          best, best_score = name, score
        end
      end
    end
  end
  return best, best_score, names
end

local function choose_container(workload)
  local best, score, names = likeliest_container(workload)
  workload.container = workload.facts and workload.facts.container or score > 0 and best or nil
  if options.container and not workload.container and best then
    job.refuse("--container %s: the pods of %s have no such container; their events name: %s",
      native.printable(options.container), workload.name, job.join(names))
  elseif not options.container and workload.container
    and (#names > 1 or best ~= workload.container) then
    job.note("assumed", "%s: the node is the container %s (--container)", workload.name,
      workload.container)
  end
end

local function sort_members(workload)
  list.sort_by(workload.members, function(member) return member.ordinal or 0, member.name end)
end

--- A StatefulSet has all ordinals below its highest and below `replicas`, including those without events.
local function add_silent_members(workload, replicas)
  local names, from, count = {}, 0, #workload.members
  for index = 1, count + 1 do
    local limit = index <= count and workload.members[index].ordinal or replicas or 0
    if replicas or limit <= SILENT_ORDINAL_MAX then
      for ordinal = from, limit - 1 do
        table.insert(names, add_member(workload, workload.name .. "-" .. ordinal, ordinal).name)
      end
    end
    from = limit + 1
  end
  if #names > 0 then
    job.note("assumed", "these pods have no events, and run throughout (--pods): %s",
      job.join(names))
    sort_members(workload)
  end
end

--- Sets `replicas` of each StatefulSet from the last --replicas that applies to it.
local function apply_replicas_options(workloads)
  for _, rule in ipairs(options.replicas) do
    local is_used = false
    for _, workload in ipairs(workloads) do
      local count = not rule:find("=") and rule or roles.apply_rule(rule, workload.name)
      if count and workload.kind == "StatefulSet" then
        workload.replicas, is_used = tonumber(count, 10), true
      end
    end
    if not is_used then
      job.refuse("--replicas %s matches no StatefulSet of the cluster; the pods of other "
        .. "controllers need --pods", native.printable(rule))
    end
  end
end

local function add_missing_members(workload)
  sort_members(workload)
  local name, replicas = workload.name, workload.replicas
  local highest = workload.members[#workload.members]
  if replicas and highest.ordinal >= replicas then
    job.refuse("--replicas %d: there is a pod %s; give the largest number of pods that %s had",
      replicas, highest.name, name)
  elseif replicas then
    add_silent_members(workload, replicas)
  elseif not workload.facts and workload.kind == "StatefulSet" then
    add_silent_members(workload, nil)
    job.note("assumed", "%s has %s: no higher ordinal has events (--replicas, --pods)", name,
      job.count(#workload.members, "pod"))
  elseif not workload.facts then
    job.note("assumed", "%s has only the pods that have events (--pods)", name)
  elseif workload.kind == "StatefulSet" and highest.ordinal >= #workload.members then
    job.note("warning", "%s has a pod %s, but the input has only %s of it, and only those are \z
      simulated. Give all pods with --pods, or their number with --replicas.", name, highest.name,
      job.count(#workload.members, "pod"))
  elseif workload.kind == "StatefulSet" then
    job.note("assumed", "%s has only the %s in the input (--replicas)", name,
      job.count(#workload.members, "pod"))
  end
end

local function add_workload(incident, workload, used_hosts)
  add_missing_members(workload)
  for _, member in ipairs(workload.members) do
    table.insert(incident.members, member)
    for _, pod in ipairs(member.pods) do
      table.insert(workload.pods, pod)
      table.insert(incident.pods, pod)
      if pod.host then used_hosts[pod.host] = true end
    end
  end
  if #incident.members > job.NODES_MAX then
    job.refuse("more than %d pods; choose fewer with --select", job.NODES_MAX)
  end
  choose_container(workload)
end

--- Sets the incident's `workloads`, `members`, `pods` and `hosts`.
---@param incident table
function members.find(incident)
  local workloads, used_hosts = find_workloads(incident.objects), {}
  if #workloads == 0 or incident.event_count == 0 then
    job.refuse("has no pod events; Kubernetes keeps them for an hour, and kubectl shows only those "
      .. "of one namespace")
  end
  for _, text in ipairs(options.selections) do
    if not incident.pods_file and text:find("=") then
      job.refuse("--select %s: events have no labels, so this needs --pods; or select by name",
        native.printable(text))
    end
  end
  propagate_node_image(workloads)
  incident.workloads = selection.choose(workloads)
  apply_replicas_options(incident.workloads)
  for _, workload in ipairs(incident.workloads) do add_workload(incident, workload, used_hosts) end
  incident.hosts = list.map(incident.objects, function(object)
    object.is_used_host = object.kind == "Node" and used_hosts[object.name] or nil
    return object.is_used_host and object
  end)
end

return members

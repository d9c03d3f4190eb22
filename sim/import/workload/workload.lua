-- Decides which workloads form the cluster, and which roles their pods have. Incidents and manifests share this.
local Job = require "sim.import.job"
local list = require "sim.import.list"
local native = require "sim.import.native"
local value = require "sim.import.value"

local NAMES_SHOWN_MAX = 10
-- The lowest rank is the most likely to store files.
local KIND_RANK = { StatefulSet = 1, Deployment = 2, other = 3 }
local ROLE_OF_WORD = {
  writer = "writer", reader = "reader", compactor = "compactor",
  writers = "writer", readers = "reader", compactors = "compactor",
}

---@alias import.Role "writer"|"reader"|"compactor"

---@class import.Workload The pods of one controller. Its names are escaped.
---@field name string
---@field namespace string "" if the input names none
---@field kind "StatefulSet"|"Deployment"|"other"
---@field has_selected_label boolean? a label matches --select
---@field has_node_image boolean? the pods run Arc or replisim

local workload = {}

---- Roles ----

--- Returns the role that a word of the name stands for, and the position of that word.
---@param name string
---@return import.Role?
---@return integer?
function workload.role_by_name(name)
  for at, word in name:gmatch("()([^-]+)") do
    if ROLE_OF_WORD[word] then return ROLE_OF_WORD[word], math.tointeger(at) end
  end
end

--- Returns the name without its role: "arc" for "arc-reader", and "cluster" for "reader".
function workload.application(name)
  local _, at = workload.role_by_name(name)
  if at == 1 or name == "" then return "cluster" end
  return native.escape(at and name:sub(1, at - 2) or name)
end

--- Returns the VALUE of an option's PATTERN=VALUE if the pattern matches the name. A bare VALUE matches all names.
---@param rule string
---@param name string
---@return string?
function workload.apply_rule(rule, name)
  local pattern, result = rule:match("^(.*)=(.*)$")
  if not pattern then return rule end
  return native.matches(pattern, name) and result or nil
end

--- Returns the role of the last --role that matches the name.
---@param job import.Job
---@param name string
---@return import.Role?
function workload.role_by_option(job, name)
  local role
  for _, rule in ipairs(job.options.roles) do
    role = ROLE_OF_WORD[workload.apply_rule(rule, name)] or role
  end
  return role
end

--- Returns the role that the container's environment or the pod's labels name.
---@param pod table
---@param container any
---@return import.Role?
function workload.role_by_pod(pod, container)
  local labels = value.get(pod, "metadata.labels")
  return ROLE_OF_WORD[value.text(value.named(container, "env", "ARC_CLUSTER_ROLE"), "value")]
    or ROLE_OF_WORD[value.string(value.member(labels, "role"))]
    or ROLE_OF_WORD[value.string(value.member(labels, "app.kubernetes.io/component"))]
end

-- Returns the first node with the role, or without one for nil. A node that runs at the beginning is preferred.
local function find_role(pods, role)
  local matches = list.filter(pods, function(pod) return pod.is_node and pod.role == role end)
  return list.find(matches, function(pod) return pod.is_initial end) or matches[1]
end

--- Gives a role to each pod that has none, and returns the first writer if there is one.
---@param job import.Job
---@param pods import.Node[]
---@return import.Node?
function workload.complete_roles(job, pods)
  local writer = not find_role(pods, "writer") and find_role(pods, nil)
  if writer and writer.workload.kind == "StatefulSet" then
    writer.role = "writer"
    job:note("assumed", "%s writes (--role)", writer.name)
  elseif writer then
    -- A pod of a Deployment has no successor that could inherit its role, so all of them write.
    for _, pod in ipairs(pods) do
      if pod.workload == writer.workload then pod.role = pod.role or "writer" end
    end
    job:note("assumed", "each pod of %s writes (--role)", writer.workload.name)
  end
  if find_role(pods, nil) then
    job:note("assumed", "pods that name no role are readers (--role)")
  end
  for _, pod in ipairs(pods) do pod.role = pod.role or "reader" end
  return find_role(pods, "writer")
end

--- Fails if a --role matches none of the names.
---@param job import.Job
---@param names string[]
---@param place import.Place
function workload.check_role_options(job, names, place)
  for _, rule in ipairs(job.options.roles) do
    if not list.find(names, function(name) return workload.apply_rule(rule, name) end) then
      Job.fail(place, "--role %s matches none of %s", native.escape(rule),
        list.join(names, NAMES_SHOWN_MAX))
    end
  end
end

--- Counts one more node of the role, and returns the id that the simulator will give it.
---@param counts table<import.Role, integer>
---@param role import.Role
---@return string
function workload.next_node_id(counts, role)
  counts[role] = counts[role] + 1
  return role .. "-" .. counts[role]
end

---- Selection ----

--- Returns true if the object has a label that --select LABEL=VALUE asks for.
---@param job import.Job
---@param object any
---@return boolean
function workload.has_selected_label(job, object)
  local labels = value.get(object, "metadata.labels")
  return nil ~= list.find(job.options.selections, function(selection)
    local key, wanted = selection:match("^([^=]*)=(.*)$")
    return key and value.string(value.member(labels, key)) == wanted
  end)
end

--- Returns true if two namespaces may be the same one.
function workload.share_namespace(left, right)
  return left == right or left == "" or right == ""
end

local function is_asked_for(options, candidate)
  local namespace = candidate.namespace
  if options.namespace and namespace ~= "" and namespace ~= options.namespace then return false end
  return #options.selections == 0 or candidate.has_selected_label
    or list.find(options.selections, function(glob) return native.matches(glob, candidate.name) end)
end

local function describe(workloads)
  return list.join(workloads, NAMES_SHOWN_MAX, function(one)
    return one.namespace == "" and one.name or ("%s (%s)"):format(one.name, one.namespace)
  end)
end

-- Keeps the application of the workload that most likely stores files. Fails if another one is as likely.
local function narrow(job, candidates, place)
  local leader = candidates[1]
  for _, other in ipairs(candidates) do
    if KIND_RANK[other.kind] < KIND_RANK[leader.kind] then leader = other end
  end
  return list.filter(candidates, function(other)
    local is_same_cluster = workload.share_namespace(other.namespace, leader.namespace)
      and (#job.options.selections > 0 or (other.has_node_image and leader.has_node_image)
        or workload.application(other.name) == workload.application(leader.name))
    if not is_same_cluster and other.kind == leader.kind then
      Job.fail(place,
        "say which of these are the cluster, with --select NAME and --namespace NAME: %s",
        describe(candidates))
    end
    return is_same_cluster
  end)
end

--- Returns the workloads of the cluster, and notes the others as ignored. Fails if the choice is empty or ambiguous.
---@generic T: import.Workload
---@param job import.Job
---@param workloads T[]
---@param place import.Place
---@return T[]
function workload.select(job, workloads, place)
  local selected = list.filter(workloads, function(one) return is_asked_for(job.options, one) end)
  if #selected == 0 then
    Job.fail(place, "--select and --namespace match none of %s", describe(workloads))
  end
  local has_node_image = list.find(selected, function(one) return one.has_node_image end)
  if has_node_image and #job.options.selections == 0 then
    -- A workload with another image may still be a node, such as a custom build of Arc for one role.
    selected = list.filter(selected, function(one)
      return one.has_node_image or workload.role_by_name(one.name)
    end)
  end
  selected = narrow(job, selected, place)
  local is_selected = {}
  for _, one in ipairs(selected) do is_selected[one] = true end
  local others = describe(list.filter(workloads, function(one) return not is_selected[one] end))
  if others ~= "" then job:note("ignored", "other applications (--select): %s", others) end
  return selected
end

return workload

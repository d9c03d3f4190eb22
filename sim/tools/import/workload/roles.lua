-- Decides which roles the pods have.
--
-- A node is the name of a pod, and the simulated node that stands for the pods of this name. It has a `name`, a
-- `workload`, a `role` (nil until it is known) and an `id`. It `is_simulated` if it occurs in the scenario, and
-- `is_initial` if it runs when the scenario begins.
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local value = require "sim.tools.import.value"

local roles = {}

roles.ALL = value.set_of "writer reader compactor"

--- Parses a role in the singular or the plural.
local function parse(word)
  local role = word:gsub("s$", "")
  return roles.ALL[role] and role or nil
end

--- Returns the role that a word of the name stands for, and the position of that word.
---@param name string
---@return string? role, any position
function roles.in_name(name)
  for position, word in name:gmatch("()([^-]+)") do
    if parse(word) then return parse(word), position end
  end
end

--- Returns the name without its role: "arc" for "arc-reader", and "cluster" for "reader".
---@param name string
---@return string
function roles.application_name(name)
  local _, position = roles.in_name(name)
  if position == 1 or name == "" then return "cluster" end
  return native.printable(position and name:sub(1, position - 2) or name)
end

--- Returns the VALUE of an option's argument PATTERN=VALUE if the name matches the pattern.
---@param rule string
---@param name string
---@return string?
function roles.apply_rule(rule, name)
  local pattern, result = rule:match("^(.*)=(.*)")
  return native.matches(pattern, name) and result or nil
end

--- The last --role that matches the name wins.
local function from_option(name)
  local result
  for _, rule in ipairs(native.options.roles) do result = roles.apply_rule(rule, name) or result end
  return result and parse(result)
end

--- Returns the role that the container's environment or the pod's labels name.
---@param pod? table
---@param container? table
---@return string?
function roles.from_pod(pod, container)
  local labels = value.map(pod, "metadata.labels")
  local variable = value.find(value.list(container, "env"), "name", "ARC_CLUSTER_ROLE")
  return parse(value.text(variable, "value")) or parse(value.string(labels.role))
    or parse(value.string(labels["app.kubernetes.io/component"]))
end

--- Returns the role of a pod. --role overrides the role that the input states, and that overrides the workload's name.
---@param pod_name string
---@param workload_name string
---@param stated? string
---@return string?
function roles.choose(pod_name, workload_name, stated)
  return from_option(pod_name) or from_option(workload_name) or stated
    or (roles.in_name(workload_name))
end

--- Returns the first simulated node with the role. A node that runs at the beginning is preferred.
local function find_node(nodes, role)
  local found
  for _, node in ipairs(nodes) do
    if node.is_simulated and node.role == role then
      if node.is_initial then return node end
      found = found or node
    end
  end
  return found
end

--- Gives a role to each node that has none.
---@param nodes table[]
---@return boolean has_writer a writer runs when the scenario begins
function roles.assign_defaults(nodes)
  local writer = not find_node(nodes, "writer") and find_node(nodes, nil)
  if writer and writer.workload.kind == "StatefulSet" then
    writer.role = "writer"
    job.note("assumed", "%s is a writer (--role)", writer.name)
  elseif writer then
    -- A Deployment's replacement pod cannot inherit a role by name, so make all its pods writers.
    for _, node in ipairs(nodes) do
      if node.workload == writer.workload then node.role = node.role or "writer" end
    end
    job.note("assumed", "each pod of %s is a writer (--role)", writer.workload.name)
  end
  if find_node(nodes, nil) then job.note("assumed", "pods without a role are readers (--role)") end
  for _, node in ipairs(nodes) do node.role = node.role or "reader" end
  writer = find_node(nodes, "writer")
  return writer ~= nil and writer.is_initial
end

--- Refuses a --role that matches none of the names.
---@param names string[]
function roles.check_options(names)
  for _, rule in ipairs(native.options.roles) do
    local is_used
    for _, name in ipairs(names) do is_used = is_used or roles.apply_rule(rule, name) end
    if not is_used then
      job.refuse("--role %s matches none of %s", native.printable(rule), job.join(names))
    end
  end
end

--- Increments the count of the node's role, and sets the id that the simulator will use, such as "reader-2".
---@param node table
---@param counts table<string, integer>
function roles.assign_id(node, counts)
  counts[node.role] = counts[node.role] + 1
  node.id = node.role .. "-" .. counts[node.role]
end

return roles

-- Gives each pod of the controllers a role and a node id.
local Job = require "sim.import.job"
local list = require "sim.import.list"
local model = require "sim.import.manifest.model"
local workload = require "sim.import.workload.workload"

local IDS_SHOWN_MAX = 6

-- Creates the nodes with the roles that the input states, and adds the names that --role may match to `names`.
local function add_nodes(job, controller, names)
  local setup = controller.setup
  local role = workload.role_by_option(job, controller.name) or setup.role
    or workload.role_by_pod(setup.container.pod, setup.container.spec)
    or workload.role_by_name(controller.name)
  controller.new_pod_role = role
  list.add(names, controller.name)
  for ordinal = 0, controller.replica_count - 1 do
    local node = { pod_name = controller.name .. "-" .. ordinal, role = role }
    if controller.kind == "StatefulSet" then
      node.role = workload.role_by_option(job, node.pod_name) or role
      list.add(names, node.pod_name)
    end
    list.add(setup.nodes, node)
  end
end

-- Returns the first node with the role, or the first without one for nil, and its controller.
local function find_role(controllers, role)
  for _, controller in ipairs(controllers) do
    local found = list.find(controller.setup.nodes, function(node) return node.role == role end)
    if found then return found, controller end
  end
end

local function fill_roles(controller, role)
  controller.new_pod_role = controller.new_pod_role or role
  for _, node in ipairs(controller.setup.nodes) do node.role = node.role or role end
end

-- Makes the first pod without a role a writer. Returns false if all pods have other roles.
local function assume_writer(job, controllers)
  local node, controller = find_role(controllers, nil)
  if not node then
    job:note("assumed", "no pod is a writer, so writer-1 is added, without a controller (--role)")
  elseif controller.kind == "Deployment" then
    -- A pod of a Deployment has no successor that could inherit its role, so all of them write.
    fill_roles(controller, "writer")
    job:note("assumed", "each pod of %s writes (--role)", controller.name)
  else
    node.role = "writer"
    job:note("assumed", "%s writes (--role)", node.pod_name)
  end
  return node ~= nil
end

local nodes = {}

--- Creates the nodes of each setup, with roles but without ids.
---@param job import.Job
---@param controllers import.Controller[]
---@param place import.Place
---@return boolean has_extra_writer
function nodes.assign_roles(job, controllers, place)
  local names = {}
  for _, controller in ipairs(controllers) do add_nodes(job, controller, names) end
  local has_writer = find_role(controllers, "writer") or assume_writer(job, controllers)
  if find_role(controllers, nil) then
    job:note("assumed", "pods that name no role are readers (--role)")
  end
  for _, controller in ipairs(controllers) do fill_roles(controller, "reader") end
  workload.check_role_options(job, names, place)
  return not has_writer
end

--- Gives ids to the nodes of a controller, and adds notes about them.
---@param job import.Job
---@param controller import.Controller
---@param counts table<import.Role, integer> the nodes that have ids so far
function nodes.assign_ids(job, controller, counts)
  local setup, count = controller.setup, controller.replica_count
  for _, node in ipairs(setup.nodes) do node.id = workload.next_node_id(counts, node.role) end
  job:note("simulated", "%s %s, %s%s%s", controller.kind, controller.name, Job.plural(count, "pod"),
    count > 0 and ": " or "", list.join(list.map(setup.nodes, "id"), IDS_SHOWN_MAX))
  if count > 0 and model.is_held(controller) then
    setup.container:note("warning",
      "the rollout replaces no pod, because of `partition` or `paused`.")
  end
  -- All pods have one template, so a node id that does not contain the pod's name is not unique.
  if count > 1 and not setup.is_standalone and setup:text("ARC_CLUSTER_NODE_ID") then
    setup.container:note("severe", "all pods have the same ARC_CLUSTER_NODE_ID, so the cluster \z
      would take them for one node. The simulation gives each its own id.")
  end
end

return nodes

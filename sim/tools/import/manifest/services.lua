-- Derives from the Services of the input which pods take the writes and the queries of clients.
--
-- Manifests do not say what a client sends to a Service. One that selects writers is assumed to take writes, and one
-- that selects readers to take queries. Without such a Service, clients use every pod that can serve them.
local Field = require "sim.tools.import.manifest.field"
local address = require "sim.tools.import.workload.address"
local endpoints = require "sim.tools.import.manifest.endpoints"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local related = require "sim.tools.import.manifest.related"
local value = require "sim.tools.import.value"

local services = {}

--- The pods of one controller that a Service selects.
---@class import.Backend
---@field service table its document
---@field controller table
---@field nodes table[] those that run at the beginning
---@field is_whole boolean the Service selects the pod template, and so every pod that is added later
---@field admits_clients boolean

--- Returns false for a headless Service, and for one with only the ports on which the pods talk to each other.
local function admits_clients(setup, service)
  if value.at(service.value, "spec.clusterIP") == "None" then return false end
  local entries, is_peer_port = value.list(service.value, "spec.ports"), {}
  for _, kind in ipairs(address.PEER_PORTS) do
    is_peer_port[address.port(setup, kind.bound, kind.default)] = true
  end
  for _, entry in ipairs(entries) do
    local port = address.resolve_port(setup, address.target_port(entry))
    if port == 0 or not is_peer_port[port] then return true end
  end
  return #entries == 0
end

--- Returns the labels of a StatefulSet's pod, including those that Kubernetes adds.
local function pod_labels(controller, index)
  local ordinal = ("%d"):format(controller.first_ordinal + index - 1)
  local labels = value.new_map()
  for key, label in pairs(related.labels(controller.document)) do value.put(labels, key, label) end
  value.put(labels, "statefulset.kubernetes.io/pod-name", controller.name .. "-" .. ordinal)
  value.put(labels, "apps.kubernetes.io/pod-index", ordinal)
  return labels
end

--- Returns the controller's backends in all Services.
---@param controller table
---@param is_corrected? boolean a Service that is reported for selecting no pod selects those in its `meant`
---@return import.Backend[]
local function find_backends(controller, is_corrected)
  local setup = controller.setup
  local labels = list.map(controller.kind == "StatefulSet" and setup.nodes or {},
    function(_, index) return pod_labels(controller, index) end)
  return list.map(related.find(controller, "Service"), function(service)
    local is_whole = related.is_behind(service, related.labels(controller.document))
      or is_corrected and value.find(service.meant or {}, "name", controller.name) ~= nil
    local nodes = is_whole and setup.nodes or list.map(labels,
      function(each, index) return related.is_behind(service, each) and setup.nodes[index] end)
    if not (is_whole or nodes[1]) then return nil end
    if not service.meant then Field.root(service):at("spec.selector"):use() end
    return { service = service, controller = controller, nodes = nodes, is_whole = is_whole,
      admits_clients = admits_clients(setup, service) }
  end)
end

local function list_backends(controllers, is_corrected)
  local backends = {}
  for _, each in ipairs(controllers) do list.extend(backends, find_backends(each, is_corrected)) end
  return backends
end

local function has_role(nodes, role)
  return list.map(nodes, function(node) return node.role == role end)[1] ~= nil
end

--- Returns the set of the names of the Services that select a running pod of the role.
local function services_of_role(backends, role)
  local is_chosen = {}
  for _, backend in ipairs(backends) do
    if has_role(backend.nodes, role) then is_chosen[backend.service.name] = true end
  end
  return is_chosen
end

--- Returns what one controller's backends select together, as c:clients names it.
local function name_backends(backends)
  local controller, is_selected = backends[1].controller, {}
  for _, backend in ipairs(backends) do
    if backend.is_whole then return { controller.name } end
    for _, node in ipairs(backend.nodes) do is_selected[node] = true end
  end
  return list.map(controller.setup.nodes,
    function(node) return is_selected[node] and "pod/" .. node.name end)
end

--- Returns what each Service selects of one controller. Services that give every pod an address of its own count as
--- one, because nobody expects them to answer while their pod restarts.
---@param backends import.Backend[]
---@return preflight.Route[]
local function name_routes(backends)
  local controller = backends[1].controller
  local function is_single(backend) return not backend.is_whole and #backend.nodes == 1 end
  local singles = list.map(backends, function(backend) return is_single(backend) and backend end)
  local has_one_each = singles[1] and #name_backends(singles) == #controller.setup.nodes
  return list.map(list.group(backends, function(backend)
    return has_one_each and is_single(backend) and singles or backend.service
  end), function(group)
    return { service = group[1].service.name, backends = name_backends(group) }
  end)
end

--- Sets `field` in the controllers behind the Services, and notes what is assumed.
local function route(backends, field, is_chosen, requests, default)
  local names, service_names = {}, {}
  local chosen = list.map(backends, function(backend)
    local nodes = backend.nodes[1] and backend.nodes or { backend.controller.new_pod }
    return is_chosen[backend.service.name] and not has_role(nodes, "compactor") and backend
  end)
  for _, backend in ipairs(chosen) do
    job.append_unique(service_names, backend.service.name, math.huge)
  end
  for _, group in ipairs(list.group(chosen, function(backend) return backend.controller end)) do
    local own = name_backends(group)
    group[1].controller[field] = name_routes(group)
    table.move(own, 1, #own, #names + 1, names)
  end
  if names[1] then
    job.note("assumed", "clients send %s only to %s, through Service %s", requests, job.join(names),
      job.join(service_names))
  else
    job.note("assumed", "clients send %s to all ready %s, since no Service with a cluster IP "
      .. "selects them", requests, default)
  end
end

--- Sets `write_routes` and `query_routes` in the controllers. Call it once their pods have roles.
---@param controllers table[]
function services.route(controllers)
  local has_readers = false
  for _, controller in ipairs(controllers) do
    local nodes = controller.setup.nodes
    has_readers = has_readers or has_role(nodes[1] and nodes or { controller.new_pod }, "reader")
  end
  endpoints.check(controllers, list_backends(controllers))
  local backends = list.filter(list_backends(controllers, true),
    function(backend) return backend.admits_clients end)
  local for_writes = services_of_role(backends, "writer")
  local for_queries = services_of_role(backends, "reader")
  for name in pairs(for_writes) do
    local is_named_for_queries = next(for_queries) and value.contains("-" .. name, "-quer", "-read")
    if is_named_for_queries or not has_readers then for_queries[name] = true end
  end
  route(backends, "query_routes", for_queries, "queries", "pods")
  route(backends, "write_routes", for_writes, "writes", "writers")
end

return services

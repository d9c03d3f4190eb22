-- Derives from the Services of the input which workloads take the writes and the queries of clients.
--
-- Manifests do not say what a client sends to a Service. One that selects writers is assumed to take writes, and one
-- that selects readers to take queries. Without such a Service, clients use every pod that can serve them.
local job = require "sim.import.job"
local list = require "sim.base.lua.list"

local services = {}

local function has_role(controller, role)
  for _, node in ipairs(controller.setup.nodes) do
    if node.role == role then return true end
  end
  return #controller.setup.nodes == 0 and controller.new_pod.role == role
end

--- Returns the set of the client Services that select a running pod of the role.
local function services_of_role(controllers, role)
  local is_chosen = {}
  for _, controller in ipairs(controllers) do
    local is_selected = controller.replicas > 0 and has_role(controller, role)
    for _, name in ipairs(is_selected and controller.client_services or {}) do
      is_chosen[name] = true
    end
  end
  return is_chosen
end

--- Sets `field` in the controllers behind the Services, and notes what is assumed.
local function route(controllers, field, is_chosen, requests, default)
  local service_names = {}
  local names = list.map(controllers, function(controller)
    for _, name in ipairs(controller.client_services) do
      if is_chosen[name] and not has_role(controller, "compactor") then
        controller[field] = true
        job.append_unique(service_names, name, math.huge)
      end
    end
    return controller[field] and controller.name
  end)
  if names[1] then
    job.note("assumed", "clients send %s only to %s, through Service %s", requests, job.join(names),
      job.join(service_names))
  else
    job.note("assumed", "clients send %s to all ready %s, since the input has no Service with a "
      .. "cluster IP for them", requests, default)
  end
end

--- Sets `has_write_service` and `has_query_service` in the controllers. Call it once their pods have roles.
---@param controllers table[]
function services.route(controllers)
  local for_writes = services_of_role(controllers, "writer")
  local for_queries = services_of_role(controllers, "reader")
  local has_readers = list.map(controllers, function(each) return has_role(each, "reader") end)[1]
  for name in pairs(for_writes) do
    local is_named_for_queries = next(for_queries) and (name:find("quer") or name:find("read"))
    if is_named_for_queries or not has_readers then for_queries[name] = true end
  end
  route(controllers, "has_query_service", for_queries, "queries", "pods")
  route(controllers, "has_write_service", for_writes, "writes", "writers")
end

return services

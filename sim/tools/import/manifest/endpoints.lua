-- Finds Services, Ingresses and HTTPRoutes through which clients would not reach the pods that were meant.
local Field = require "sim.tools.import.manifest.field"
local address = require "sim.tools.import.workload.address"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local related = require "sim.tools.import.manifest.related"
local roles = require "sim.tools.import.workload.roles"
local selection = require "sim.tools.import.workload.selection"
local value = require "sim.tools.import.value"
local versions = require "sim.tools.import.workload.versions"

local endpoints = {}

local contains = value.contains

--- A Service that selects pods of the cluster.
---@class import.Selected
---@field service table its document
---@field backends import.Backend[]
---@field controller table the first one with running pods, or else the first
---@field has_role table<string, boolean> the roles of the running pods that it selects
---@field is_for_clients? boolean it has a cluster IP, and a port that is not only for peers
---@field is_routed? boolean an Ingress or HTTPRoute sends requests to it

local function report(controller, code, document, problem)
  problem.name, problem.object = problem.name or document.name, document.number
  controller.setup:problem(code, problem)
end

local function doubt(kind, document, template, ...)
  job.doubt({ kind, document.name }, document, "%s %s " .. template, document.kind, document.name,
    ...)
end

--- Returns what the name of a Service says of its purpose: "reader", "writer", "metrics" or nil.
local function named_purpose(controller, service)
  local application, name = roles.application_name(controller.name), "-" .. service.name
  if value.starts_with(service.name, application) then name = service.name:sub(#application + 1) end
  local reads = contains(name, "-quer", "-read")
  local writes = contains(name, "-writ", "-ingest")
  return contains(name, "-metric", "-monitor", "-export") and "metrics"
    or reads ~= writes and (reads and "reader" or "writer") or nil
end

--- Returns true if two words differ in at most two adjacent characters, or one extends the other.
local function resembles(left, right)
  left, right = left:lower(), right:lower()
  local shortest, same = math.min(#left, #right), 0
  while same < shortest and left:byte(same + 1) == right:byte(same + 1) do same = same + 1 end
  local prefix = same
  while same < shortest and left:byte(prefix - same - 1) == right:byte(prefix - same - 1) do
    same = same + 1
  end
  return same >= 2 and (same == shortest or same >= math.max(#left, #right) - 2)
end

-- Selectors

--- Returns the keys of the selector that the controller's pods do not have with that value.
local function differing_keys(controller, selector)
  local labels = related.labels(controller.document)
  return list.filter(json.keys(selector), function(key) return labels[key] ~= selector[key] end)
end

--- Returns the controller and the correction, if exactly one label of one workload would make the selector right.
local function find_correction(controllers, selector, is_meant)
  local found = list.map(controllers, function(controller)
    local keys = differing_keys(controller, selector)
    local label = #keys == 1 and related.labels(controller.document)[keys[1]]
    return type(label) == "string" and is_meant(controller, label, value.scalar(selector[keys[1]]))
      and { controller, keys[1], label }
  end)
  local problem = { field = "spec.selector" }
  if #found > 0 and (#found == 1 or found[1][3] == found[#found][3]) then
    problem.key, problem.correction = native.printable(found[1][2]), native.printable(found[1][3])
  end
  return found[1] and found[1][1], problem
end

--- Returns true if the selector has a key that no pod template has, as when an operator labels the primary.
local function expects_added_label(controller, selector)
  local labels, keys = related.labels(controller.document), differing_keys(controller, selector)
  for _, key in ipairs(keys) do
    if labels[key] ~= nil then return false end
    for own, label in pairs(labels) do
      if label == selector[key] and selector[own] == nil then return false end -- a wrong key
    end
  end
  return true
end

local function targets_http_port(controller, service)
  local setup = controller.setup
  for _, entry in ipairs(value.list(service.value, "spec.ports")) do
    local port = address.resolve_port(setup, address.target_port(entry))
    if port ~= 0 and port == address.http_port(setup) then return true end
  end
  return false
end

local function is_typo(_, label, wanted) return resembles(label, wanted) end

--- Returns the controllers whose labels are nearest to a Service's selector. A typo or its name breaks a tie.
local function list_meant(controllers, service)
  local selector = value.map(service.value, "spec.selector")
  local function distance(controller)
    local is_hinted = find_correction({ controller }, selector, is_typo)
      or named_purpose(controller, service) == controller.new_pod.role
    return 4 * #differing_keys(controller, selector) + (is_hinted and 0 or 2)
      + (expects_added_label(controller, selector) and 1 or 0)
  end
  return list.group(list.sort_by(list.copy(controllers), distance), distance)[1]
end

--- Judges a Service that selects no pod of the input. It is meant for the cluster if it has the pods' HTTP port, and
--- also their name, nearly their labels, or the name of a role that no other Service has. Then it gets `meant`.
local function check_empty_service(controllers, service, is_served)
  local selector = value.map(service.value, "spec.selector")
  local nearest, problem = find_correction(controllers, selector, is_typo)
  local controller = nearest or list.sort_by({ table.unpack(controllers) }, function(each)
    return #differing_keys(each, selector), expects_added_label(each, selector) and 1 or 0
  end)[1]
  local has_name = contains("-" .. service.name .. "-",
    "-" .. roles.application_name(controller.name) .. "-")
  local is_related = nearest or has_name
    or #differing_keys(controller, selector) < #json.keys(selector)
  local has_port = targets_http_port(controller, service)
  local purpose = named_purpose(controller, service)
  local is_for_cluster = is_related or purpose and not is_served[purpose]
  if not json.keys(selector)[1] then -- Its endpoints may be listed in another object.
    is_for_cluster = (is_for_cluster or not next(is_served))
      and not related.find(controller, "Endpoints", service.name)[1]
      and not related.find(controller, "EndpointSlice")[1]
  end
  if has_port and is_for_cluster and purpose ~= "metrics" then
    service.meant = list_meant(controllers, service)
    if is_related and not expects_added_label(controller, selector) then
      problem.meant_workload = not nearest and service.meant[1].name or nil
      return report(controller, "service_selects_none", service, problem)
    end
    service.meant[1].setup:fail_service(service, job.doubt({ "service-selector", service.name },
      service, "Service %s selects no pod, so its clients reach nothing.", service.name))
  elseif has_port and (is_related or purpose or not next(is_served))
    or has_name and purpose ~= "metrics" and (purpose or nearest) then
    doubt("service-selector", service, "selects none of the simulated pods, so the verdict does \z
      not hold for its clients. Check its selector.")
  end
end

local function check_roles(selected, controllers, is_served)
  local service, controller = selected.service, selected.controller
  local purpose = named_purpose(controller, service)
  local meant = list.filter(controllers, function(each)
    return each.new_pod.role == purpose and each.replicas > 0
  end)
  if not next(selected.has_role) and controller.new_pod.role ~= "compactor" then
    report(controller, "service_without_pods", service, { is_about_absent_pods = true,
      field = "spec.selector", is_doubtful = is_served[controller.new_pod.role] })
  elseif meant[1] and not selected.has_role[purpose] and not is_served[purpose] then
    local _, problem = find_correction(meant, value.map(service.value, "spec.selector"),
      function() return true end)
    problem.role = purpose
    report(meant[1], "service_wrong_role", service, problem)
  elseif purpose == "writer" and meant[1] and not selected.has_role.writer then
    doubt("service-role", service, "is named for writes, but selects no writer.")
  elseif selected.has_role.compactor and (selected.has_role.reader or selected.has_role.writer)
    and purpose ~= "metrics" then
    doubt("service-role", service,
      "also selects compactors. The simulation sends them no requests.")
  end
end

-- Ports

--- Returns the number of the port that a pod declares under this name or number, or nil.
local function declared_port(pod, target)
  for _, key in ipairs { "containers", "initContainers" } do
    for _, container in ipairs(value.list(pod, "spec." .. key)) do
      for _, port in ipairs(value.list(container, "ports")) do
        local number = value.at(port, "containerPort")
        if target == number or target == value.at(port, "name") then return number end
      end
    end
  end
end

--- Returns "http", "peer", "flight", "sidecar", "closed" or "unknown" for an entry of a Service's `ports`.
local function classify_port(setup, entry)
  local target, http_port = address.target_port(entry), address.http_port(setup)
  local port, protocol = address.resolve_port(setup, target), value.text(entry, "protocol")
  local is_tcp = protocol == "" or protocol == "TCP"
  if port == http_port and port ~= 0 then return is_tcp and "http" or "closed" end
  for _, kind in ipairs(address.PEER_PORTS) do
    if port == address.port(setup, kind.bound, kind.default) and port ~= 0 then
      return value.at(entry, "port") == http_port and "closed" or "peer"
    end
  end
  if is_tcp and port == versions.flight_sql_port(setup) then return "flight" end
  if address.is_shared(setup) and declared_port(setup.pod, target) then return "sidecar" end
  local is_unnamed = type(target) == "string" and port == 0
  local may_listen = http_port == 0 or address.is_shared(setup)
    or setup:may_differ(address.http_variable(setup))
  return may_listen and not is_unnamed and "unknown" or "closed"
end

local function report_closed_port(controller, service, entry, index)
  local setup, target = controller.setup, address.target_port(entry)
  local port, variable = address.http_port(setup), address.http_variable(setup)
  local is_protocol = port ~= 0 and address.resolve_port(setup, target) == port
  local is_public = port ~= 0 and setup:may_show(variable)
  report(controller, "service_closed_port", service, { field = "spec.ports." .. index,
    port = native.printable(value.scalar(target)
      .. (is_protocol and "/" .. value.text(entry, "protocol") or "")),
    key = is_protocol and "protocol" or "targetPort",
    correction = is_protocol and "TCP" or is_public and port or nil })
end

--- Returns the set of the classes of the Service's ports.
local function check_ports(controller, service)
  local ports, has = Field.root(service):at("spec.ports"), {}
  local entries = value.list(service.value, "spec.ports")
  local classes = list.map(entries,
    function(entry) return classify_port(controller.setup, entry) end)
  service.other_ports = service.other_ports or {}
  for index, class in ipairs(classes) do
    has[class], service.other_ports[index] = true, service.other_ports[index] or class ~= "http"
  end
  ports:use()
  for index, class in ipairs(classes) do
    local is_for_metrics = contains(value.text(entries[index], "name"), "metric")
      or named_purpose(controller, service) == "metrics"
    if class == "closed" and not (has.http or has.sidecar or has.unknown or is_for_metrics) then
      report_closed_port(controller, service, entries[index], index)
      break
    elseif (class == "closed" or class == "unknown") and not (is_for_metrics and has.http) then
      doubt("service-port", service, "targets port %s, on which the pods may not listen.",
        native.printable(value.scalar(address.target_port(entries[index]))))
    end
  end
  return has
end

-- Other endpoints

--- A pod is not an endpoint of a named targetPort that it does not declare.
local function check_other_pods(selected, others)
  local service, setup = selected.service, selected.controller.setup
  local entry = list.filter(value.list(service.value, "spec.ports"),
    function(each) return classify_port(setup, each) == "http" end)[1]
  local target = address.target_port(entry)
  for _, other in ipairs(others) do
    local pod = related.template(other)
    if related.is_behind(service, value.map(pod, "metadata.labels"))
      and selection.may_share_namespace(service, other)
      and (type(target) ~= "string" or declared_port(pod, target)) then
      return report(selected.controller, "service_other_pods", service, { field = "spec.selector",
        other = other.kind .. " " .. other.name, is_doubtful = declared_port(pod, target) ~= nil })
    end
  end
end

local function check_traffic(selected, has_port)
  local service, controller = selected.service, selected.controller
  local spec = Field.root(service):at("spec")
  local kind, publishes = value.text(spec.value, "type"), spec:at("publishNotReadyAddresses")
  if publishes:use() == true and value.has(controller.setup.container, "readinessProbe")
    and named_purpose(controller, service) ~= "metrics" then
    -- Peers may depend on the unready addresses, so the Service must then be split.
    local is_for_peers = has_port.peer or not selected.backends[1].is_whole
      or value.text(controller.spec.value, "serviceName") == service.name
    local problem = { field = "spec.publishNotReadyAddresses",
      is_doubtful = is_for_peers and not selected.is_routed }
    if not is_for_peers then problem.correction = false end
    report(controller, "service_unready_pods", service, problem)
  end
  if spec:at("internalTrafficPolicy"):use() == "Local" then
    report(controller, "service_local_traffic", service, { field = "spec.internalTrafficPolicy",
      correction = "Cluster",
      is_doubtful = selected.is_routed or kind ~= "" and kind ~= "ClusterIP" })
  end
  if kind == "NodePort" and spec:at("externalTrafficPolicy"):use() == "Local" then
    doubt("service-traffic", service, "has externalTrafficPolicy: Local, so a Node without a \z
      ready pod drops the requests to its node port.")
  end
end

-- Ingresses and HTTPRoutes

--- Calls `visit(path, name, port, key)` for each reference to a Service. The mapping at `path` has the port at `key`.
local function visit_references(member, path, visit)
  local last = path:match("([%a]+)[.%d]*$")
  if last == "service" and json.is_object(value.at(member, "port")) then
    local key = value.has(member, "port.name") and "name" or "number"
    visit(path .. ".port", value.shown(member, "name"), member.port[key], key)
  elseif last == "backendRefs" and json.is_object(member) then
    if (member.kind or "Service") == "Service" and not member.namespace then
      visit(path, value.shown(member, "name"), member.port, "port")
    end
  elseif type(member) == "table" then
    for _, key in ipairs(json.keys(member)) do
      visit_references(member[key], path .. "." .. key, visit)
    end
  end
end

local function check_route(route, selected_by_name, is_service)
  visit_references(route.value.spec, "spec", function(path, name, port, key)
    local selected = selected_by_name[name]
    if not selected then
      local is_similar = false
      for known in pairs(is_service[name] and {} or selected_by_name) do
        is_similar = is_similar or resembles(known, name)
      end
      return is_similar
        and doubt("route", route, "names Service %s, which is not in the input.", name)
    elseif not selection.may_share_namespace(route, selected.service) then
      return
    end
    local entries = value.list(selected.service.value, "spec.ports")
    local own_key = key == "name" and key or "port"
    selected.is_routed = true
    for _, entry in ipairs(entries) do
      if value.at(entry, own_key) == port then return end
    end
    local only = #entries == 1 and value.at(entries[1], own_key) or nil
    report(selected.controller, "route_unknown_port", route, { kind = route.kind, service = name,
      port = native.printable(value.scalar(port)), field = path, key = key,
      correction = math.type(only) and only
        or type(only) == "string" and native.printable(only) or nil })
  end)
end

-- All Services

local function group_by_service(backends)
  local groups = list.group(backends, function(backend) return backend.service end)
  return list.map(groups, function(group)
    local selected = { service = group[1].service, backends = group, has_role = {} }
    for _, backend in ipairs(group) do
      for _, node in ipairs(backend.nodes) do selected.has_role[node.role] = true end
      selected.controller = selected.controller or backend.nodes[1] and backend.controller
      selected.is_for_clients = selected.is_for_clients or backend.admits_clients
    end
    selected.controller = selected.controller or group[1].controller
    return selected
  end)
end

local function check_selected(selected, controllers, is_served, others)
  local has_port = {}
  if value.at(selected.service.value, "spec.clusterIP") == "None" and not selected.is_routed then
    return
  end
  for _, backend in ipairs(selected.backends) do
    for class in pairs(backend.controller.setup.program
      and check_ports(backend.controller, selected.service) or {}) do
      has_port[class] = true
    end
  end
  if has_port.http then
    check_other_pods(selected, others)
    check_traffic(selected, has_port)
  end
  if has_port.http or selected.is_for_clients and not next(has_port) then
    check_roles(selected, controllers, is_served)
  end
end

local function selects_other_pods(controller, service)
  local selector = value.map(service.value, "spec.selector")
  return json.keys(selector)[1] and related.any_selected(controller, { matchLabels = selector },
    function(document) return related.is_behind(service, related.labels(document)) end)
end

---@param controllers table[]
---@param backends import.Backend[] those of all Services
function endpoints.check(controllers, backends)
  local all, by_name, is_served, is_own = group_by_service(backends), {}, {}, {}
  for _, selected in ipairs(all) do
    by_name[selected.service.name], is_own[selected.service] = selected, true
    for role in pairs(selected.is_for_clients and selected.has_role or {}) do
      is_served[role] = true
    end
  end
  local first, is_service, is_workload_name = controllers[1], {}, {}
  for _, controller in ipairs(controllers) do
    is_own[controller.document] = true
    is_workload_name[controller.name] = true
    is_workload_name[value.text(controller.spec.value, "serviceName")] = true
  end
  for _, service in ipairs(related.find(first, "Service")) do
    local spec = service.value.spec
    is_service[service.name] = true
    -- references.lua reports a wrong selector in a Service that has the name of a workload.
    local is_reported = is_workload_name[service.name] and value.has(spec, "selector")
    if not (is_own[service] or is_reported) and value.at(spec, "clusterIP") ~= "None"
      and value.at(spec, "type") ~= "ExternalName" and not selects_other_pods(first, service) then
      check_empty_service(controllers, service, is_served)
    end
  end
  for _, kind in ipairs { "Ingress", "HTTPRoute" } do
    for _, route in ipairs(related.find(first, kind)) do check_route(route, by_name, is_service) end
  end
  local others = list.filter(first.documents, function(document)
    return not (is_own[document] or document.is_replaced)
      and value.at(document.value, "spec.replicas") ~= 0 and related.template(document)
  end)
  for _, selected in ipairs(all) do check_selected(selected, controllers, is_served, others) end
end

return endpoints

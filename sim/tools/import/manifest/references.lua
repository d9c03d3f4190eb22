-- Finds references that lead nowhere: selectors, volumeMounts and advertised addresses.
local Setup = require "sim.tools.import.workload.setup"
local address = require "sim.tools.import.workload.address"
local container = require "sim.tools.import.workload.container"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local related = require "sim.tools.import.manifest.related"
local roles = require "sim.tools.import.workload.roles"
local value = require "sim.tools.import.value"

local references = {}

local contains, starts_with = value.contains, value.starts_with

-- Selectors

--- A StatefulSet adds the name and the index of each pod as labels.
local function is_added_label(key) return contains(key, "kubernetes.io/pod-") end

--- Returns how many labels of the selector the document's pods have with the same value, and how many with any.
local function count_labels(document, selector)
  local labels, equal_count, known_count = related.labels(document), 0, 0
  for _, key in ipairs(json.keys(selector)) do
    local is_added = is_added_label(key)
    if is_added or value.has_key(labels, key) then
      known_count = known_count + 1
      if is_added or labels[key] == selector[key] then equal_count = equal_count + 1 end
    end
  end
  return equal_count, known_count
end

local function has_similar_name(controller, document)
  return starts_with(controller.name, document.name) or starts_with(document.name, controller.name)
    or starts_with(document.name, roles.application_name(controller.name) .. "-")
      and not roles.in_name(document.name)
end

local function selects_any_pod(controller, selector)
  local required = value.new_map()
  for _, key in ipairs(json.keys(selector)) do
    if not is_added_label(key) then value.put(required, key, selector[key]) end
  end
  return related.any_selected(controller, { matchLabels = required }, function(document)
    return count_labels(document, selector) == #json.keys(selector)
  end)
end

--- A Service is meant for a workload if it has its name or its serviceName, and probably if it is headless and the
--- names are similar. endpoints.lua judges the other Services.
local function check_service(controller, service)
  local selector = value.map(service.value, "spec.selector")
  local equal_count, known_count = count_labels(controller.document, selector)
  local is_governing = value.text(controller.spec.value, "serviceName") == service.name
  local is_similar = service.name == controller.name
    or value.at(service.value, "spec.clusterIP") == "None" and has_similar_name(controller, service)
  if equal_count == #json.keys(selector) then return end
  if is_governing or is_similar and not selects_any_pod(controller, selector) then
    -- An operator may add a label, such as that of a leader, to running pods.
    local may_get_label = equal_count > 0 and equal_count == known_count
    local is_meant = is_governing or service.name == controller.name
    local item = controller.setup:problem("wrong_service_selector",
      { name = service.name, field = "spec.selector", object = service.number,
        is_doubtful = may_get_label or not is_meant })
    if is_meant and not selects_any_pod(controller, selector) then
      service.meant = list.extend(service.meant or {}, { controller })
      if item then controller.setup:fail_service(service, item) end
    end
  end
end

--- The kubelet sets NAME_PORT=tcp://... for each Service with a cluster IP, unless the container sets that variable.
local function check_service_links(controller)
  local setup, service = controller.setup, related.find(controller, "Service", "arc-server")[1]
  if service and value.at(service.value, "spec.clusterIP") ~= "None" and setup.program == "arc"
    and value.at(setup.pod, "spec.enableServiceLinks") ~= false
    and not setup.variables.ARC_SERVER_PORT then
    local item = setup:doubt("service-links", nil,
      "Kubernetes sets ARC_SERVER_PORT to a URL because of Service arc-server, "
      .. "and Arc reads that as its HTTP port. Set enableServiceLinks: false.")
    item.failure = not (setup:may_differ() or setup.start.settings.ARC_SERVER_PORT)
      and setup:failure("Set enableServiceLinks: false, or rename the Service.") or nil
  end
end

local function check_budget(controller, budget)
  local selector = value.at(budget.value, "spec.selector")
  local function is_selected(document)
    return related.template(document) and related.selects(selector, { document = document })
  end
  if not has_similar_name(controller, budget)
    or json.is_object(selector) and related.any_selected(controller, selector, is_selected) then
    return
  end
  controller.setup:note("warning", "PodDisruptionBudget %s selects none of the pods, so it does "
    .. "not limit evictions.", budget.name)
end

-- Advertised addresses

--- Returns the code of the problem that keeps peers from reaching a pod at the address, and whether it is doubtful.
local function host_mistake(controller, text)
  local domain = text:match("^[^.:]*(.*)")
  if contains(text, "$") then
    return "address_unexpanded"
  elseif not contains(text, Setup.POD, Setup.UNKNOWN) then
    return controller.replicas > 1 and "address_shared", domain == text
  end
  local label, rest = domain:match("^%.([^.:]*)(.*)")
  if not label or contains(text, Setup.UNKNOWN) or contains(domain, Setup.POD)
    or related.find(controller, "Service", controller.name .. "-0")[1] then
    return nil -- The address is not of the form POD.SERVICE, or each pod has a Service of its own.
  end
  local service = related.find(controller, "Service", label)[1]
  if value.text(controller.spec.value, "serviceName") ~= label then
    -- Any other domain may be served by a DNS server outside the cluster.
    local may_be_external = rest:find("^%.") and not contains(rest:sub(2), ".svc")
    return "address_wrong_service",
      not service and (not controller.headless_service or may_be_external)
  end
  local mistake, is_doubtful = address.namespace_mistake(controller.setup, rest)
  if mistake then return "address_" .. mistake, is_doubtful end
  if not service then
    controller.setup:doubt("governing-service", nil,
      "Service %s is not in the input, and the pods have no DNS "
      .. "names without it. The simulation assumes a headless Service without "
      .. "publishNotReadyAddresses.", value.shown(controller.spec.value, "serviceName"))
  end
  -- Kubernetes requires a headless Service, but CoreDNS also answers for others.
  return service and value.at(service.value, "spec.clusterIP") ~= "None" and "address_not_headless",
    true
end

local function check_port(setup, kind)
  local advertised = address.port(setup, kind.advertised, 0)
  local bound = address.port(setup, kind.bound, kind.default)
  if advertised == 0 or bound == 0 or advertised == bound then return end
  setup:problem(("wrong_%s_port"):format(kind.code), {
    variable = kind.advertised, depends_on = kind.bound, port = kind.default,
    is_doubtful = setup.settings[kind.advertised].is_in_command or address.is_shared(setup)
      or setup:may_differ(kind.bound) })
end

--- Stops at the first host that is certainly wrong, because both addresses usually have the same mistake.
local function check_addresses(controller)
  local setup = controller.setup
  for _, kind in ipairs(address.PEER_PORTS) do
    local setting, mistake, is_doubtful = setup:nonempty(kind.advertised), nil, nil
    if setting then mistake, is_doubtful = host_mistake(controller, setting.text) end
    mistake = mistake or address.is_loopback(setup, kind.advertised) and "address_loopback"
    if mistake then
      is_doubtful = is_doubtful or setting.is_in_command or setup:may_differ(kind.advertised)
      setup:problem(mistake, { variable = kind.advertised, kind = controller.kind,
        name = value.shown(controller.spec.value, "serviceName"), is_doubtful = is_doubtful })
      if not is_doubtful then return end
    end
    check_port(setup, kind)
  end
end

-- Volumes

local function check_mount_names(controller, key)
  local setup, names = controller.setup, {}
  for _, volume in ipairs(value.list(setup.pod, "spec.volumes")) do
    names[value.text(volume, "name")] = true
  end
  for _, claim in ipairs(controller.claims) do names[value.text(claim, "metadata.name")] = true end
  for number, spec in ipairs(value.list(controller.pod_spec.value, key)) do
    for index, mount in ipairs(value.list(spec, "volumeMounts")) do
      if not names[value.text(mount, "name")] then
        return setup:problem("unknown_volume", { name = value.shown(mount, "name"),
          field = ("spec.template.spec.%s.%d.volumeMounts.%d.name"):format(key, number, index) })
      end
    end
  end
end

--- Reports a mounted claim if the files are on no volume. The claim may have another purpose if the configuration
--- mentions its path.
local function check_claim_is_used(controller)
  local setup = controller.setup
  local mount, index = container.guess_data_mount(setup, controller.claims)
  if not mount or not container.mounts_claim(setup, controller.claims, mount)
    or not setup:knows_data_directory() or container.find_mount(setup, setup:data_directory()) then
    return
  end
  local path = Setup.clean_path(value.text(mount, "mountPath"))
  local file = container.read_file(setup, setup:absolute_path("arc.toml"))
  local is_mentioned = contains(setup.command, path) or file and contains(file, '"' .. path)
  for _, text in pairs(setup.variables) do
    is_mentioned = is_mentioned or starts_with(text, path)
  end
  setup:problem("unused_claim", { name = value.shown(mount, "name"), path = native.printable(path),
    field = ("volumeMounts.%d.mountPath"):format(index),
    is_doubtful = is_mentioned or setup:may_differ() })
end

---@param controller table
function references.check(controller)
  local selector = value.at(controller.spec.value, "selector")
  if selector == nil or related.selects(selector, controller) then
    for _, service in ipairs(related.find(controller, "Service")) do
      check_service(controller, service)
    end
  else
    controller.setup:problem("wrong_selector",
      { kind = controller.kind, field = "spec.template.metadata.labels" })
  end
  for _, budget in ipairs(related.find(controller, "PodDisruptionBudget")) do
    check_budget(controller, budget)
  end
  if not controller.setup.is_standalone then check_addresses(controller) end
  check_service_links(controller)
  check_mount_names(controller, "initContainers")
  check_mount_names(controller, "containers")
  check_claim_is_used(controller)
end

return references

-- Finds DNS names of peers that Kubernetes would not publish. references.lua checks the form of these names.
local Setup = require "sim.tools.import.workload.setup"
local address = require "sim.tools.import.workload.address"
local related = require "sim.tools.import.manifest.related"
local value = require "sim.tools.import.value"

local dns = {}

local SEEDS = "ARC_CLUSTER_SEEDS"

--- Returns the setting that advertises a name of the form POD.SERVICE, or nil.
local function find_advertised_name(setup, service_name)
  for _, kind in ipairs(address.PEER_PORTS) do
    local setting = setup:nonempty(kind.advertised)
    if setting and setting.text:match("^" .. Setup.POD .. "%.([^.:]+)") == service_name then
      return kind.advertised
    end
  end
end

--- Reports a governing Service that the input lacks although it has other Services of the pods.
local function check_governing_service(controller)
  local setup, name = controller.setup, value.shown(controller.spec.value, "serviceName")
  -- The list begins with serviceName, whether or not that Service exists.
  if name == "" or #setup.services < 2 or related.find(controller, "Service", name)[1] then
    return
  end
  local variable = find_advertised_name(setup, name)
  if variable then
    setup:problem("no_governing_service", { name = name, field = "spec.serviceName",
      is_doubtful = setup:may_differ(variable) })
  end
end

--- Warns if peers can resolve a pod's name only while it is ready, although it may need them to become ready.
local function check_unready_pods_are_published(controller)
  local setup, service = controller.setup, controller.headless_service
  if service and value.at(service.value, "spec.publishNotReadyAddresses") ~= true
    and value.has(setup.container, "readinessProbe")
    and find_advertised_name(setup, service.name) then
    setup:note("warning", "Service %s lacks publishNotReadyAddresses: true, so peers cannot reach \z
      a pod that is not ready. Pods that restart together may never elect a leader.",
      value.shown(service.value.metadata, "name"))
  end
end

--- Returns true if the seed address has the form of a name of the cluster's pods, but no pod has that name.
local function names_no_pod(seed, by_name, by_service)
  local host, service = seed:match("^([^.:]*)%.?([^.:]*)")
  local stem, digits = host:match("^(.*)%-(%d+)$")
  local owner, ordinal = by_name[stem], tonumber(digits or "")
  if not owner then return by_service[service] ~= nil and by_service[host] == nil end
  return ordinal < owner.first_ordinal or ordinal >= owner.first_ordinal + owner.replicas
end

--- One seed address that answers is enough to join.
local function check_seeds(setup, by_name, by_service)
  local seeds = setup:value(SEEDS, "")
  if not seeds:find("%w") or setup.settings[SEEDS].is_in_command then return end
  for seed in seeds:gmatch("[^,%s]+") do
    if not names_no_pod(seed, by_name, by_service) then return end
  end
  setup:problem("seed_no_pod", { variable = SEEDS, is_doubtful = setup:may_differ(SEEDS) })
end

---@param controllers table[]
function dns.check(controllers)
  local by_name, by_service, has_others = {}, {}, false
  for _, controller in ipairs(controllers) do
    if controller.kind == "StatefulSet" then
      by_name[controller.name] = controller
      by_service[value.text(controller.spec.value, "serviceName")] = controller
    end
    has_others = has_others or controller.kind ~= "StatefulSet"
      and value.has(controller.setup.pod, "spec.subdomain")
  end
  by_service[""] = nil
  for _, controller in ipairs(controllers) do
    if not controller.setup.is_standalone then
      check_governing_service(controller)
      check_unready_pods_are_published(controller)
      check_seeds(controller.setup, by_name, has_others and {} or by_service)
    end
  end
end

return dns

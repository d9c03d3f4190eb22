-- Reads one StatefulSet or Deployment into the model.
local Container = require "sim.import.workload.container"
local Field = require "sim.import.manifest.field"
local configuration = require "sim.import.workload.configuration"
local list = require "sim.import.list"
local model = require "sim.import.manifest.model"
local native = require "sim.import.native"
local pod = require "sim.import.workload.pod"
local probes = require "sim.import.workload.probe"
local related = require "sim.import.manifest.related"
local value = require "sim.import.value"
local volume = require "sim.import.manifest.volume"

local text = value.text

local NAME_BYTES_MAX = 63
local NAMES_SHOWN_MAX = 10
local TOLERATIONS_MAX = 100
local HANDLERS = { "httpGet", "exec", "tcpSocket", "grpc" }

---- The pod template ----

local function read_probe(setup, field)
  if field.value == nil then return nil end
  local handler = list.find(HANDLERS, function(key) return field:at(key).value ~= nil end)
  if not handler then field:refuse("has none of httpGet, exec, tcpSocket and grpc") end
  local probe = { path = field:at(handler):fact(probes.path(setup, field.key)) }
  for _, key in ipairs(model.PROBE_NUMBERS) do probe[key] = field:at(key):number() end
  if model.value(probe.successThreshold, 1) > 1 and field.key ~= "readinessProbe" then
    field:at("successThreshold"):refuse("must be 1")
  end
  return probe
end

local function read_stop(controller, spec, container)
  local hook = container:at("lifecycle.preStop")
  controller.terminationGracePeriodSeconds = spec:at("terminationGracePeriodSeconds"):number()
  local sleep_s = model.value(hook:at("sleep.seconds"):number(), probes.pre_stop_s(container.value))
  controller.preStop = sleep_s and hook:fact(sleep_s)
end

local function read_anti_affinity(reading, spec)
  local terms = spec:at("affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution")
  for index, term in ipairs(terms:values()) do
    if text(term, "topologyKey") == "kubernetes.io/hostname"
      and related.selects(reading, term.labelSelector) then
      return terms:element(index):fact(true)
    end
  end
end

-- A simulated Node is either unreachable or healthy, so only that taint matters.
local function read_toleration(tolerations)
  for index, toleration in ipairs(list.first(tolerations:values(), TOLERATIONS_MAX)) do
    local key, effect = text(toleration, "key"), text(toleration, "effect")
    local tolerates_all = key == "" and text(toleration, "operator") == "Exists"
    if (tolerates_all or key == "node.kubernetes.io/unreachable")
      and (effect == "" or effect == "NoExecute") then
      local field = tolerations:element(index)
      field:take()
      return field:at("tolerationSeconds"):number() or field:fact("365d")
    end
  end
end

local function read_template(reading)
  local controller, container = reading.controller, reading.container
  local spec = reading.spec:at("template.spec")
  reading.spec:at("template.metadata.labels"):take()
  container:at("name"):take()
  if #spec:at("containers"):values() > 1 and not reading.job.options.container then
    reading.job:note("assumed", "%s: the node is the container %s (--container)", controller.name,
      value.name(container.value, "name"))
  end
  read_stop(controller, spec, container)
  for _, name in ipairs(model.PROBES) do
    controller[name] = read_probe(controller.setup, container:at(name))
  end
  controller.podAntiAffinity = read_anti_affinity(reading, spec)
  controller.tolerationSeconds = read_toleration(spec:at("tolerations"))

  -- configuration.lua has read the remaining fields, and lists the settings that it ignores.
  for _, key in ipairs { "env", "envFrom" } do
    container:at(key):values() -- This refuses anything but a list.
    container:at(key):take()
  end
  container:at("workingDir"):take()
  if container:at("image").value ~= nil then
    controller.image = container:at("image"):fact(value.name(container.value, "image"))
  end
end

---- The controller ----

local function is_zero(amount)
  return amount ~= nil and (amount.value == 0 or amount.value == "0%")
end

local function read_rolling_update(field, is_stateful)
  if field.value == nil then return nil end
  local surge = not is_stateful and field:at("maxSurge"):amount() or nil
  local unavailable = field:at("maxUnavailable"):amount()
  if is_zero(unavailable) and (is_stateful or is_zero(surge)) then
    field:at("maxUnavailable"):refuse(
      is_stateful and "cannot be 0" or "cannot be 0 when maxSurge is 0")
  end
  local partition = is_stateful and field:at("partition"):number() or nil
  return { maxSurge = surge, maxUnavailable = unavailable, partition = partition }
end

local function read_strategy(spec, is_stateful)
  local field = spec:at(is_stateful and "updateStrategy" or "strategy")
  local strategy = {
    type = field:at("type"):word("RollingUpdate", is_stateful and "OnDelete" or "Recreate"),
  }
  if model.value(strategy.type, "RollingUpdate") == "RollingUpdate" then
    strategy.rollingUpdate = read_rolling_update(field:at("rollingUpdate"), is_stateful)
  end
  return strategy
end

local function read_own_fields(controller, spec)
  spec:at("selector"):take()
  controller.strategy = read_strategy(spec, controller.kind == "StatefulSet")
  controller.minReadySeconds = spec:at("minReadySeconds"):number()
  if controller.kind == "Deployment" then
    local paused = spec:at("paused")
    controller.paused = paused.value ~= nil and paused:fact(paused.value == true) or nil
    controller.progressDeadlineSeconds = spec:at("progressDeadlineSeconds"):number()
  else
    local when_scaled = spec:at("persistentVolumeClaimRetentionPolicy.whenScaled")
    controller.podManagementPolicy = spec:at("podManagementPolicy"):word("OrderedReady", "Parallel")
    controller.whenScaled = when_scaled:word("Retain", "Delete")
  end
end

-- Checks the name and the size of a controller against those that were read before it.
local function read_identity(controller, root, earlier)
  local name, replicas = root:at("metadata.name"), root:at("spec.replicas")
  if not controller.name:match("^[%w.-]+$") or #controller.name > NAME_BYTES_MAX then
    name:refuse("is no name of 1 to 63 letters, digits, - and .")
  end
  local pod_count = 0
  for _, other in ipairs(earlier) do
    if other.name == controller.name then name:refuse("is that of another controller, too") end
    pod_count = pod_count + other.replica_count
  end
  controller.replicas = replicas:number()
  controller.replica_count = model.value(controller.replicas, 1)
  if pod_count + controller.replica_count > native.PODS_MAX or #earlier >= native.PODS_MAX then
    replicas:refuse(("makes more than %d pods"):format(native.PODS_MAX))
  end
end

local function refuse_containers(job, containers)
  local all = containers:values()
  if not job.options.container or #all == 0 then containers:refuse("has no container") end
  containers:refuse("has not the container of --container, but: "
    .. list.join(all, NAMES_SHOWN_MAX, function(one) return value.name(one, "name") end))
end

local controllers = {}

--- Fills in all fields of the controller except its roles and nodes.
---@param job import.Job
---@param controller import.Controller has only the fields of import.Workload
---@param document import.Document
---@param by_kind table<string, import.Document[]>
---@param earlier import.Controller[]
function controllers.read(job, controller, document, by_kind, earlier)
  local root = Field.root(document)
  local spec = root:at("spec")
  local containers, pod_template = spec:at("template.spec.containers"), spec:at("template").value
  read_identity(controller, root, earlier)
  local container = pod.main_container(job, pod_template, controller.name)
  if container == nil then refuse_containers(job, containers) end
  controller.place = document.place
  controller.setup = configuration.read(
    Container.new(job, controller, pod_template, container, document.place))
  read_own_fields(controller, spec)

  local reading = {
    job = job, by_kind = by_kind, controller = controller, spec = spec,
    container = containers:find(container),
  }
  controller.volume = volume.read(reading)
  read_template(reading)
  related.read_budgets(reading)
  related.read_services(reading)
end

return controllers

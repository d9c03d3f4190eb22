-- Reads one StatefulSet or Deployment into the model.
local Container = require "sim.import.workload.container"
local Field = require "sim.import.manifest.field"
local configuration = require "sim.import.workload.configuration"
local list = require "sim.import.list"
local model = require "sim.import.manifest.model"
local native = require "sim.import.native"
local pod = require "sim.import.workload.pod"
local related = require "sim.import.manifest.related"
local template = require "sim.import.manifest.template"
local value = require "sim.import.value"
local volume = require "sim.import.manifest.volume"

local NAME_BYTES_MAX = 63
local NAMES_SHOWN_MAX = 10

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
  template.read(reading)
  related.read_budgets(reading)
  related.read_services(reading)
end

return controllers

-- Reads the fields of a StatefulSet or Deployment and of its pod template, other than volumes and configuration.
local job = require "sim.import.job"
local native = require "sim.import.native"
local probe = require "sim.import.workload.probe"
local related = require "sim.import.manifest.related"
local scenario = require "sim.import.workload.scenario"
local value = require "sim.import.value"

local reader = {}

local START_S = 60 -- the time for a pod to start and catch up, on top of its configured delays
local GRACE_S = 30
local PROBE_PERIOD_S = 10
local YEAR_S = 31536000

local add = scenario.add

local function read_rolling_update(controller, field)
  local is_stateful, arguments = controller.kind == "StatefulSet", {}
  local unavailable = field:at("maxUnavailable")
  local surge = is_stateful and 0 or field:at("maxSurge"):count_or_percent(arguments)
  if unavailable:count_or_percent(arguments) == 0 and surge == 0 then
    unavailable:refuse(is_stateful and "cannot be 0" or "cannot be 0 when maxSurge is 0")
  end
  if is_stateful then
    controller.partition = field:at("partition"):number(0, arguments)
    controller.is_held = controller.partition >= controller.replicas
  end
  return scenario.table(arguments) or field.value and "{}"
end

local function read_strategy(controller, key, other_type)
  local strategy, arguments = controller.spec:at(key), {}
  if strategy:at("type"):choice("RollingUpdate", other_type, arguments) then
    controller.is_on_delete = other_type == "OnDelete"
  else
    add(arguments, "rollingUpdate", read_rolling_update(controller, strategy:at("rollingUpdate")))
  end
  add(controller.arguments, key, scenario.table(arguments))
end

--- Reads the fields outside the pod template.
---@param controller table
function reader.read_spec(controller)
  local spec, arguments, retention = controller.spec, controller.arguments, {}
  local is_stateful = controller.kind == "StatefulSet"
  spec:at("selector"):use()
  read_strategy(controller, is_stateful and "updateStrategy" or "strategy",
    is_stateful and "OnDelete" or "Recreate")
  controller.replacement_s = START_S + spec:at("minReadySeconds"):number(0, arguments)
  if not is_stateful then
    controller.is_held = spec:at("paused"):use() == true or controller.replicas == 0
    spec:at("progressDeadlineSeconds"):number(0, arguments)
    return
  end
  controller.first_ordinal = spec:at("ordinals.start"):number(0)
  if controller.first_ordinal > 0 then
    controller.setup:note("warning", "the simulation ignores ordinals.start and numbers the pods "
      .. "from 0. Make sure that the seed addresses use the real ordinals.")
  end
  local scaled = spec:at("persistentVolumeClaimRetentionPolicy.whenScaled")
  spec:at("podManagementPolicy"):choice("OrderedReady", "Parallel", arguments)
  scaled:choice("Retain", "Delete", retention)
  add(arguments, scaled.parent.key, scenario.table(retention))
end

local function use_probe_handler(field)
  for _, key in ipairs { "httpGet", "exec", "tcpSocket", "grpc" } do
    if field:at(key):use() ~= nil then return end
  end
  field:refuse("has none of httpGet, exec, tcpSocket and grpc")
end

local function read_probe(controller, name)
  local field, arguments = controller.container:at(name), {}
  -- Zero means the default, so zero is not written into the scenario.
  local function number(key, default)
    local child = field:at(key)
    return child:number(default, child.value ~= 0 and arguments or nil)
  end
  if field.value == nil then return end
  use_probe_handler(field)
  add(arguments, "path", scenario.quote(probe.path(controller.setup, name)))
  local delay_s = number("initialDelaySeconds", 0)
  local period_s = number("periodSeconds", PROBE_PERIOD_S)
  number("timeoutSeconds")
  local success_count = number("successThreshold", 1)
  number("failureThreshold")
  if success_count > 1 and name ~= "readinessProbe" then
    field:at("successThreshold"):refuse("must be 1")
  end
  controller.replacement_s = controller.replacement_s + delay_s
    + math.min(period_s * success_count, YEAR_S)
  add(controller.arguments, name, scenario.table(arguments))
end

local function read_termination(controller)
  local hook = controller.container:at("lifecycle.preStop")
  controller.replacement_s = controller.replacement_s
    + controller.pod_spec:at("terminationGracePeriodSeconds"):number(GRACE_S, controller.arguments)
  local command_s = probe.pre_stop_sleep_s(controller.container.value)
  local sleep_s = hook:at("sleep.seconds"):number(command_s)
  if sleep_s then
    hook:use()
    add(controller.arguments, "preStop", ('"%ds"'):format(sleep_s))
  end
end

local function read_anti_affinity(controller)
  local terms = controller.pod_spec:at(
    "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution")
  for index, term in ipairs(terms:list()) do
    if value.at(term, "topologyKey") == "kubernetes.io/hostname"
      and related.selects(term.labelSelector, controller) then
      terms:element(index):use()
      add(controller.arguments, "podAntiAffinity", true)
      return
    end
  end
end

--- A simulated Node is either healthy or unreachable, so only the toleration of that taint matters.
local function read_toleration(controller)
  local tolerations = controller.pod_spec:at("tolerations")
  for index, toleration in ipairs(tolerations:list()) do
    local key, effect = value.text(toleration, "key"), value.text(toleration, "effect")
    local is_for_all = key == "" and value.at(toleration, "operator") == "Exists"
    if (is_for_all or key == "node.kubernetes.io/unreachable")
      and (effect == "" or effect == "NoExecute") then
      local field = tolerations:element(index)
      if not field:at("tolerationSeconds"):number(nil, controller.arguments) then
        add(controller.arguments, "tolerationSeconds", '"365d"')
      end
      field:use()
      return
    end
  end
end

--- Reads probes, termination settings, anti-affinity and tolerations.
---@param controller table
function reader.read_pod(controller)
  local container = controller.container
  controller.spec:at("template.metadata.labels"):use()
  if #container.parent:list() > 1 and not native.options.container then
    job.note("assumed", "%s: the node is the container %s (--container)", controller.name,
      value.shown(container.value, "name"))
  end
  read_termination(controller)
  for _, name in ipairs { "startupProbe", "readinessProbe", "livenessProbe" } do
    read_probe(controller, name)
  end
  read_anti_affinity(controller)
  read_toleration(controller)
  -- config.read has already read these fields, and reports the settings that it ignores.
  for _, key in ipairs { "env", "envFrom" } do container:at(key):list() end
  for _, key in ipairs { "name", "env", "envFrom", "image", "workingDir" } do
    container:at(key):use()
  end
end

return reader

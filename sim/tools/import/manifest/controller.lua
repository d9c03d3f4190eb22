-- Reads the fields of a StatefulSet or Deployment and of its pod template, other than volumes and configuration.
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local probe = require "sim.tools.import.workload.probe"
local scenario = require "sim.tools.import.workload.scenario"
local value = require "sim.tools.import.value"

local reader = {}

local START_S = 60 -- the time for a pod to start and catch up, on top of its configured delays
local GRACE_S = 30
local PROGRESS_DEADLINE_S = 600
local PROBE_PERIOD_S = 10
local UNAVAILABLE_PERCENT = 25 -- the default of a Deployment
local YEAR_S = 31536000

local add = scenario.add

--- With its default feature gates, the API server drops this field of a StatefulSet without validating it. A valid
--- value is simulated, since whoever sets it expects it to apply.
local function read_gated_unavailable(controller, field, arguments)
  if field:use() == nil then return end
  local amount = math.type(field.value) == "integer" and field.value
    or tonumber(value.string(field.value):match("^(%d%d?%d?)%%$"))
  if amount and amount > 0 and amount <= (amount == field.value and value.INT32_MAX or 100) then
    field:count_or_percent(arguments)
    controller.setup:note("assumed", "the feature gate MaxUnavailableStatefulSet is on. By \z
      default, Kubernetes 1.34 drops maxUnavailable and replaces one pod at a time")
  else
    controller.setup:note("assumed", "the feature gate MaxUnavailableStatefulSet is off, as by \z
      default in Kubernetes 1.34. With it, the API server refuses this value of maxUnavailable")
  end
end

local function read_rolling_update(controller, field)
  local unavailable, arguments = field:at("maxUnavailable"), {}
  if controller.kind == "StatefulSet" then
    read_gated_unavailable(controller, unavailable, arguments)
    controller.partition = field:at("partition"):number(0, arguments)
    controller.is_held = controller.partition >= controller.replicas
  else
    local surge = field:at("maxSurge"):count_or_percent(arguments)
    local amount = unavailable:count_or_percent(arguments)
    if amount == 0 and surge == 0 then unavailable:refuse("cannot be 0 when maxSurge is 0") end
    if math.type(unavailable.value) ~= "integer" then
      amount = (amount or UNAVAILABLE_PERCENT) * controller.replicas // 100
    end
    controller.must_surge = amount == 0 and surge ~= 0 and controller.replicas > 0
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
  local min_ready_s = spec:at("minReadySeconds"):number(0, arguments)
  controller.replacement_s = START_S + min_ready_s
  if not is_stateful then
    controller.is_held = spec:at("paused"):use() == true or controller.replicas == 0
    local deadline = spec:at("progressDeadlineSeconds")
    if deadline:number(PROGRESS_DEADLINE_S) > min_ready_s then
      deadline:number(nil, arguments)
    else -- The rules of admission report this, and the simulation assumes a valid deadline.
      add(arguments, deadline.key, min_ready_s + PROGRESS_DEADLINE_S)
    end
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

--- Reads a number of seconds for which Kubernetes also accepts a negative value, and treats it as `floor_s`.
local function read_seconds(field, floor_s, default_s, arguments)
  if math.type(field.value) ~= "integer" or field.value >= 0 then
    return field:number(default_s, arguments)
  end
  field:use()
  add(arguments, field.key, floor_s)
  return floor_s
end

local function read_termination(controller)
  local hook = controller.container:at("lifecycle.preStop")
  controller.replacement_s = controller.replacement_s + read_seconds(
    controller.pod_spec:at("terminationGracePeriodSeconds"), 1, GRACE_S, controller.arguments)
  local command_s = probe.pre_stop_sleep_s(controller.container.value)
  local sleep_s = hook:at("sleep.seconds"):number(command_s)
  controller.pre_stop_s = sleep_s or 0
  if sleep_s then
    hook:use()
    add(controller.arguments, "preStop", ('"%ds"'):format(sleep_s))
  end
end

--- A simulated Node is either healthy or unreachable, so only the first toleration of that taint has an effect. The
--- Nodes are assumed to have no other taints than those that the pods tolerate.
local function read_tolerations(controller)
  local tolerations, has_match = controller.pod_spec:at("tolerations"), false
  for index, toleration in ipairs(tolerations:list()) do
    local key, effect = value.text(toleration, "key"), value.text(toleration, "effect")
    local is_for_all = key == "" and value.at(toleration, "operator") == "Exists"
    local field = tolerations:element(index)
    if not has_match and (is_for_all or key == "node.kubernetes.io/unreachable")
      and (effect == "" or effect == "NoExecute") then
      has_match = true
      if not read_seconds(field:at("tolerationSeconds"), 0, nil, controller.arguments) then
        add(controller.arguments, "tolerationSeconds", '"365d"')
      end
    end
    field:use()
  end
end

--- Reads probes, termination settings and tolerations.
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
  read_tolerations(controller)
  -- config.read has already read these fields, and reports the settings that it ignores.
  for _, key in ipairs { "env", "envFrom" } do container:at(key):list() end
  for _, key in ipairs { "name", "env", "envFrom", "image", "workingDir" } do
    container:at(key):use()
  end
end

return reader

-- Reads the pod template of a controller: the time to stop, the probes, and where pods may run.
local list = require "sim.import.list"
local model = require "sim.import.manifest.model"
local probes = require "sim.import.workload.probe"
local related = require "sim.import.manifest.related"
local value = require "sim.import.value"

local text = value.text

local TOLERATIONS_MAX = 100
local HANDLERS = { "httpGet", "exec", "tcpSocket", "grpc" }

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

local template = {}

---@param reading import.Reading
function template.read(reading)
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

return template

-- The model of a cluster that its Kubernetes manifests describe. read.lua builds it, and rollout.lua writes a scenario
-- from it. The model holds no Lua source. A fact is named after its Kubernetes field, and is nil if that is absent.
local GRACE_S = 30
local PROBE_PERIOD_S = 10
local START_S = 60 -- the time for a pod to start and catch up, in addition to the delays of its fields
local TIMEOUT_MIN_S, TIMEOUT_MAX_S = 600, 86400

---@class import.Fact: import.Place A validated value with its origin. In JSON, the line is that of the whole object.
---@field value any an integer, a boolean or a string

---@class import.Model
---@field file_names string for messages
---@field object_count integer
---@field controllers import.Controller[]
---@field has_extra_writer boolean no pod is a writer, so writer-1 runs without a controller
---@field cluster import.Cluster

---@class import.Controller: import.Workload A StatefulSet or a Deployment.
---@field place import.Place
---@field replica_count integer `replicas`, or its default
---@field replicas import.Fact?
---@field strategy import.Strategy
---@field minReadySeconds import.Fact?
---@field paused import.Fact? only for a Deployment
---@field progressDeadlineSeconds import.Fact? only for a Deployment
---@field podManagementPolicy import.Fact? only for a StatefulSet
---@field whenScaled import.Fact? only for a StatefulSet: "Retain" or "Delete"
---@field image import.Fact?
---@field setup import.Setup the program, its configuration, and the nodes with their roles
---@field new_pod { role: import.Role } stands for any pod that is added later
---@field volume import.Volume
---@field terminationGracePeriodSeconds import.Fact?
---@field preStop import.Fact? the seconds that the hook sleeps
---@field startupProbe import.Probe?
---@field readinessProbe import.Probe?
---@field livenessProbe import.Probe?
---@field podAntiAffinity import.Fact? true if no two pods may share a Node
---@field tolerationSeconds import.Fact? how long a pod stays on an unreachable Node; "365d" stands for no limit
---@field budgets import.Budget[]
---@field publishNotReadyAddresses import.Fact? that of the headless Service; nil without one

---@class import.Strategy
---@field type import.Fact?
---@field rollingUpdate { maxSurge: import.Fact?, maxUnavailable: import.Fact?, partition: import.Fact? }?

---@class import.Volume: import.Place The volume that holds a node's files.
---@field kind "claim"|"emptyDir"|"none"|"unsupported" the last two are simulated as an emptyDir
---@field size import.Fact? in bytes
---@field is_pinned boolean? the volume ties its pod to one Node

---@class import.Probe A number that is zero stands for its default.
---@field path import.Fact the path that simulates the handler
---@field initialDelaySeconds import.Fact?
---@field periodSeconds import.Fact?
---@field timeoutSeconds import.Fact?
---@field successThreshold import.Fact?
---@field failureThreshold import.Fact?

---@class import.Budget A PodDisruptionBudget. It has one of the two limits, as a count or as a text such as "25%".
---@field minAvailable import.Fact?
---@field maxUnavailable import.Fact?
---@field unhealthyPodEvictionPolicy import.Fact?

local model = {
  PROBES = { "startupProbe", "readinessProbe", "livenessProbe" },
  PROBE_NUMBERS = {
    "initialDelaySeconds", "periodSeconds", "timeoutSeconds", "successThreshold",
    "failureThreshold",
  },
}

---@param fact import.Fact?
---@param default any
---@return any
function model.value(fact, default)
  if fact then return fact.value end
  return default
end

---@param controller import.Controller
---@return boolean
function model.is_on_delete(controller)
  return model.value(controller.strategy.type) == "OnDelete"
end

--- Returns true if a rollout would replace no pod, because of `paused`, `partition` or `replicas`.
---@param controller import.Controller
---@return boolean
function model.is_held(controller)
  if model.is_on_delete(controller) then return false end
  local rolling = controller.strategy.rollingUpdate
  return model.value(controller.paused) == true
    or model.value(rolling and rolling.partition, 0) >= controller.replica_count
end

--- Returns how long it may take to replace all pods one after another, in seconds that make whole minutes.
---@param controller import.Controller
---@return integer
function model.rollout_timeout_s(controller)
  local pod_s = START_S + model.value(controller.minReadySeconds, 0)
    + model.value(controller.terminationGracePeriodSeconds, GRACE_S)
  for _, name in ipairs(model.PROBES) do
    local probe = controller[name]
    if probe then
      local success_s = model.value(probe.periodSeconds, PROBE_PERIOD_S)
        * model.value(probe.successThreshold, 1)
      pod_s = pod_s + model.value(probe.initialDelaySeconds, 0) + math.min(success_s, TIMEOUT_MAX_S)
    end
  end
  local total_s = (controller.replica_count * pod_s + 59) // 60 * 60
  return math.min(math.max(total_s, TIMEOUT_MIN_S), TIMEOUT_MAX_S)
end

return model

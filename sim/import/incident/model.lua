-- The model of an incident. main.lua runs these stages, each of which fills in more of it:
--
--   read     events and pods       -> the index (index.h): records about objects, as Kubernetes aggregated them
--   members  objects               -> the pods of the cluster by name; each name becomes a node
--   setups   workloads             -> their release, configuration and readiness probe
--   unfold   the records of a pod  -> steps, each at one time
--   nodes    members               -> their roles and volumes, and which ones run at the beginning
--   actions  the steps of a member -> what each step does to the node, depending on the node's state
--   write    all steps             -> Lua
--
-- Times are Unix seconds, and 0 means unknown. All names are escaped.
local list = require "sim.import.list"

--- Within one second and one pod, events happen in this order.
---@alias import.EventType
---| "scheduled"
---| "host_lost"    # the pod's Node is not ready
---| "rebooted"
---| "host_back"
---| "not_alive"    # a liveness or startup probe failed
---| "probe_killed" # the kubelet stops the container in order to restart it
---| "exited"
---| "back_off"     # the container has exited by now
---| "started"
---| "ready"
---| "not_ready"
---| "evicted"
---| "stopped"      # the pod is deleted
---| "recovered"    # not an event: the pod is down when the events end, and comes back
---| "context"      # the event explains others, and has no effect itself
---| "unknown"

local ORDER = {}
for index, name in ipairs {
  "scheduled", "host_lost", "rebooted", "host_back", "not_alive", "probe_killed", "exited",
  "back_off", "started", "ready", "not_ready", "evicted", "stopped", "recovered", "context",
  "unknown",
} do
  ORDER[name] = index
end

---@class import.Record One version of an event, or one time from the status of a pod. It is read-only.
---@field type import.EventType
---@field reason string
---@field container string? nil if the record is about the whole pod
---@field is_of_init_container boolean
---@field is_from_status boolean
---@field series integer equal in all versions of one event
---@field first_s integer
---@field last_s integer
---@field count integer
---@field line integer

---@class import.Image
---@field name string
---@field container string? nil if unknown
---@field time_s integer
---@field line integer

---@class import.PodSpec: import.Place What a Pod object in the input says. members.lua adds the last five fields.
---@field created_s integer
---@field grace_s integer
---@field restart_count integer
---@field readiness_period_s integer 0 stands for the default
---@field liveness_period_s integer 0 stands for the default
---@field has_selected_label boolean
---@field is_finished boolean
---@field number integer for native.pod
---@field container string? the node's container; nil if the pod lacks that of --container
---@field role import.Role?
---@field has_pre_stop boolean
---@field pre_stop_s integer? nil unless the hook only sleeps

---@class import.Object A pod with one uid, a Node, or any other object that an event is about.
---@field number integer the position in the index
---@field kind string
---@field namespace string
---@field name string
---@field uid string "" if unknown
---@field host string? the Node of a pod
---@field event_count integer
---@field routine_count integer the events that have no effect, and therefore no record
---@field first_s integer the earliest time at which the object is known to exist
---@field born_s integer
---@field images import.Image[] a new copy at each access, until the field is assigned
---@field spec import.PodSpec? a new copy at each access, until the field is assigned
---@field records import.Record[] loaded only for the pods and Nodes of the cluster
---@field member import.Member? nil for a Node
---@field rank integer the position among the pods of its name, by age; 0 for a Node

---@class import.PodGroup: import.Workload The pods whose names show one controller.
---@field first_pod string the lowest pod name, which orders the groups
---@field has_spec boolean? the input has a Pod object for one of the pods
---@field members import.Member[] by ordinal; this and the remaining fields exist only in selected groups
---@field spec import.PodSpec? that of the newest pod
---@field container string? the node's container; nil if only sidecars were seen
---@field setup import.Setup
---@field probe_path string that of the readiness probe
---@field storage "claim"|"hostPath"|"ephemeral"

---@class import.Member: import.Node
---@field workload import.PodGroup
---@field ordinal integer -1 unless the pods belong to a StatefulSet
---@field pods import.Object[] by age; empty if the member has no events
---@field steps import.Step[]

---@alias import.Action
---| "omit"
---| "add"
---| "inherit"   # a pod with a new name takes over the volume of `predecessor`
---| "replace"
---| "start"
---| "restart"   # a start after a stop that may not have finished
---| "stop"
---| "retire"    # a final stop, which loses the volume
---| "crash"
---| "power_off"
---| "isolate"
---| "compare"

---@class import.Step
---@field time_s integer
---@field type import.EventType
---@field reason string
---@field object import.Object
---@field is_estimated boolean?
---@field is_from_status boolean?
---@field is_late boolean? a BackOff that may have been reported before for the same crash
---@field action import.Action? nil if the step is only a comment
---@field delay_ms integer? keeps the order of a node's actions within one second
---@field span_s integer? the grace period of a stop, or the length of an isolation that ends
---@field is_volume_lost boolean?
---@field predecessor import.Member?
---@field remark string? follows the reason in the scenario

---@class import.Incident
---@field job import.Job
---@field place import.Place the file of events
---@field pods_file string? the file that has Pod objects, which may be the file of events
---@field input import.FileSummary that of the file of events
---@field workloads import.PodGroup[] only the selected ones
---@field members import.Member[]
---@field hosts import.Object[] the Nodes of the members
---@field objects table<integer, import.Object> the pods and Nodes of the cluster, by number
---@field steps import.Step[]
---@field repetition_count integer the sum of the counts that were unfolded
---@field since_s integer no event's step is earlier
---@field until_s integer no event's step is later
---@field first_s integer the time of the first step
---@field last_s integer the time of the last step of an event
---@field has_extra_writer boolean? writer-1 is not a pod
---@field nodes import.Member[] in the order in which they first run
---@field cluster import.Cluster

local model = {
  BACK_OFF_S = 10,
  BACK_OFF_MAX_S = 300,
  GRACE_S = 30,
  IS_EXIT = list.set "exited probe_killed back_off", -- The container ends, and the pod stays.
}

--- Returns the sort key of an event's type.
---@param event import.Record|import.Step
---@return integer
function model.order(event)
  return assert(ORDER[event.type])
end

---@param step import.Step
---@return integer
function model.time_ms(step)
  return step.time_s * 1000 + (step.delay_ms or 0)
end

---@param step import.Step
---@return integer
function model.pod_rank(step)
  return step.object.rank
end

--- Returns true if the record is about a sidecar or an init container of a member's pod.
---@param object import.Object
---@param record import.Record
---@return boolean
function model.is_of_sidecar(object, record)
  if not object.member then return false end
  local container = (object.spec or object.member.workload).container
  return record.is_of_init_container or (record.container ~= nil and record.container ~= container)
end

--- Returns all pods of the members, in order.
---@param members import.Member[]
---@return import.Object[]
function model.pods(members)
  local pods = {}
  for _, member in ipairs(members) do list.extend(pods, member.pods) end
  return pods
end

--- Appends a step to those of the incident and of the object's member.
---@param incident import.Incident
---@param step import.Step
---@return import.Step
function model.add_step(incident, step)
  list.add(incident.steps, step)
  if step.object.member then list.add(step.object.member.steps, step) end
  return step
end

return model

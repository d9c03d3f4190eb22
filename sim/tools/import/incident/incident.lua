-- Turns the events of an incident into a scenario. A "host" is a Kubernetes Node. Times are seconds since 1970, and 0
-- stands for none. steps.lua describes records and steps.
--
-- An object is something that events refer to: a pod (identified by uid), a host, or any other kind. It has a `kind`,
-- a `namespace`, a `name`, `records`, and the `routine_count` of events without a record. A pod also has:
--   host, images   where and what it runs, if that is known
--   facts          what its Pod object says, if the input has one
--   first_s        the earliest time at which it is known to exist
--   born_s         when it was created or scheduled
--   is_ambiguous   some events have no uid, and may belong to a later pod of the same name
--   member, rank   its member, and its position among that member's `pods`, oldest first
--
-- A member is a node (workload/roles.lua) for all successive pods that have the same name, such as "arc-0". It has
-- `steps`, and an `ordinal` if it belongs to a StatefulSet.
--
-- A workload (workload/selection.lua) has `members`, their `pods`, and the `facts` of the newest one. Its `container`
-- is that of the node, or nil if only sidecars were seen. Its `storage` is "claim", "host_path" or "ephemeral".
local actions = require "sim.tools.import.incident.actions"
local cluster = require "sim.tools.import.workload.cluster"
local ignored = require "sim.tools.import.incident.ignored"
local members = require "sim.tools.import.incident.members"
local nodes = require "sim.tools.import.incident.nodes"
local read = require "sim.tools.import.incident.read"
local setups = require "sim.tools.import.incident.setups"
local unfold = require "sim.tools.import.incident.unfold"
local write = require "sim.tools.import.incident.write"

local importer = {}

---@return {scenario: string, summary: string}
function importer.import()
  local incident = {
    objects = {}, event_count = 0,
    workloads = {}, members = {}, pods = {}, hosts = {}, -- only those of the database cluster
    steps = {}, repeat_count = 0,
    nodes = {}, -- the simulated members, in the order in which they start
    begin_s = 0, end_s = 0, -- the times of the scenario's start and of its last event
    cluster = cluster.new(),
  }
  read.files(incident) -- events and pods -> records about objects
  members.find(incident) -- objects -> the pods of the cluster by name
  setups.read(incident) -- workloads -> their release, configuration and readiness probe
  unfold.expand(incident) -- records -> steps, each at one time
  nodes.assign(incident) -- members -> their roles and volumes, and which run at the beginning
  actions.decide(incident) -- steps -> what each does to its node
  ignored.report(incident) -- the other records -> notes
  return write.texts(incident)
end

return importer

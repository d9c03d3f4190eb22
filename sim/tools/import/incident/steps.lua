-- The types of records and steps, and their order.
--
-- A record is an event, which Kubernetes may have aggregated from `count` occurrences between `first_s` and `last_s`,
-- or a time in the status of a pod (`is_from_status`). It has a `type`, a `reason` and a `line`. Its `container` is nil
-- if it concerns the whole pod or `is_init_container`. `series` is a hash of the event's name, which identifies updates
-- of the same event.
--
-- A step is one occurrence, with a `time_s`, a `type`, a `reason` and an `object`. It may be `is_estimated` or
-- `is_from_status`. It `is_late` if it is a repeated BackOff event, whose crash may have been reported already.
local list = require "sim.base.lua.list"

local steps = {}

-- The order of the types breaks ties between a pod's events that have the same second.
steps.RANKS = {}
for rank, name in ipairs {
  "scheduled", "host_lost", "rebooted", "host_back",
  "not_alive", -- a liveness or startup probe failed
  "probe_killed", -- the kubelet stops the container in order to restart it
  "exited",
  "back_off", -- a BackOff event: the container exited at or before this time
  "started", "ready", "not_ready", "evicted",
  "stopped", -- the pod is deleted
  "recovered", -- the importer restarts a pod that is still down after the last event
  "context", -- the event only gives context, and becomes a comment in the scenario
  "unknown",
} do
  steps.RANKS[name] = rank
end

--- The types with which the container ends and the pod stays.
steps.IS_EXIT = { exited = true, probe_killed = true, back_off = true }

steps.LEAD_S = 30 -- how long the scenario runs before the first event
steps.BACK_OFF_S, steps.BACK_OFF_MAX_S = 10, 300
steps.GRACE_S = 30

---@param step table
---@return integer
function steps.time_ms(step) return step.time_s * 1000 + (step.delay_ms or 0) end

---@param items table[]
function steps.sort(items)
  list.sort_by(items, function(step)
    local object = step.object
    return steps.time_ms(step), object.member and 1 or 0, object.name, object.rank,
      steps.RANKS[step.type]
  end)
end

--- Appends the step to those of the incident and of its object's member, and returns it.
---@param incident table
---@param step table
---@return table
function steps.add(incident, step)
  table.insert(incident.steps, step)
  if step.object.member then table.insert(step.object.member.steps, step) end
  return step
end

--- Returns true if the record concerns a whole object or the node's container.
---@param object table
---@param record table
---@return boolean
function steps.concerns_node(object, record)
  if not object.member then return true end
  local container = (object.facts or object.member.workload).container
  return not record.is_init_container and (not record.container or record.container == container)
end

--- Lowers the object's `first_s` to this time, unless the time is 0.
---@param object table
---@param time_s integer
function steps.seen_at(object, time_s)
  if time_s ~= 0 and (object.first_s == 0 or time_s < object.first_s) then
    object.first_s = time_s
  end
end

return steps

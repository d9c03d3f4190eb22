-- Finds the time that the incident takes, and keeps its steps within that time and within limits.
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local steps = require "sim.tools.import.incident.steps"

local window = {}

local SPAN_MAX_H = 24
local STEPS_MAX = 20000
local REPEATS_MAX = 1000000

local function fail_at(incident, record, ...)
  job.fail({ file = record.is_from_status and incident.pods_file or job.input_name,
    line = record.line }, ...)
end

--- Refuses the incident if a list of steps or times is full.
---@param list table[]
function window.check_room(list)
  if #list >= STEPS_MAX then
    job.refuse("the scenario would have more than %d events; narrow it with --since, --until or "
      .. "--select", STEPS_MAX)
  end
end

--- Adds the step if its time lies within the incident.
---@param incident table
---@param step table
function window.add_step(incident, step)
  if step.time_s < incident.since_s or step.time_s > incident.until_s then return end
  window.check_room(incident.steps)
  steps.add(incident, step)
end

--- Adds the record's repetitions to the import's total, and refuses the incident if that exceeds the limit.
---@param incident table
---@param record table
---@param count integer
function window.count_repeats(incident, record, count)
  incident.repeat_count = incident.repeat_count + count
  if incident.repeat_count > REPEATS_MAX then
    fail_at(incident, record, "%s has the count %d; the limit for all events together is %d",
      record.reason, record.count, REPEATS_MAX)
  end
end

---@param object table
---@param record table
---@return boolean
function window.is_replayed(object, record)
  return record.type ~= "unknown" and steps.concerns_node(object, record)
end

---@param incident table
---@param record table
---@return boolean
function window.overlaps(incident, record)
  return record.last_s >= incident.since_s and record.first_s <= incident.until_s
end

--- Extends the span, which has the `earliest` event and the `last_s` of all records, to the object's records.
local function extend(incident, span, object)
  for _, record in ipairs(object.records) do
    local is_replayed = window.is_replayed(object, record)
    if is_replayed and record.last_s < record.first_s then
      fail_at(incident, record, "the last time of %s is before its first", record.reason)
    elseif is_replayed and window.overlaps(incident, record) then
      if not record.is_from_status
        and (not span.earliest or record.first_s < span.earliest.first_s) then
        span.earliest = record
      end
      span.last_s = math.max(span.last_s, record.last_s)
    end
  end
end

--- Sets `since_s` and `until_s`, between which all steps lie.
---@param incident table
function window.find(incident)
  local options, span = native.options, { last_s = 0 }
  incident.since_s = options.since_s
  incident.until_s = options.until_s == 0 and math.maxinteger or options.until_s
  for _, pod in ipairs(incident.pods) do extend(incident, span, pod) end
  for _, host in ipairs(incident.hosts) do extend(incident, span, host) end
  if not span.earliest then
    job.refuse("nothing happens to the nodes of %s%s", incident.workloads[1].name,
      (options.since_s ~= 0 or options.until_s ~= 0) and " between --since and --until"
      or "; choose other pods with --select or --container")
  end
  -- A pod's status may hold very old times. Begin the window one maximum back-off before the first event, so that it
  -- includes only the crash that led to that event.
  local first_s = span.earliest.first_s
  incident.since_s = math.max(incident.since_s, first_s - steps.BACK_OFF_MAX_S)
  incident.until_s = math.min(incident.until_s, span.last_s)
  if incident.until_s - math.max(first_s, incident.since_s) > 3600 * SPAN_MAX_H then
    fail_at(incident, span.earliest,
      "%s at %s is more than %d hours before the last event; the last hour is --since %s",
      span.earliest.reason, native.format_time(first_s), SPAN_MAX_H,
      native.format_time(incident.until_s - 3600))
  end
end

return window

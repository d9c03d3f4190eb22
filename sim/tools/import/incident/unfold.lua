-- Expands event records into steps. Kubernetes merges a repeated event into a count, a first and a last time. --watch
-- prints each version of the event, and so also gives the times in between.
local list = require "sim.base.lua.list"
local restarts = require "sim.tools.import.incident.restarts"
local steps = require "sim.tools.import.incident.steps"
local window = require "sim.tools.import.incident.window"

local unfold = {}

local PROBE_PERIOD_S = 10
local SAME_MOMENT_S = 2 -- the most by which an event's time and the time in its pod's status differ
local COMPARED_RECORDS_MAX = 20000 -- bounds the time that the search for duplicates takes
local PERIOD_KEYS = { not_ready = "readiness_period_s", not_alive = "liveness_period_s" }

local function is_update_of(record, before)
  return before ~= nil and before.first_s == record.first_s and before.type == record.type
    and before.is_from_status == record.is_from_status and before.series == record.series
end

local function new_step(object, record, time_s)
  return { time_s = time_s, type = record.type, reason = record.reason, object = object,
    is_from_status = record.is_from_status }
end

--- Adds one occurrence of an event, whose time is known. Container starts become steps later, in restarts.lua.
local function add_occurrence(incident, history, record, time_s, hidden_count)
  local points = record.type == "started" and history.starts
    or steps.IS_EXIT[record.type] and history.exits
  local is_late = record.type == "back_off" and hidden_count > 0
  if points then
    window.check_room(points)
    table.insert(points,
      { time_s = time_s, hidden_count = hidden_count, record = record, is_late = is_late })
  end
  if record.type ~= "started" then
    local step = new_step(history.pod, record, time_s)
    step.is_late = is_late
    window.add_step(incident, step)
  end
end

--- Returns the period of the probe that causes the record, or 1 if no probe does.
local function probe_period_s(object, record)
  local key = PERIOD_KEYS[record.type]
  if not key then return 1 end
  local facts = object.member.workload.facts
  return facts and facts[key] > 0 and facts[key] or PROBE_PERIOD_S
end

--- Adds the `count` occurrences that lie after `from_s`, up to the record's last time. All but the last are spread
--- evenly, and at multiples of the probe's period if there is room for that.
local function add_repeats(incident, history, record, from_s, count)
  local span_s, kind = record.last_s - from_s, record.type
  if count == 0 or span_s < 0 then return end
  -- restarts.lua estimates starts and exits. A retried deletion or a repeated waiting reason adds no step.
  local is_spread = kind ~= "context" and kind ~= "started" and not steps.IS_EXIT[kind]
    and (kind ~= "stopped" or history.pod.is_ambiguous)
  if is_spread and record.last_s >= incident.since_s then
    window.count_repeats(incident, record, count)
    local period_s = probe_period_s(history.pod, record)
    if span_s // period_s < count then period_s = 1 end
    for index = 1, count - 1 do
      local periods = span_s // period_s * index // count
      local step = new_step(history.pod, record, from_s + periods * period_s)
      step.is_estimated = true
      window.add_step(incident, step)
    end
  end
  add_occurrence(incident, history, record, record.last_s, count - 1)
end

--- Returns true if a record from the pod's status only repeats one of its events.
local function duplicates_event(pod, fact)
  if not fact.is_from_status or fact.type ~= "started" and fact.type ~= "scheduled" then
    return false
  end
  for index = 1, math.min(#pod.records, COMPARED_RECORDS_MAX) do
    local event = pod.records[index]
    if event.type == fact.type and not event.is_from_status and window.is_replayed(pod, event)
      and (math.abs(event.first_s - fact.first_s) <= SAME_MOMENT_S
        or math.abs(event.last_s - fact.first_s) <= SAME_MOMENT_S) then
      return true
    end
  end
  return false
end

local function expand_record(incident, history, record, earlier_version)
  local loops = history.loops
  if earlier_version then
    add_repeats(incident, history, record, earlier_version.last_s,
      record.count - earlier_version.count)
  else
    add_occurrence(incident, history, record, record.first_s, -1)
    add_repeats(incident, history, record, record.first_s, record.count - 1)
  end
  if steps.IS_EXIT[record.type] and record.count > 1 then
    if earlier_version and is_update_of(record, loops[#loops]) then table.remove(loops) end
    table.insert(loops, record)
  end
end

local function expand_object(incident, object)
  local history, before = { pod = object, starts = {}, exits = {}, loops = {} }, nil
  list.sort_by(object.records, function(record)
    return record.first_s, steps.RANKS[record.type], record.is_from_status and 1 or 0,
      record.series, record.count
  end)
  for _, record in ipairs(object.records) do
    local is_version = is_update_of(record, before)
    if window.is_replayed(object, record)
      and (is_version or not duplicates_event(object, record)) then
      expand_record(incident, history, record, is_version and before)
      before = record
    end
  end
  restarts.add(incident, history)
end

---@param incident table
function unfold.expand(incident)
  window.find(incident)
  for _, host in ipairs(incident.hosts) do expand_object(incident, host) end
  local steps_by_host = {}
  for _, group in ipairs(list.group(incident.steps, function(step) return step.object.name end)) do
    steps_by_host[group[1].object.name] = group
  end
  for _, pod in ipairs(incident.pods) do
    expand_object(incident, pod)
    -- The steps of a host also affect its pods.
    for _, step in ipairs(steps_by_host[pod.host] or {}) do
      if step.type ~= "context" and step.time_s >= pod.born_s then
        local copy = new_step(pod, step, step.time_s)
        copy.is_estimated = step.is_estimated
        window.add_step(incident, copy)
      end
    end
  end
end

return unfold

-- Unfolds records into steps. Kubernetes aggregates a repeated event into a count, a first time and a last time.
-- --watch prints each version of the event, and so reveals the times in between too.
local History = require "sim.import.incident.history"
local Job = require "sim.import.job"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"
local native = require "sim.import.native"
local restarts = require "sim.import.incident.restarts"

local SPAN_MAX_H = 24
local PROBE_PERIOD_S = 10
local STATUS_SKEW_S = 2 -- An event and the status of its pod may differ by this much.
local PERIOD_FIELD = { not_ready = "readiness_period_s", not_alive = "liveness_period_s" }

local function is_replayed(object, record)
  return record.type ~= "unknown" and not model.is_of_sidecar(object, record)
end

---- The time window ----

-- Returns the earliest event and the last time of the records that overlap --since and --until.
local function find_span(incident)
  local earliest, last_s = nil, 0
  for _, object in ipairs(list.extend(model.pods(incident.members), incident.hosts)) do
    for _, record in ipairs(object.records) do
      local is_relevant = is_replayed(object, record)
      if is_relevant and record.last_s < record.first_s then
        Job.fail(History.place_of(incident, record), "the last time of %s is before its first",
          record.reason)
      end
      local is_within = record.last_s >= incident.since_s and record.first_s <= incident.until_s
      if is_relevant and is_within then
        local is_earlier = not earliest or record.first_s < earliest.first_s
        if is_earlier and not record.is_from_status then earliest = record end
        last_s = math.max(last_s, record.last_s)
      end
    end
  end
  return earliest, last_s
end

local function set_window(incident)
  local options = incident.job.options
  incident.since_s = options.since_s
  incident.until_s = options.until_s == 0 and math.maxinteger or options.until_s
  local earliest, last_s = find_span(incident)
  if not earliest then
    Job.fail(incident.place, "nothing happens to the nodes of %s%s", incident.workloads[1].name,
      (options.since_s ~= 0 or options.until_s ~= 0) and " between --since and --until"
        or "; --select and --container choose others")
  end
  assert(earliest)
  -- The status of a pod has times from long ago. Of those, only the crash before the first event belongs here.
  incident.since_s = math.max(incident.since_s, earliest.first_s - model.BACK_OFF_MAX_S)
  incident.until_s = math.min(incident.until_s, last_s)
  if incident.until_s - math.max(earliest.first_s, incident.since_s) > SPAN_MAX_H * 3600 then
    Job.fail(History.place_of(incident, earliest),
      "%s at %s is more than %d hours before the last event; the last hour is --since %s",
      earliest.reason, native.format_time(earliest.first_s), SPAN_MAX_H,
      native.format_time(incident.until_s - 3600))
  end
end

---- Records ----

local function probe_period_s(object, record)
  local field = PERIOD_FIELD[record.type]
  if not field then return 1 end
  local spec = object.member.workload.spec
  return spec and spec[field] > 0 and spec[field] or PROBE_PERIOD_S
end

-- Spreads repetitions evenly, at multiples of the probe's period if there is room for that.
local function add_repetitions(history, record, from_s, count)
  if record.last_s < history.incident.since_s then return end
  local span_s, period_s = record.last_s - from_s, probe_period_s(history.object, record)
  if span_s // period_s < count then period_s = 1 end
  history:count_repetitions(record, count)
  for index = 1, count - 1 do
    history:add_step(from_s + span_s // period_s * index // count * period_s, record, true)
  end
end

-- Unfolds the `count` occurrences after `from_s`, up to the last time of the record.
local function unfold_rest(history, record, from_s, count)
  assert(count >= 0)
  if count == 0 or record.last_s < from_s then return end
  -- restarts.lua places starts and exits. A retried deletion is not a new one, and context needs no repetition.
  local is_spread = record.type ~= "context" and record.type ~= "started"
    and not model.IS_EXIT[record.type] and (record.type ~= "stopped" or history.object.uid == "")
  if is_spread then add_repetitions(history, record, from_s, count) end
  history:add_known(record.last_s, count - 1, record)
end

local function is_version_of(record, previous)
  return previous and previous.first_s == record.first_s and previous.type == record.type
    and previous.is_from_status == record.is_from_status and previous.series == record.series
end

-- Returns a predicate for the times in a pod's status that only repeat one of its events.
local function duplicate_finder(object)
  local times = { started = {}, scheduled = {} }
  for _, event in ipairs(list.first(object.records, History.STEPS_MAX)) do
    if times[event.type] and not event.is_from_status and is_replayed(object, event) then
      times[event.type][event.first_s], times[event.type][event.last_s] = true, true
    end
  end
  return function(record)
    if not (record.is_from_status and times[record.type]) then return false end
    for time_s = record.first_s - STATUS_SKEW_S, record.first_s + STATUS_SKEW_S do
      if times[record.type][time_s] then return true end
    end
    return false
  end
end

local function status_last(record)
  return record.is_from_status and 1 or 0
end

local function unfold_object(incident, object)
  list.sort(object.records, "first_s", model.order, status_last, "series", "count", "line")
  local history, is_duplicate = History.new(incident, object), duplicate_finder(object)
  local previous ---@type import.Record
  for _, record in ipairs(object.records) do
    if is_replayed(object, record) and not is_duplicate(record) then
      local is_version, loops = is_version_of(record, previous), history.loops
      if is_version then
        unfold_rest(history, record, previous.last_s, record.count - previous.count)
      else
        history:add_known(record.first_s, -1, record)
        unfold_rest(history, record, record.first_s, record.count - 1)
      end
      if model.IS_EXIT[record.type] and record.count > 1 then
        loops[is_version and is_version_of(record, loops[#loops]) and #loops or #loops + 1] = record
      end
      previous = record
    end
  end
  restarts.add_steps(history)
  return history
end

local unfold = {}

--- Sets the time window and the steps of the incident.
---@param incident import.Incident
function unfold.all(incident)
  set_window(incident)
  local steps_of_host = {}
  for _, host in ipairs(incident.hosts) do
    local first = #incident.steps + 1
    unfold_object(incident, host)
    steps_of_host[host.name] = table.move(incident.steps, first, #incident.steps, 1, {})
  end
  for _, pod in ipairs(model.pods(incident.members)) do
    local history = unfold_object(incident, pod)
    -- What happens to a Node also happens to the pods on it.
    for _, step in ipairs(steps_of_host[pod.host] or {}) do
      if step.type ~= "context" and step.time_s >= pod.born_s then
        history:add_step(step.time_s, step, step.is_estimated)
      end
    end
  end
end

return unfold

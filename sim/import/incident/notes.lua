-- Adds notes on what the replay assumes, and on the events that have no step.
local Job = require "sim.import.job"
local actions = require "sim.import.incident.actions"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"
local native = require "sim.import.native"

local REASONS_SHOWN_MAX = 50

-- Each row has a text, and the test for a step that makes it apply.
local ASSUMPTIONS = {
  { "pods on a machine that is not ready run on, cut off from all others from the time of the \z
      event; Kubernetes notices it some 40 to 50 s late",
    function(step) return step.action == "isolate" end },
  { "machines that are not ready when the events end come back before the verdict",
    function(step) return step.action == "isolate" and not step.span_s end },
  { "pods that are down when the events end come back, unless they were deleted for good",
    function(step) return step.type == "recovered" end },
  { "an evicted pod gets no time to stop",
    function(step) return step.type == "evicted" and actions.is_replayed(step) end },
}

-- Counts an unknown event by kind and reason, and keeps the first one as an example.
local function count_unknown(counts, object, record)
  local key = object.kind .. "\n" .. record.reason
  if not counts.unknown[key] and #counts.unknown < REASONS_SHOWN_MAX then
    counts.examples[key] = { object = object, record = record }
  end
  list.put(counts.unknown, key, (counts.unknown[key] or 0) + 1)
end

local function count_events(incident, counts, number)
  local loaded = incident.objects[number]
  local object = loaded or native.object(number)
  if not loaded and (object.kind == "Node" or object.kind == "Pod" and object.name ~= "") then
    counts.foreign = counts.foreign + object.event_count
    return
  end
  counts.routine = counts.routine + object.routine_count
  for _, record in ipairs(object.records or native.records(number)) do
    if record.type == "unknown" then
      count_unknown(counts, object, record)
    elseif model.is_of_sidecar(object, record) then
      counts.sidecar = counts.sidecar + 1
    elseif not record.is_from_status
      and (record.last_s < incident.since_s or record.first_s > incident.until_s) then
      counts.outside = counts.outside + 1
    end
  end
end

local function note_unknown(job, counts)
  for _, key in ipairs(list.first(counts.unknown, REASONS_SHOWN_MAX)) do
    local object, record = counts.examples[key].object, counts.examples[key].record
    job:note("unknown", "%s (%d), such as of %s %s at %s, line %d",
      record.reason == "" and "without a reason" or record.reason, counts.unknown[key], object.kind,
      object.name, native.format_time(record.first_s), record.line)
  end
  if #counts.unknown > REASONS_SHOWN_MAX then
    job:note("unknown", "and %d more reasons", #counts.unknown - REASONS_SHOWN_MAX)
  end
end

local notes = {}

---@param incident import.Incident
function notes.add(incident)
  local job, input = incident.job, incident.input
  for _, row in ipairs(ASSUMPTIONS) do
    if list.find(incident.steps, row[2]) then job:note("assumed", "%s", row[1]) end
  end
  local counts = { foreign = 0, sidecar = 0, outside = 0, routine = 0, unknown = {}, examples = {} }
  for number = 1, native.object_count() do count_events(incident, counts, number) end
  local function note_count(count, which)
    if count > 0 then job:note("ignored", "%s %s", Job.plural(count, "event"), which) end
  end
  note_count(counts.foreign, "of other applications and machines")
  note_count(counts.sidecar, "of sidecars and init containers")
  note_count(counts.outside, "outside --since and --until")
  note_count(counts.routine, "without effect on a node, such as Pulled or SuccessfulCreate")
  if input.skipped_count > 0 then
    job:note("ignored", "%d %s, the first in line %d", input.skipped_count, input.skipped_count == 1
      and "line or object that is not an event" or "lines or objects that are not events",
      input.first_skipped_line)
  end
  note_unknown(job, counts)
end

return notes

-- Counts the events that are not replayed, and reports why in the import's summary.
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local steps = require "sim.tools.import.incident.steps"
local window = require "sim.tools.import.incident.window"

local ignored = {}

local REASONS_SHOWN_MAX = 50
local CAUSES = {
  { "foreign", "of other applications and Nodes" },
  { "sidecar", "of sidecars and init containers" },
  { "outside", "outside --since and --until" },
  { "routine", "without effect on a node, such as Pulled or SuccessfulCreate" },
}

--- `unknowns` gets one entry for each unrecognized reason and kind of object, with the first such event.
local function count_events(incident, object, counts, unknowns)
  local member = object.member
  local is_foreign = member and not member.workload.is_selected
    or object.kind == "Node" and not object.is_used_host
  local function count(cause, number) counts[cause] = (counts[cause] or 0) + number end
  count(is_foreign and "foreign" or "routine", object.routine_count)
  for _, record in ipairs(object.records) do
    local cause = record.is_from_status and "status" or is_foreign and "foreign"
      or record.type == "unknown" and object.kind .. "\n" .. record.reason
      or not steps.concerns_node(object, record) and "sidecar"
      or not window.overlaps(incident, record) and "outside" or "replayed"
    if cause:find("\n") and not counts[cause] then
      table.insert(unknowns, { object = object, record = record, cause = cause })
    end
    count(cause, 1)
  end
end

---@param incident table
function ignored.report(incident)
  local counts, unknowns, source = {}, {}, incident.source
  for _, object in ipairs(incident.objects) do count_events(incident, object, counts, unknowns) end
  for _, row in ipairs(CAUSES) do
    local count = counts[row[1]] or 0
    if count > 0 then job.note("ignored", "%s %s", job.count(count, "event"), row[2]) end
  end
  if source.skipped_count > 0 then
    job.note("ignored", "%d %s, the first in line %d", source.skipped_count,
      source.skipped_count == 1 and "line or object that is not an event"
      or "lines or objects that are not events", source.skipped_line)
  end
  local shown, more = list.head(unknowns, REASONS_SHOWN_MAX)
  for _, unknown in ipairs(shown) do
    local object, record = unknown.object, unknown.record
    job.note("unknown", "%s (%d), for example on %s %s at %s, line %d",
      record.reason == "" and "without a reason" or record.reason, counts[unknown.cause],
      object.kind, object.name, native.format_time(record.first_s), record.line)
  end
  if more > 0 then job.note("unknown", "and %d more reasons", more) end
end

return ignored

-- Reads the files of an incident into the index. The file of events may also hold the pods, as a dump does. Both files
-- may hold ConfigMaps and Secrets.
local Container = require "sim.import.workload.container"
local Job = require "sim.import.job"
local list = require "sim.import.list"
local native = require "sim.import.native"
local pod = require "sim.import.workload.pod"
local pod_name = require "sim.import.incident.pod_name"
local value = require "sim.import.value"
local workload = require "sim.import.workload.workload"

local ADVICE = "--events takes what `kubectl get events -o json` prints, and --pods what \z
  `kubectl get pods -o json` prints"

local function index_pod(job, object)
  local controller = pod_name.parse(job, value.name(object, "metadata.name"))
  local container = pod.main_container(job, object, controller)
  native.index_pod(list.index_of(value.array(object, "spec.containers"), container),
    workload.has_selected_label(job, object))
end

-- Fails if the file has objects or lines, but none of the wanted kind.
local function read_file(incident, index, wanted)
  local job, has_pod, other = incident.job, false, nil
  local summary = native.read_file(index, wanted == "Event" and "events" or "pods", function(item)
    local kind = item.kind == "" and wanted == "Pod" and "Pod" or item.kind
    if kind ~= wanted and kind ~= "" then
      other = other or { file = item.file, line = item.line, kind = native.escape(kind) }
    end
    if kind ~= "Pod" then return item.is_wrapped or not Container.keep_source(job, item) end
    has_pod = true
    incident.pods_file = incident.pods_file or item.file
    index_pod(job, item.value)
  end)
  local has_wanted = wanted == "Event" and summary.event_count > 0 or wanted == "Pod" and has_pod
  if has_wanted then return summary end
  if other then Job.fail(other, "this object is of the kind %s; %s", other.kind, ADVICE) end
  if summary.skipped_count > 0 then
    Job.fail({ file = job.options.files[index], line = summary.first_skipped_line },
      "neither this nor a later line is of the kind %s; %s", wanted, ADVICE)
  end
  return summary
end

local function note_table(incident)
  local job, input = incident.job, incident.input
  if not input.is_dated and (job.options.since_s ~= 0 or job.options.until_s ~= 0) then
    Job.fail(incident.place, "a table has ages instead of times, so --since and --until need --now")
  end
  job:note("warning", "The events come from a table, so their times are estimated%s, and repeated \z
    events may be missing. `kubectl get events -o json` has the exact ones.",
    input.has_coarse_times and ", some only to the minute or the hour" or "")
  job:note("assumed", "the table was printed at %s%s", native.format_time(input.now_s),
    input.is_dated and "" or ", a made-up time (--now)")
  if incident.pods_file then
    job:note("ignored",
      "the times in the status of pods, since the events have no exact ones to match them with")
  end
end

local read = {}

---@param job import.Job
---@return import.Incident
function read.files(job)
  local files = job.options.files
  local incident = {
    job = job, place = { file = files[1] }, pods_file = files[2],
    members = {}, hosts = {}, objects = {}, steps = {}, nodes = {}, repetition_count = 0,
  }
  incident.input = read_file(incident, 1, "Event")
  if files[2] then read_file(incident, 2, "Pod") end
  if incident.input.is_table then note_table(incident) end
  return incident
end

return read

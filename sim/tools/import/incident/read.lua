-- Turns events of core/v1 and events.k8s.io/v1, and pods, into records. Messages are searched but never copied, since
-- one may hold whatever a probe printed.
local container = require "sim.tools.import.workload.container"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local members = require "sim.tools.import.incident.members"
local native = require "sim.tools.import.native"
local probe = require "sim.tools.import.workload.probe"
local roles = require "sim.tools.import.workload.roles"
local selection = require "sim.tools.import.workload.selection"
local steps = require "sim.tools.import.incident.steps"
local value = require "sim.tools.import.value"

local read = {}

local STATUS_RECORDS_MAX = 2000 -- the most records kept from one pod's status
local IMAGES_MAX = 50 -- the most images kept for one pod
local ADVICE = "--events takes the output of `kubectl get events -o json`, and --pods that of "
  .. "`kubectl get pods -o json`"

local printable, text_at = native.printable, value.text

-- Each rule has a kind, its reasons, and the type of the record. It may need a `phrase` in the message, and add a
-- word to the reason that is `shown`. The first rule that matches an event applies. Routine events are only counted.
local RULES = {
  { "Pod", "Scheduled", "scheduled" },
  { "Pod", "Started", "started" },
  { "Pod", "Killing", "probe_killed", phrase = "failed liveness probe", shown = "liveness probe" },
  { "Pod", "Killing", "probe_killed", phrase = "failed startup probe", shown = "startup probe" },
  { "Pod", "Killing", "probe_killed", phrase = "will be restarted", shown = "to restart" },
  { "Pod", "Killing", "stopped" },
  { "Pod", "BackOff", "context", phrase = "pulling image", shown = "image" },
  { "Pod", "BackOff", "back_off" },
  { "Pod", "Unhealthy", "not_alive", phrase = "Liveness probe", shown = "liveness" },
  { "Pod", "Unhealthy", "not_alive", phrase = "Startup probe", shown = "startup" },
  { "Pod", "Unhealthy", "not_ready", shown = "readiness" },
  { "Pod", "Evicted", "evicted", phrase = "resource: memory", shown = "memory" },
  { "Pod", "Evicted", "evicted", phrase = "ephemeral", shown = "disk" },
  { "Pod", "Evicted", "evicted" },
  { "Pod", "NodeNotReady", "host_lost" },
  { "Pod", "TaintManagerEviction", "routine", phrase = "Cancelling" },
  { "Pod", "TaintManagerEviction Preempted SandboxChanged FailedPreStopHook", "context" },
  { "Pod", "Failed FailedScheduling FailedAttachVolume FailedMount", "context" },
  { "Pod", "Pulling Pulled Created SuccessfulAttachVolume", "routine" },
  { "Node", "NodeNotReady", "host_lost" },
  { "Node", "NodeReady", "host_back" },
  { "Node", "Rebooted", "rebooted" },
  { "Node", "NodeNotSchedulable NodeSchedulable EvictionThresholdMet", "context" },
  { "Node", "NodeHasDiskPressure NodeHasInsufficientMemory", "context" },
  { "Node", "NodeHasNoDiskPressure NodeHasSufficientMemory NodeHasSufficientPID", "routine" },
  { "Node", "NodeAllocatableEnforced RegisteredNode Starting", "routine" },
  -- Events of controllers are only counted, because the events of their pods show what they did.
  { "any", "SuccessfulCreate SuccessfulDelete ScalingReplicaSet", "routine" },
}

local RULES_BY_REASON = {}
for _, rule in ipairs(RULES) do
  for reason in rule[2]:gmatch("%S+") do
    RULES_BY_REASON[reason] = RULES_BY_REASON[reason] or {}
    table.insert(RULES_BY_REASON[reason], rule)
  end
end

-- The place at which the current event or pod begins.
local place = {}

local objects_by_key = {}

local function find_or_add_object(incident, kind, reference)
  -- Only pods are keyed by uid, because the uid of a Node depends on which component reports the event.
  local namespace = kind == "Node" and "" or value.shown(reference, "namespace")
  local name = value.shown(reference, "name")
  local uid = kind == "Pod" and value.shown(reference, "uid") or ""
  local key = printable(kind) .. "\n" .. namespace .. "\n" .. name .. "\n" .. uid
  if not objects_by_key[key] then
    objects_by_key[key] = {
      kind = printable(kind), namespace = namespace, name = name, uid = uid, records = {},
      is_ambiguous = uid == "", images = {}, routine_count = 0, first_s = 0, born_s = 0, rank = 0,
    }
    table.insert(incident.objects, objects_by_key[key])
  end
  return objects_by_key[key]
end

-- Fields. Event API versions and components put the same value in different fields, so readers take several paths.

--- Returns the first time that is present and is not the zero time of Go, or else 0.
local function read_time(object, path, ...)
  if not path then return 0 end
  local time_s = value.has(object, path) and native.parse_time(text_at(object, path))
  if time_s == nil then job.fail(place, "%s is not a time such as 2026-03-14T09:30:00Z", path) end
  return time_s and time_s > 0 and time_s or read_time(object, ...)
end

local function read_number(object, path, default)
  local number = value.at(object, path)
  if number == nil then return default end
  if math.type(number) ~= "integer" or number < 0 or number > value.INT32_MAX then
    job.fail(place, "%s is not a whole number from 0 to %d", path, value.INT32_MAX)
  end
  return number
end

local function first_text(object, path, ...)
  local text = text_at(object, path)
  return text == "" and ... and first_text(object, ...) or text
end

--- Returns the capture of a pattern in a form that is safe to show, unless it is empty.
local function capture(text, pattern)
  local word = text:match(pattern)
  return word and word ~= "" and printable(word) or nil
end

-- Events

local function classify(kind, reason, message)
  for _, rule in ipairs(RULES_BY_REASON[reason] or {}) do
    if (rule[1] == kind or rule[1] == "any") and value.contains(message, rule.phrase or "") then
      return rule[3], rule.shown and reason .. " (" .. rule.shown .. ")" or reason
    end
  end
  return "unknown", printable(reason)
end

local function find_container(field, message, record_type)
  return capture(field, "{([^}]*)") or capture(message, "Started container ([^ ]*)")
    or capture(message, "Started container: ([^ ]*)")
    or capture(message, "Stopping container ([^ ]*)")
    or capture(message, "restarting failed container ([^ ]*)")
    or record_type == "probe_killed" and capture(message, "Container ([^ ]*)") or nil
end

local function new_event_record(event, reference, message)
  local first_s = read_time(event, "firstTimestamp", "deprecatedFirstTimestamp", "eventTime",
    "lastTimestamp", "deprecatedLastTimestamp", "metadata.creationTimestamp")
  local last_s = read_time(event, "series.lastObservedTime", "lastTimestamp",
    "deprecatedLastTimestamp")
  local count = math.max(last_s > first_s and 2 or 1, read_number(event, "series.count", 0),
    read_number(event, "count", 0), read_number(event, "deprecatedCount", 0))
  if first_s == 0 then
    job.fail(place, "the event has no time: neither firstTimestamp nor eventTime")
  end
  local record_type, reason =
    classify(text_at(reference, "kind"), text_at(event, "reason"), message)
  local field = text_at(reference, "fieldPath")
  local record = {
    type = record_type, reason = reason, container = find_container(field, message, record_type),
    first_s = first_s, last_s = last_s == 0 and first_s or last_s, count = count,
    series = native.hash(text_at(event, "metadata.name")), line = place.line,
  }
  if field:find("^spec%.initContainers") or field:find("^spec%.ephemeralContainers") then
    record.container = nil -- With a ninth field, the table would double in size.
    record.is_init_container = true
  end
  return record
end

--- Returns nil if the event does not show where its pod runs.
local function find_host(event, record, message)
  if record.type == "scheduled" then return capture(message, " to ([^ ]*)") end
  local reporter = first_text(event, "source.component", "deprecatedSource.component",
    "reportingComponent", "reportingController")
  local host = first_text(event, "source.host", "deprecatedSource.host", "reportingInstance")
  return reporter == "kubelet" and host ~= "" and printable(host) or nil
end

local function add_image(pod, name, container_name, time_s, line)
  for _, known in ipairs(pod.images) do
    if known.name == name and known.container == container_name then
      known.time_s = math.max(known.time_s, time_s)
      return
    end
  end
  if name and name ~= "" and #pod.images < IMAGES_MAX then
    table.insert(pod.images,
      { name = name, container = container_name, time_s = time_s, line = line })
  end
end

local function read_event(incident, event)
  local reference = event[event.involvedObject ~= nil and "involvedObject" or "regarding"]
  if not json.is_object(reference) then
    job.fail(place, "not an event: it has neither involvedObject nor regarding")
  end
  local object = find_or_add_object(incident, text_at(reference, "kind"), reference)
  local message = first_text(event, "message", "note")
  local record = new_event_record(event, reference, message)
  incident.event_count = incident.event_count + 1
  steps.seen_at(object, record.first_s)
  object.host = object.host or find_host(event, record, message)
  if record.reason == "Pulled" and not record.is_init_container then
    add_image(object, capture(message, 'image "([^"]*)'), record.container, record.last_s,
      place.line)
  end
  if record.type == "scheduled" and object.born_s == 0 then object.born_s = record.first_s end
  if record.type == "routine" then
    object.routine_count = object.routine_count + 1
  else
    table.insert(object.records, record)
  end
end

-- Pods

--- Adds a record from the pod's status, unless the events come from a kubectl table. A table's rounded times would not
--- match the exact status times, so a container start would count twice.
local function add_status_record(incident, pod, record_type, reason, time_s)
  -- With --watch, each update of a pod repeats most of its previous status.
  local seen, key = pod.status_times, record_type .. time_s
  if seen.count == STATUS_RECORDS_MAX then
    job.fail(place, "the status of %s has more than %d timestamps", pod.name, STATUS_RECORDS_MAX)
  end
  if time_s == 0 or incident.is_table or seen[key] then return end
  seen[key], seen.count = true, seen.count + 1
  steps.seen_at(pod, time_s)
  table.insert(pod.records, { type = record_type, reason = reason, first_s = time_s,
    last_s = time_s, count = 1, series = 0, line = 0, is_from_status = true })
end

local function read_status(incident, pod, object, container_name)
  local status = value.find(value.list(object, "status.containerStatuses"), "name", container_name)
  local function add(...) add_status_record(incident, pod, ...) end
  pod.status_times = pod.status_times or { count = 0 }
  pod.facts.restart_count = read_number(status, "restartCount", 0)
  for _, key in ipairs { "lastState", "state" } do
    local state = value.at(status, key)
    add("started", "Started", read_time(state, "running.startedAt"))
    add("started", "Started", read_time(state, "terminated.startedAt"))
    add("exited", value.at(state, "terminated.reason") == "OOMKilled" and "OOMKilled" or "exited",
      read_time(state, "terminated.finishedAt"))
  end
  for _, condition in ipairs(value.list(object, "status.conditions")) do
    local name, is_true = value.at(condition, "type"), value.at(condition, "status") == "True"
    local time_s = read_time(condition, "lastTransitionTime")
    if name == "Ready" then
      add(is_true and "ready" or "not_ready", is_true and "Ready" or "not Ready", time_s)
    elseif name == "PodScheduled" and is_true then
      add("scheduled", "Scheduled", time_s)
    end
  end
end

--- Returns the facts that a Pod object gives and events do not. `spec` is its database container.
local function read_facts(object, spec)
  local metadata, phase = object.metadata, value.at(object, "status.phase")
  return {
    file = place.file, line = place.line,
    container = spec and value.shown(spec, "name"), -- nil if --container names none in this pod
    role = roles.from_pod(object, spec),
    -- Text takes far less memory than tables, and few pods need to be parsed again.
    json = native.encode { spec = object.spec,
      metadata = { labels = metadata.labels, annotations = metadata.annotations } },
    created_s = read_time(object, "metadata.creationTimestamp"),
    has_pre_stop = value.has(spec, "lifecycle.preStop"),
    pre_stop_s = probe.pre_stop_sleep_s(spec),
    has_selected_label = selection.has_label(object),
    is_finished = phase == "Failed" or phase == "Succeeded",
    grace_s = read_number(object, "spec.terminationGracePeriodSeconds", steps.GRACE_S),
    readiness_period_s = read_number(spec, "readinessProbe.periodSeconds", 0),
    liveness_period_s = read_number(spec, "livenessProbe.periodSeconds", 0),
  }
end

local function read_pod(incident, object)
  if text_at(object, "metadata.name") == "" then job.fail(place, "the pod has no metadata.name") end
  local pod = find_or_add_object(incident, "Pod", object.metadata)
  local spec = container.choose(object, (members.owner_of(pod.name)))
  pod.facts = read_facts(object, spec)
  if pod.facts.created_s ~= 0 and not incident.is_table then
    pod.born_s = pod.facts.created_s
    steps.seen_at(pod, pod.born_s)
  end
  if text_at(object, "spec.nodeName") ~= "" then pod.host = value.shown(object, "spec.nodeName") end
  add_image(pod, value.shown(spec, "image"), pod.facts.container, pod.facts.created_s, 0)
  read_status(incident, pod, object, text_at(spec, "name"))
end

-- Files

local function is_event(item)
  return value.has(item, "involvedObject") or value.has(item, "regarding")
end

--- --output-watch-events and log shippers wrap each object. Returns the item itself if nothing is wrapped.
local function unwrap(item, depth_max)
  if not json.is_object(item) then return item end
  if json.is_object(item.object) then return item.object end
  if is_event(item) or text_at(item, "kind") ~= "" or depth_max == 0 then return item end
  for _, member in pairs(item) do
    local inner = unwrap(member, depth_max - 1)
    if is_event(inner) then return inner end
  end
  return item
end

--- The file of events may also hold the pods, as a dump does. Both files may hold ConfigMaps and Secrets.
local function read_file(incident, index, wanted_kind)
  local file, has_wanted, other = native.options.files[index], false, nil
  local function consume(item, line)
    local object = unwrap(item, 3)
    local kind = text_at(object, "kind")
    if kind == "" then
      kind = is_event(object) and "Event" or wanted_kind == "Pod" and "Pod" or ""
    end
    place.file, place.line = file, line
    has_wanted = has_wanted or kind == wanted_kind
    other = other or kind ~= "" and { kind = printable(kind), file = file, line = line }
    if kind == "Event" and wanted_kind == "Event" then
      read_event(incident, object)
    elseif kind == "Pod" then
      incident.pods_file = incident.pods_file or file
      read_pod(incident, object)
    else
      return not container.keep_source(item)
    end
  end
  local source = {}
  source.skipped_count, source.skipped_line, source.printed_s, source.is_dated, source.is_coarse =
    native.read(index, consume, true)
  if not has_wanted and other then
    job.fail(other, "this object has the kind %s; %s", other.kind, ADVICE)
  elseif not has_wanted and source.skipped_count > 0 then
    job.fail({ file = file, line = source.skipped_line },
      "neither this nor a later line has the kind %s; %s", wanted_kind, ADVICE)
  end
  return source
end

local function warn_of_table(incident)
  local source, options = incident.source, native.options
  if not source.is_dated and (options.since_s ~= 0 or options.until_s ~= 0) then
    job.refuse("a table has ages instead of times, so --since and --until need --now")
  end
  job.note("warning", "The events come from a table, so their times are estimated%s, and repeated "
    .. "events may be missing. `kubectl get events -o json` has the exact ones.",
    source.is_coarse and ", some only to the minute or the hour" or "")
  job.note("assumed", "the table was printed at %s%s", native.format_time(source.printed_s),
    source.is_dated and "" or ", an arbitrary time (--now)")
  if incident.pods_file then
    job.note("ignored", "the times in the status of pods, since the events have no exact ones to "
      .. "match them with")
  end
end

---@param incident table
function read.files(incident)
  local pods_file = native.options.files[2]
  incident.pods_file = pods_file
  incident.source = read_file(incident, 1, "Event")
  incident.is_table = incident.source.printed_s ~= 0
  if pods_file then read_file(incident, 2, "Pod") end
  if incident.is_table then warn_of_table(incident) end
end

return read

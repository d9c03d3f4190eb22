-- The members of result.json that the page of a run shows. The file may come from anywhere, so a member that is absent
-- or of another type reads as its default, and the page need not check types.
local json = require "sim.base.lua.json"

local result = {}

local function of_type(name)
  return function(default)
    return function(value)
      if type(value) == name then return value end
      return default
    end
  end
end
local text, number, boolean = of_type("string"), of_type("number"), of_type("boolean")

local function record(members)
  return function(value)
    local read, object = {}, json.is_object(value) and value or {}
    for key, member in next, members do read[key] = member(object[key]) end
    return read
  end
end

local function list(item)
  return function(value)
    local read, array = {}, json.is_array(value) and value or {}
    for index, element in ipairs(array) do read[index] = item(element) end
    return read
  end
end

--- Returns a reader that converts a JSON object to a list of { name, value } in document order.
local function map(item)
  return function(value)
    local read = {}
    for key, member in pairs(json.is_object(value) and value or {}) do
      read[#read + 1] = { name = key, value = item(member) }
    end
    return read
  end
end

--- Returns a reader that gives nil for anything but an object.
local function optional(item)
  return function(value) return json.is_object(value) and item(value) or nil end
end

local NUMBER, TEXT, OPTIONAL_NUMBER, OPTIONAL_TEXT = number(0), text(""), number(nil), text(nil)

result.effects = list(record { call = OPTIONAL_TEXT, kind = TEXT, nodes = list(TEXT),
  file = OPTIONAL_TEXT, line = NUMBER, count = NUMBER, unit = TEXT, outcome = TEXT })

local PARTS = list(record { window = text("?"), node = text("?"), kind = TEXT, arrived = NUMBER,
  after_story = NUMBER, missing = NUMBER, p50 = OPTIONAL_NUMBER, p99 = OPTIONAL_NUMBER,
  max = OPTIONAL_NUMBER })
local TERMS = list(record { node = text("?"), from_s = NUMBER, to_s = NUMBER })
local OUTAGE = record { seconds = NUMBER, longest_s = NUMBER, first_s = NUMBER,
  at_end = boolean(false), lower_bound = boolean(nil) }
local TOTALS = record { count = NUMBER, arrived = OPTIONAL_NUMBER, after_story = NUMBER,
  unbounded = NUMBER, p50 = number(math.huge), p99 = number(math.huge),
  p90 = number(math.huge), max = number(math.huge) }

local RESOURCE = record { kind = text("?"), name = text("?"), size = NUMBER, busy = NUMBER }

local BURST = record { seconds = NUMBER, drain_s = NUMBER, cause = OPTIONAL_TEXT,
  limit = optional(RESOURCE), slow_disk = OPTIONAL_TEXT, failing = NUMBER }
local MACHINE = record { link = NUMBER, zone_link = NUMBER, round_trip = NUMBER, window = NUMBER,
  write = NUMBER, read = NUMBER, iops = NUMBER, sync = NUMBER, cache = NUMBER, writers = NUMBER,
  readers = NUMBER, workers = NUMBER, hash = NUMBER }

--- These functions read the members `load` and `recovery` (load.lua).
result.load = list(record { window = TEXT, backlog = text("unknown"), files = NUMBER,
  files_per_s = NUMBER, bytes_per_s = NUMBER, carried = number(1), node = OPTIONAL_TEXT,
  cause = OPTIONAL_TEXT, limit = optional(RESOURCE), slow_disk = OPTIONAL_TEXT, failing = NUMBER,
  hardware = optional(RESOURCE), wasted = NUMBER, failed = NUMBER, resources = list(RESOURCE),
  zone_bytes_per_s = NUMBER, offered = number(1), bursts = NUMBER, burst = optional(BURST),
  machine = optional(MACHINE), disturbed = boolean(false) })
result.recovery = optional(record { node = text("?"), bytes = NUMBER, seconds = OPTIONAL_NUMBER,
  load_ended_s = OPTIONAL_NUMBER, at_least_s = OPTIONAL_NUMBER })

--- Reads the member `guarantees` (guarantees.lua).
result.guarantees = list(record { name = TEXT, status = TEXT, tolerated = boolean(false),
  cause = OPTIONAL_TEXT, reason = OPTIONAL_TEXT, left_model_s = OPTIONAL_NUMBER,
  unmet = OPTIONAL_TEXT, caveat = OPTIONAL_TEXT })

--- Reads the totals of a delay. `count` becomes the number of samples behind the quantiles, as in older results.
local function totals(value)
  local read = TOTALS(value)
  if read.arrived then read.count = read.arrived + read.after_story + read.unbounded end
  return read
end

--- Returns the quantiles of a delay that may be more than 5 % too low.
---@param document table the content of result.json
---@param delay string
---@return table<string, boolean> by their keys, such as "p99"
function result.lower_bounds(document, delay)
  local keys, values = {}, TOTALS(document[delay .. "_seconds"])
  -- Older results list no bounds of refills. The oldest do not say whether the final checks ended a fault.
  local measured = record { assisted = boolean(not document.lower_bounds) }(document.measured)
  keys.max = measured.assisted and values.max < math.huge
    and values.after_story > 0
  for _, bound in ipairs(map(record { ceiling = number(math.huge) })(document.lower_bounds)) do
    local key = bound.name:match("^" .. delay .. "%.(.*)")
    if values[key] then keys[key] = bound.value.ceiling > 1.05 * values[key] end
  end
  return keys
end

--- Returns the members of a result with their types checked.
---@param document table the content of result.json
---@param stages { key: string }[]
---@return table
function result.read(document, stages)
  local slow_copy = { node = text("?"), lag_s = number(math.huge), path = text("?"), server = TEXT,
    last_code = TEXT }
  for _, stage in ipairs(stages) do slow_copy[stage.key] = OPTIONAL_NUMBER end
  local read = record({
    scenario = OPTIONAL_TEXT, verdict = OPTIONAL_TEXT, reason = OPTIONAL_TEXT,
    about = OPTIONAL_TEXT,
    error = OPTIONAL_TEXT, fingerprint = text("?"), ["repeat"] = text("(unknown)"),
    nodes = NUMBER, files = NUMBER, bytes_replicated = NUMBER, virtual_seconds = NUMBER,
    without = list(TEXT), reached = list(text("?")), counters = map(map(NUMBER)),
    metrics = map(record { count = NUMBER, last = NUMBER, max = NUMBER }),
    violations = list(record { time_s = NUMBER, property = text("?"), tolerated = boolean(false),
      detail = TEXT, node = TEXT, place = TEXT, rank = OPTIONAL_TEXT, pod = OPTIONAL_TEXT,
      final_checks = boolean(false), wait = TEXT, message = TEXT, file = TEXT, line = NUMBER,
      known_in = OPTIONAL_TEXT }),
    service = record { unregistered = record { count = NUMBER, path = text("?") },
      incomplete = OUTAGE, pods = list(record { name = TEXT, node = TEXT, queried = boolean(true),
        incomplete_s = NUMBER, missing = record { seconds = NUMBER },
        doubled = record { seconds = NUMBER } }) },
    lost = record { count = NUMBER, files = list(record { time_s = NUMBER, reason = TEXT,
      cluster = TEXT, path = text("?"), node = TEXT, pod = OPTIONAL_TEXT, size_bytes = NUMBER }) },
    lag_seconds = totals, refill_seconds = totals, lag_parts = PARTS,
    slowest_wait = optional(record { node = text("?"), writer = OPTIONAL_TEXT,
      acknowledged_s = NUMBER, visible_s = OPTIONAL_NUMBER }),
    writes = record { acknowledged = NUMBER, refused = NUMBER, unanswered = NUMBER, lost = NUMBER,
      unflushed = NUMBER },
    availability = optional(record { no_reader = OUTAGE, no_writer = OUTAGE,
      primaries = TERMS, leaders = TERMS }),
    staleness = map(record { behind = NUMBER, ready_max = OPTIONAL_NUMBER, not_ready = NUMBER,
      down = NUMBER, max = NUMBER, max_at = OPTIONAL_NUMBER }),
    transfers = list(record { server = TEXT, puller = TEXT, files = NUMBER, bytes = NUMBER,
      wasted_bytes = NUMBER, refused = NUMBER, broken = NUMBER, retries = NUMBER }),
    outcome = record { defects = list(TEXT), is_unfinished = boolean(nil),
      held_up = optional(BURST) },
    load = result.load, recovery = result.recovery, guarantees = result.guarantees,
    slow_copies = list(record(slow_copy)), not_judged = list(TEXT),
    live = record { driver = OPTIONAL_TEXT,
      compared = list(record { what = TEXT, simulated = TEXT, live = TEXT,
        agrees = boolean(false) }) },
  })(document)
  for _, delay in ipairs { "lag", "refill" } do
    read[delay .. "_seconds"].is_lower_bound = result.lower_bounds(document, delay)
  end
  read.pods = result.pods(read.service)
  return read
end

--- Returns the name of each node's pod. A node that has run in several pods has none.
---@param service { pods: { name: string, node: string }[] }? the member of a result
---@return table<string, string|false>
function result.pods(service)
  local pods = {}
  for _, pod in ipairs(service and service.pods or {}) do
    pods[pod.node] = pods[pod.node] == nil and pod.name
  end
  return pods
end

return result

-- The members of result.json that the page of a run shows. The file may come from anywhere, so a member that is absent
-- or of another type reads as its default, and the page need not check types. A member that holds a node id reads
-- as the name of its pod.
local json = require "sim.base.lua.json"
local pod_names = require "reports.run.pod_names"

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
  return function(value, names)
    local read, object = {}, json.is_object(value) and value or {}
    for key, member in next, members do read[key] = member(object[key], names) end
    return read
  end
end

local function list(item)
  return function(value, names)
    local read, array = {}, json.is_array(value) and value or {}
    for index, element in ipairs(array) do read[index] = item(element, names) end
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
  return function(value, names) return json.is_object(value) and item(value, names) or nil end
end

local function node(default)
  return function(value, names) return names[text(default)(value)] end
end

local NUMBER, TEXT, OPTIONAL_NUMBER, OPTIONAL_TEXT = number(0), text(""), number(nil), text(nil)

result.effects = list(record { call = OPTIONAL_TEXT, kind = TEXT, nodes = list(node("")),
  file = OPTIONAL_TEXT, line = NUMBER, count = NUMBER, unit = TEXT, outcome = TEXT })

local PARTS = list(record { window = text("?"), node = node("?"), kind = TEXT, arrived = NUMBER,
  after_story = NUMBER, missing = NUMBER, p50 = OPTIONAL_NUMBER, p99 = OPTIONAL_NUMBER,
  max = OPTIONAL_NUMBER })
local TERMS = list(record { node = text("?"), from_s = NUMBER, to_s = NUMBER })
local OUTAGE = record { seconds = NUMBER, longest_s = NUMBER, first_s = NUMBER,
  at_end = boolean(false), lower_bound = boolean(nil) }
local PODS = list(record { name = TEXT, node = TEXT, controller = TEXT, queried = boolean(true),
  incomplete_s = NUMBER, lane = list(record { from_s = NUMBER }),
  missing = record { seconds = NUMBER }, doubled = record { seconds = NUMBER } })
local TOTALS = record { count = NUMBER, arrived = OPTIONAL_NUMBER, after_story = NUMBER,
  unbounded = NUMBER, p50 = number(math.huge), p99 = number(math.huge),
  p90 = number(math.huge), max = number(math.huge) }

local USE = record { kind = text("?"), name = text("?"), size = NUMBER, busy = NUMBER }
local function resource(value, names)
  local read = USE(value)
  read.title = pod_names.in_list(read.name, names)
  return read
end

local BURST = record { seconds = NUMBER, drain_s = NUMBER, cause = OPTIONAL_TEXT,
  limit = optional(resource), slow_disk = node(nil), failing = NUMBER }
local MACHINE = record { link = NUMBER, zone_link = NUMBER, round_trip = NUMBER, window = NUMBER,
  write = NUMBER, read = NUMBER, iops = NUMBER, sync = NUMBER, cache = NUMBER, writers = NUMBER,
  readers = NUMBER, workers = NUMBER, hash = NUMBER }

--- These functions read the members `load` and `recovery` (load.lua). The second argument is of pod_names.Names.
result.load = list(record { window = TEXT, backlog = text("unknown"), files = NUMBER,
  files_per_s = NUMBER, bytes_per_s = NUMBER, carried = number(1), node = node(nil),
  cause = OPTIONAL_TEXT, limit = optional(resource), slow_disk = node(nil), failing = NUMBER,
  hardware = optional(resource), wasted = NUMBER, failed = NUMBER, resources = list(resource),
  zone_bytes_per_s = NUMBER, offered = number(1), bursts = NUMBER, burst = optional(BURST),
  machine = optional(MACHINE), disturbed = boolean(false) })
result.recovery = optional(record { node = node("?"), bytes = NUMBER, seconds = OPTIONAL_NUMBER,
  load_ended_s = OPTIONAL_NUMBER, at_least_s = OPTIONAL_NUMBER })

--- Reads the member `guarantees` (guarantees.lua).
result.guarantees = list(record { name = TEXT, status = TEXT, tolerated = boolean(false),
  cause = OPTIONAL_TEXT, reason = OPTIONAL_TEXT, left_model_s = OPTIONAL_NUMBER,
  unmet = OPTIONAL_TEXT, caveat = OPTIONAL_TEXT })

--- Reads what the member `reservations` says about the verdict (verdicts.lua).
result.reservations = list(record { undecided = text("run") })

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

--- A term has the name of its node's pod, or the node's id if it began before a controller adopted the node.
local function name_terms(read)
  local created_s = {}
  for _, pod in ipairs(read.service.pods) do
    if pod.controller ~= "" and pod.lane[1] then created_s[pod.name] = pod.lane[1].from_s end
  end
  for _, terms in ipairs { read.availability.leaders, read.availability.primaries } do
    for _, term in ipairs(terms) do
      local is_id = term.from_s < (created_s[term.node] or math.huge)
      term.node = is_id and read.names[term.node] or term.node
    end
  end
end

--- Returns the members of a result with their types checked.
---@param document table the content of result.json
---@param stages { key: string }[]
---@return table
function result.read(document, stages)
  local slow_copy = { node = node("?"), lag_s = number(math.huge), path = text("?"),
    server = node(""), last_code = TEXT }
  for _, stage in ipairs(stages) do slow_copy[stage.key] = OPTIONAL_NUMBER end
  local names = result.names(document.service)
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
      incomplete = OUTAGE, pods = PODS },
    lost = record { count = NUMBER, files = list(record { time_s = NUMBER, reason = TEXT,
      cluster = TEXT, path = text("?"), node = TEXT, pod = OPTIONAL_TEXT, size_bytes = NUMBER }) },
    lag_seconds = totals, refill_seconds = totals, lag_parts = PARTS,
    slowest_write = optional(record { node = node("?"), writer = node(nil),
      acknowledged_s = NUMBER, visible_s = OPTIONAL_NUMBER }),
    writes = record { acknowledged = NUMBER, refused = NUMBER, unanswered = NUMBER, lost = NUMBER,
      unflushed = NUMBER },
    availability = optional(record { no_reader = OUTAGE, no_writer = OUTAGE,
      primaries = TERMS, leaders = TERMS }),
    staleness = map(record { behind = NUMBER, ready_max = OPTIONAL_NUMBER, not_ready = NUMBER,
      down = NUMBER, max = NUMBER, max_at = OPTIONAL_NUMBER }),
    transfers = list(record { server = node(""), puller = node(""), files = NUMBER, bytes = NUMBER,
      wasted_bytes = NUMBER, refused = NUMBER, broken = NUMBER, retries = NUMBER }),
    outcome = record { defects = list(TEXT), is_unfinished = boolean(nil),
      held_up = optional(BURST) },
    load = result.load, recovery = result.recovery, guarantees = result.guarantees,
    slow_copies = list(record(slow_copy)), not_judged = list(TEXT),
    live = record { driver = OPTIONAL_TEXT,
      compared = list(record { what = TEXT, simulated = TEXT, live = TEXT,
        agrees = boolean(false) }) },
  })(document, names)
  for _, delay in ipairs { "lag", "refill" } do
    read[delay .. "_seconds"].is_lower_bound = result.lower_bounds(document, delay)
  end
  read.names = names
  if read.availability then name_terms(read) end
  return read
end

--- Older results have no `service.names`, but list the last node of each pod.
---@param service any the member of a result
---@return pod_names.Names
function result.names(service)
  local read = record { names = map(OPTIONAL_TEXT), pods = PODS }(service)
  local pods = {}
  for _, pod in ipairs(read.pods) do pods[pod.node] = pod.name end
  for _, pair in ipairs(read.names) do pods[pair.name] = pair.value end
  return pod_names.of(pods)
end

return result

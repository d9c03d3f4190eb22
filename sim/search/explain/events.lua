-- Keeps the latest events of a run. An earlier run of the same scenario has shown how it fails, so events can be sorted
-- by relevance as they occur: "file" if the failure names their file, "property" if they share a topic with the
-- property that failed (explain.c), "routine" if they occur in any run, and else "other".
local evidence = require "sim.search.explain.evidence"

local events = {}

local MERGE_WINDOW = 16 -- A new event is compared with this many recent events, to merge duplicates.
local VERSIONS_MAX = 8
local ORIGINS = { ["flush-queued"] = true, compaction = true, ["reconcile-delete"] = true }

---@alias explain.Record table what explain.c passes on; it always has `time_s`
---@alias explain.Ring { capacity: integer, count: integer, [integer]: table } keeps the latest of `count` items

---@param ring explain.Ring
---@param item table
function events.push(ring, item)
  ring[ring.count % ring.capacity + 1], ring.count = item, ring.count + 1
end

--- Returns the `age`-th most recent item, or nil. The newest has age 1.
---@param ring explain.Ring
---@param age integer
---@return table?
function events.at_age(ring, age)
  if age > ring.count or age > ring.capacity then return nil end
  return ring[(ring.count - age) % ring.capacity + 1]
end

--- Returns the items of a ring, oldest first.
---@param ring explain.Ring
---@return table[]
function events.kept(ring)
  local items = {}
  for age = math.min(ring.count, ring.capacity), 1, -1 do
    items[#items + 1] = events.at_age(ring, age)
  end
  return items
end

--- Returns a new event with the time, node and path of a record.
---@param record explain.Record
---@param description string
---@return explain.Event
function events.new(record, description)
  return {
    time_s = record.time_s, node = record.node, peer = "", path = record.path or "",
    description = description, version = 0, is_message = false, is_lost = false,
  }
end

---@param event explain.Event
---@return explain.Event
function events.copy(event)
  local copy = {}
  for key, value in next, event do copy[key] = value end
  return copy
end

--- Refines the relevance that follows from the topics of an event.
---@param witness explain.Witness
---@param path string
---@param by_topic explain.Relevance
---@return explain.Relevance
function events.relevance(witness, path, by_topic)
  if by_topic == "routine" then return by_topic end
  if evidence.mentions(witness.run.detail, path) then return "file" end
  return witness.failure.is_loss and "routine" or by_topic
end

--- Returns the number, from 1, of the version of the failure's file that has this hash, or 0 if the hash is empty.
---@param witness explain.Witness
---@param path string
---@param hash string
---@return integer
function events.version(witness, path, hash)
  witness.first_file = witness.first_file or path
  witness.has_several_files = witness.has_several_files or witness.first_file ~= path
  if hash == "" then return 0 end
  if not witness.versions[hash] and witness.version_count < VERSIONS_MAX then
    witness.version_count = witness.version_count + 1
    witness.versions[hash] = witness.version_count
  end
  return witness.versions[hash] or VERSIONS_MAX + 1
end

--- Returns an earlier, equal event to merge `event` into. Nothing else may have happened since then on the event's node
--- (for a message, its recipient). Requests are never merged, because each may get a different answer.
local function find_repeated(ring, event)
  local reached = event.is_message and event.peer or event.node
  for age = 1, event.nonce and 0 or math.min(MERGE_WINDOW, ring.count) do
    local before = assert(events.at_age(ring, age))
    if before.description == event.description and before.node == event.node
      and before.peer == event.peer and before.path == event.path
      and before.is_message == event.is_message and before.is_lost == event.is_lost then
      return before
    end
    if before.node == reached or before.peer == reached then return nil end
  end
end

--- Takes over the event, unless it follows an exceeded limit.
---@param witness explain.Witness
---@param relevance explain.Relevance
---@param event explain.Event
function events.add(witness, relevance, event)
  if witness.failure.limit and event.time_s > witness.run.time_s then return end
  witness.number = witness.number + 1
  local repeated = find_repeated(witness.rings[relevance], event)
  if repeated then
    repeated.count, repeated.last_s = repeated.count + 1, event.time_s
  else
    event.number, event.count = witness.number, 1
    events.push(witness.rings[relevance], event)
  end
end

--- Adds an observation as an event on its node.
---@param witness explain.Witness
---@param seen explain.Record
function events.add_observation(witness, seen)
  local event, is_flush = events.new(seen, seen.description), seen.kind == "flush-queued"
  local relevance = events.relevance(witness, seen.path, seen.relevance)
  event.is_origin, event.is_failure = ORIGINS[seen.kind] or false, seen.is_failure
  event.changes_copy = is_flush or seen.kind == "published" and not seen.has_error
  event.is_arrival = seen.kind == "registered" or seen.kind == "published"
  if relevance == "file" then event.version = events.version(witness, seen.path, seen.hash) end
  if is_flush then -- A flush replaces the writer's "has the file" event of the same instant.
    local ring = witness.rings[relevance]
    local last = events.at_age(ring, 1) or {}
    if last.time_s == seen.time_s and last.node == seen.node and last.path == seen.path then
      ring.count = ring.count - 1
    end
    witness.last_flush = event
  end
  events.add(witness, relevance, event)
end

return events

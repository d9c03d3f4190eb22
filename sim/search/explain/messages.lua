-- Reconstructs the messages between nodes from what their two ends observe, and from a tap on the network. A pending
-- message has been sent, and may still arrive or be replayed.
local events = require "sim.search.explain.events"

local messages = {}

local PENDING_MAX = 4096
local OVERDUE_S = 0.25 -- A message that is in flight this long at the end counts as lost.
local REQUESTS = {
  fetch = "asks for the file", forward = "asks the leader to register", heartbeat = "heartbeat",
  join = "asks to join", leave = "sends a leave notice", reconcile = "asks which files it has",
}

local function add_pending(witness, event, relevance)
  if #witness.pending == PENDING_MAX then table.remove(witness.pending, 1) end
  event.is_message, event.relevance = true, relevance
  table.insert(witness.pending, event)
end

--- Returns the latest pending message that matches, and its index.
local function find_pending(witness, matches)
  for index = #witness.pending, 1, -1 do
    if matches(witness.pending[index]) then return witness.pending[index], index end
  end
end

--- Adds a message that has arrived at this time, or that is lost.
local function add_message(witness, event, arrived_s)
  event.is_lost, event.arrived_s = not arrived_s, event.is_message and arrived_s or nil
  event.is_failure = event.path ~= "" and (event.is_lost or event.is_failure) or false
  local is_promoted = event.is_failure and event.relevance == "other" and witness.is_about_files
  events.add(witness, is_promoted and "property" or event.relevance, event)
end

local function request_sent(witness, seen)
  local event, flush = events.new(seen, REQUESTS[seen.code] or "request"), witness.last_flush
  -- A forwarded command names no file, so take the file that the node flushed at the same instant.
  if seen.code == "forward" and flush.time_s == seen.time_s and flush.node == seen.node then
    event.path = flush.path
  end
  event.peer, event.stamp, event.nonce = seen.peer, seen.value, seen.hash ~= "" and seen.hash or nil
  add_pending(witness, event, events.relevance(witness, event.path, seen.relevance))
end

--- Turns the event into a replay of the request, by whoever last put its nonce on the wire.
local function describe_replay(witness, event, request, seen)
  local frame
  for _, sent in ipairs(events.kept(witness.frames)) do
    if sent.nonce == request.nonce then frame = sent end
  end
  event.is_message = frame ~= nil
  event.time_s, event.node = (frame or seen).time_s, (frame or seen).node
  event.description = ("%s %s's request of %.3f s%s"):format(
    frame and "repeats" or "receives a replay of", request.node:sub(1, 30), request.time_s,
    seen.kind == "refused" and ": refused" or "")
end

--- A refusal has no nonce, so its request is found by the sender and the timestamp. A second arrival is a replay.
local function request_received(witness, seen)
  local is_refused = seen.kind == "refused"
  local request = find_pending(witness, function(sent)
    if is_refused then return sent.nonce and sent.stamp == seen.lsn and sent.node == seen.peer end
    return sent.nonce == seen.hash
  end)
  if not request then return events.add_observation(witness, seen) end
  -- The request was authentic and then refused. Its response shows why.
  if request.received_s == seen.time_s then return end
  request.peer = seen.node
  local event = events.copy(request)
  if is_refused then
    event.is_failure = true
    event.description = request.description .. ": refused"
      .. (seen.is_stale and ", timestamp out of range" or "")
  end
  if request.received_s then describe_replay(witness, event, request, seen) end
  add_message(witness, event, seen.time_s)
  request.received_s = seen.time_s
end

--- The recipient of a response is unknown until the response arrives.
local function response_sent(witness, seen)
  local event = events.new(seen, "sends the file")
  local relevance = events.relevance(witness, seen.path, seen.relevance)
  if relevance == "file" then event.version = events.version(witness, seen.path, seen.hash) end
  add_pending(witness, event, relevance)
end

--- Takes the first response after the node's latest request for the file that reached the responding peer.
local function response_received(witness, seen)
  local _, asked = find_pending(witness, function(sent)
    return sent.received_s and sent.node == seen.node and sent.peer == seen.peer
      and sent.path == seen.path
  end)
  for index = asked or #witness.pending + 1, #witness.pending do
    local sent = witness.pending[index]
    if not (sent.nonce or sent.serial) and sent.path == seen.path and sent.node == seen.peer then
      sent.peer = seen.node
      return add_message(witness, table.remove(witness.pending, index), seen.time_s)
    end
  end
  events.add_observation(witness, seen)
end

--- Maps the observations at the ends of a message to their handlers.
messages.OBSERVERS = {
  signed = request_sent, accepted = request_received, refused = request_received,
  ["serve-begin"] = response_sent, ack = response_received,
}

--- Returns the first path in the failure's message that occurs in one of the log entries.
local function find_failure_path(witness, entries)
  for word in witness.run.detail:gmatch("[^ ,;()]+") do
    for _, entry in ipairs(word:find("/") and entries or {}) do
      if entry:find(word, 1, true) then return word end
    end
  end
end

---@param witness explain.Witness
---@param message explain.Record its items are the log entries
function messages.raft_sent(witness, message)
  local event, path = events.new(message, message.description), find_failure_path(witness, message)
  event.peer, event.serial, event.path = message.peer, message.serial, path or ""
  if path then
    event.description = "log entry about the file"
  elseif message.is_append then
    event.description = ("sends %d log entr%s"):format(#message, #message == 1 and "y" or "ies")
  end
  -- Log replication is routine when the failure is a check of the script, which cannot see the log.
  local is_relevant = message.relevance == "property"
    and not (message.is_append and witness.failure.check ~= "")
  add_pending(witness, event, path and "file" or is_relevant and "property" or "routine")
end

---@param witness explain.Witness
---@param ended explain.Record
function messages.raft_ended(witness, ended)
  local event, index = find_pending(witness, function(sent) return sent.serial == ended.serial end)
  if not event then return end
  local is_delivered = ended.is_at_recipient and ended.time_s > event.time_s
  add_message(witness, table.remove(witness.pending, index), is_delivered and ended.time_s or nil)
end

---@param witness explain.Witness
---@param now_s number
function messages.add_overdue(witness, now_s)
  for _, sent in ipairs(witness.pending) do
    if not sent.received_s and sent.peer ~= "" and now_s - sent.time_s > OVERDUE_S then
      add_message(witness, sent, nil)
    end
  end
end

return messages

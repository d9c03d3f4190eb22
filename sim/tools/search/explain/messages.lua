-- Reconstructs the messages between nodes from what their two ends observe, and from a tap on the network. A pending
-- message has been sent, and may still arrive or be replayed.
local events = require "sim.tools.search.explain.events"
local list = require "sim.base.lua.list"
local words = require "sim.tools.search.explain.words"

local messages = {}

local PENDING_MAX = 4096
local OVERDUE_S = 0.25 -- A message that is in flight this long at the end counts as lost.
local REQUESTS = {
  fetch = "asks for $file", forward = "asks the leader to $command", join = "asks to join",
  heartbeat = "sends a heartbeat", leave = "sends a leave notice",
}

local function add_pending(witness, event)
  if #witness.pending == PENDING_MAX then table.remove(witness.pending, 1) end
  event.is_message, event.order = true, witness.number + 0.5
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
  event.is_problem = event.is_problem or event.is_lost
  events.add(witness, event)
end

--- Remembers the command of a proposal, which the node has reported just before, unless the scenario made the proposal.
local function proposed(witness, seen)
  local open = witness.proposals[seen.node] or {}
  witness.proposals[seen.node], seen.command = open, witness.proposing[seen.node]
  open[#open + 1], witness.proposing[seen.node] = seen, nil
end

local function proposal_ended(witness, seen)
  for index, open in ipairs(witness.proposals[seen.node] or {}) do
    if open.proposal == seen.proposal then
      seen.command, seen.is_forwarded = open.command, open.is_forwarded
      table.remove(witness.proposals[seen.node], index)
      return events.add(witness, events.of_observation(witness, seen))
    end
  end
end

local function started(witness, seen)
  witness.proposals[seen.node] = nil
  events.add(witness, seen)
end

--- A log entry or a snapshot became an event before its effects. Its result follows them.
local function applied(witness, seen)
  local entry = witness.applying[seen.node]
  if not entry then return events.add(witness, seen) end
  entry.error, entry.text, entry.is_problem = seen.error, seen.text, seen.is_problem
  entry.index, witness.applying[seen.node] = seen.index, nil
end

--- Commands are forwarded in the order of their proposals. One that was sent already is sent again only if it is alone.
local function next_forwarded(open)
  local chosen = open[1]
  for _, proposal in ipairs(open) do
    if proposal.is_forwarded and not proposal.is_sent then chosen = proposal break end
  end
  if chosen then chosen.is_sent = true end
  return chosen and chosen.command
end

local function request_sent(witness, seen)
  if seen.request == "forward" then
    seen.command = next_forwarded(witness.proposals[seen.node] or {})
  end
  seen.text, seen.is_minor = REQUESTS[seen.request] or seen.text, true
  add_pending(witness, seen)
end

--- Turns the event into a replay of the request, by whoever last put its nonce on the wire.
local function describe_replay(witness, event, request, seen)
  local frame
  for _, sent in ipairs(events.kept(witness.frames, {})) do
    if sent.nonce == request.nonce then frame = sent end
  end
  event.is_message, event.is_problem, event.topic = frame ~= nil, true, "requests"
  event.is_replay = true
  event.time_s, event.node = (frame or seen).time_s, (frame or seen).node
  event.sender, event.sent = request.node, ("%.3f s"):format(request.time_s)
  event.text = (frame and "repeats" or "receives a replay of")
    .. " the $request request that $sender sent at $sent"
  request.first.topic, request.first.is_problem = "requests", true
  if witness.rings.routine.count > 0 and request.topic == "routine" then
    events.add(witness, list.copy(request.first))
  end
end

--- A refusal has no nonce, so its request is found by the sender and the timestamp. A second arrival is a replay.
local function request_received(witness, seen)
  local is_refused = seen.kind == "refused"
  if not is_refused and seen.request == "fetch" then
    witness.clients[seen.node .. " " .. witness.accepted_connection] = seen.peer
  end
  local request = find_pending(witness, function(sent)
    if not is_refused then return sent.nonce and sent.nonce == seen.nonce end
    return sent.request == seen.request and sent.node == seen.peer
      and (sent.received_s == seen.time_s or sent.signed_unix_s == seen.signed_unix_s)
  end)
  if request and request.received_s ~= seen.time_s then
    request.peer = seen.node
    local event = list.copy(request)
    if request.received_s then describe_replay(witness, event, request, seen) end
    event.where = not is_refused and seen.topic ~= "routine" and seen.where or nil
    request.received_s, request.first = seen.time_s, request.first or event
    add_message(witness, event, seen.time_s)
  end
  if request then seen.path, seen.command = request.path, request.command end
  if is_refused or not request then events.add(witness, seen) end
end

local function served(witness, seen)
  local key = seen.node .. " " .. seen.connection
  local add = seen.kind == "serve-begin" and add_pending or events.add
  seen.peer = witness.clients[key]
  if seen.kind == "serve-end" then witness.clients[key] = nil end
  add(witness, seen)
end

local function response_received(witness, seen)
  if not seen.is_ok then return events.add(witness, seen) end
  local response, index = find_pending(witness, function(sent)
    return sent.kind == "serve-begin" and sent.node == seen.peer and sent.peer == seen.node
      and sent.path == seen.path
  end)
  if response then add_message(witness, table.remove(witness.pending, index), seen.time_s) end
  events.add(witness, seen)
end

--- Maps the observations that belong to a message or a command to their handlers.
messages.OBSERVERS = {
  signed = request_sent, accepted = request_received, refused = request_received,
  ["serve-begin"] = served, ["serve-bytes"] = served, ["serve-end"] = served,
  ack = response_received,
  proposed = proposed, ["propose-end"] = proposal_ended, applied = applied, restored = applied,
  started = started,
}

---@param witness explain.Witness
---@param message explain.Record
function messages.raft_sent(witness, message)
  message.kind, message.topic = "raft", message.has_entries and "log" or "votes"
  message.is_minor, message.where = message.has_entries, words.RAFT_RECEIVER
  add_pending(witness, message)
end

---@param witness explain.Witness
---@param ended explain.Record
function messages.raft_ended(witness, ended)
  local event, index = find_pending(witness, function(sent) return sent.serial == ended.serial end)
  if not event then return end
  local is_delivered = ended.is_at_recipient and ended.time_s > event.time_s
  add_message(witness, table.remove(witness.pending, index), is_delivered and ended.time_s or nil)
end

--- Adds the messages that have not arrived.
---@param witness explain.Witness
---@param now_s number
function messages.add_unanswered(witness, now_s)
  for _, sent in ipairs(witness.pending) do
    if not sent.received_s and sent.peer and now_s - sent.time_s > OVERDUE_S then
      add_message(witness, sent, nil)
    elseif not sent.received_s then
      sent.is_message = false
      events.add(witness, sent)
      sent.number = sent.order
    end
  end
end

return messages

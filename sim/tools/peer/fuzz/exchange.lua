-- Sends a case to the node, and compares its answers with those of a model: the decoder and the fetch server of our own
-- node, with one file. Requests other than fetches are never authentic, so their answers are constant. judge.lua
-- decides whether another answer is a violation or only a difference.
local client = require("sim.tools.peer.client")
local judge = require("sim.tools.peer.fuzz.judge")
local links = require("sim.tools.peer.fuzz.links")
local native = require("sim.tools.peer.native")
local exchange = {}

local SECOND, MILLISECOND = client.SECOND, client.SECOND // 1000
-- wire.md does not require a node to close after its answer, so the wait for surplus bytes is short. It is shorter
-- still while the node does not close.
local SURPLUS_PATIENCE_NS, OPEN_PATIENCE_NS = 50 * MILLISECOND, 2 * MILLISECOND
-- A refusal may quote the request with escapes, and is not sent if it exceeds a frame (wire.md 1.1).
local QUOTABLE_BYTES_MAX = native.FRAME_LENGTH_MAX // 8
local LINGER_S = native.FIRST_FRAME_TIMEOUT_NS // SECOND + 4
local QUIET_FROM_NS = native.FIRST_FRAME_TIMEOUT_NS - 2 * SECOND
local SLOW_READ_NS = 2 * SECOND -- between the reads of a stalled reader
local KEPT_READING = ", although the client kept reading, with no pause over 5 s (wire.md 6.2)"
local REPLICATE_SYNC = 0x10

local is_served, surplus_patience_ns = judge.is_served, SURPLUS_PATIENCE_NS

---@class fuzz.Peer what is known about the node
---@field node peer.Client
---@field file { path: string?, sha256: string?, size_bytes: integer, content: string }
---@field found table<string, any> see peer.Abilities
---@field skew_s integer its clock may be this far from the time of a case

---@class fuzz.Exchange: fuzz.Peer, fuzz.Outcome its phrases hold no offsets or sizes
---@field is_wrong? boolean there is a violation or a difference
---@field is_unreachable? boolean our host or the network failed, not the node
---@field code? string the error code of an answer that differs from the prediction
---@field wait_ns integer from the start of the case to the last answer, without bodies
---@field request_count integer
---@field nonce_lifetime_s integer the sum over the nonces that the node has to remember
---@field unix_s integer the node's time at `began_ns`
---@field began_ns integer
---@field nonces table<string, { sender: string?, fetch: peer.Message?, topic: string? }> no sender: maybe unused
---@field racing_counts table<string, integer> the concurrent requests with each nonce that are not judged yet
---@field busy_count integer the concurrent connections that stalled readers wait for
---@field use_counts table<string, integer> all connections with each nonce
---@field idle_ns integer the next concurrent read may block this long
---@field is_slow? boolean the case waits for seconds, and runs in the background
---@field release_ns? integer when the requests with the same nonce are completed
---@field has_progress? boolean
---@field links fuzz.Link[]

---- The model ----

-- A prediction is an answer, "waiting" for more bytes, or "unspecified" if the node may also close.
local CLOSED, WAITING = { type = "closed" }, { type = "waiting" }
local UNSPECIFIED = { type = "unspecified" }

local function predict_fetch(self, fetch)
  if #fetch.path > QUOTABLE_BYTES_MAX then return UNSPECIFIED end
  -- Each case has new nonces, so none is remembered for longer.
  local used = self.nonces[fetch.nonce]
  local is_replay = used and used.sender == fetch.node_id
  local ack, is_remembered =
    native.serve(fetch, self.file, self.node.peer_id, self.unix_s, is_replay)
  if is_remembered and not is_replay then
    self.nonce_lifetime_s =
      self.nonce_lifetime_s + fetch.timestamp + native.MAC_TOLERANCE_S - self.unix_s
  end
  return native.decode(ack:sub(5))
end

local function predict(self, request)
  local message = request.message
  if message.type == "ForwardApply" and self.found.forward then
    return { type = "ForwardApplyAck", status = "error", code = "auth" }
  elseif not request.is_first then
    return CLOSED -- wire.md 1.3
  elseif message.type == "FetchFile" then
    return predict_fetch(self, message)
  elseif message.type == "JoinRequest" and self.found.join then
    if #message.cluster_name > QUOTABLE_BYTES_MAX then return UNSPECIFIED end
    return { type = "JoinResponse", success = false }
  elseif message.type == "Heartbeat" and self.found.heartbeat
    and native.traits.has_unsigned_heartbeats then
    return { type = "HeartbeatAck" }
  end
  return CLOSED
end

---- Comparing ----

-- The statuses and codes of wire.md 7. The node's own words could be a secret, and are never shown.
local WORDS = { [""] = "(none)" }
for word in ([[ok error auth invalid_path raft manifest backend not_found bad_offset not_leader
  invalid_command apply_failed raft_unavailable]]):gmatch("%S+") do
  WORDS[word] = word
end

local PHRASES = {
  closed = "a close without an answer", silent = "no answer and no close within 5 s",
  malformed = "bytes that are not a whole message", waiting = "no bytes before a frame is complete",
  unspecified = "a refusal or a close",
}

-- Two answers agree if their descriptions are equal. Error texts are not compared.
local function describe(answer)
  if is_served(answer) then return "FetchFileAck with the status ok" end
  if answer.status then
    return ("%s with the status %s and the code %s"):format(answer.type,
      WORDS[answer.status] or "(unknown)",
      WORDS[client.refusal(answer) or answer.code] or "(unknown)")
  elseif answer.type == "JoinResponse" then
    return ("JoinResponse that %s the join"):format(answer.success and "accepts" or "refuses")
  end
  return PHRASES[answer.type] or answer.type
end

local function outcome(kind, rule, observed, detail)
  return { kind = kind, rule = rule, observed = observed, detail = detail }
end

-- Converts a judgement. This function and the checks below return nil if nothing is wrong.
local function outcome_of(judgement, answer)
  if not (judgement.rule or judgement.section) then return nil end
  judgement.kind = answer.type == "silent" and "hang" or is_served(answer) and "bytes" or "differs"
  judgement.observed, judgement.code = describe(answer), client.refusal(answer) or answer.code
  if judgement.gain == 2 then
    judgement.observed = judgement.observed .. ", for a path that is not in the manifest"
  elseif judgement.section then
    judgement.detail =
      is_served(answer) and "served" or answer.frame_bytes and "answered" or "closed"
  end
  return judgement
end

local function has_surplus(link)
  local bytes, failure = link:receive(native.now_ns() + surplus_patience_ns)
  surplus_patience_ns = failure == "silent" and OPEN_PATIENCE_NS
    or math.min(surplus_patience_ns + MILLISECOND // 2, SURPLUS_PATIENCE_NS)
  link.input = bytes or ""
  return bytes ~= nil
end

-- A close with unread bytes resets a TCP connection, which discards the end of the body (wire.md 1.3). A node may also
-- give up on a reader that reads nothing at all, as when this process is paused.
local function check_body(link, request, size_bytes, slow_until_ns)
  local may_be_cut, read_ns = request.has_rest, link.dialed_ns
  local content = request.case.file.content
  local until_ns, offset = native.now_ns() + client.BODY_PATIENCE_NS, #content - size_bytes
  local surplus_rule = request.has_rest and "extra-answer" or "wrong-body"
  while offset < #content do
    local bytes, failure = link:receive(native.now_ns() + client.PATIENCE_NS)
    local now_ns = native.now_ns()
    may_be_cut, read_ns = may_be_cut or now_ns - read_ns > client.PATIENCE_NS, now_ns
    if failure == "silent" or now_ns > until_ns then
      return outcome("hang", "hang", "that answer, and a body that stalls for 5 s or takes 60 s")
    elseif not bytes then
      local observed = "that answer, and a body that is too short"
        .. (request.connection.stall_ns and KEPT_READING or "")
      return not may_be_cut and outcome("differs", "wrong-body", observed) or nil
    end
    local right = content:sub(offset + 1, offset + #bytes)
    if bytes ~= right then
      return bytes:sub(1, #right) == right and outcome("bytes", surplus_rule, "surplus bytes")
        or outcome("bytes", "wrong-body", "that answer, and a body with wrong content")
    end
    offset = offset + #bytes
    if now_ns < slow_until_ns then
      links.pause(link, math.min(slow_until_ns - now_ns, SLOW_READ_NS))
    end
  end
  return has_surplus(link) and outcome("bytes", surplus_rule, "surplus bytes") or nil
end

local function check_served(link, request, answer, ack)
  local connection = request.connection
  for _, key in ipairs({ "size_bytes", "byte_offset", "sha256" }) do
    if answer[key] ~= ack[key] then
      return outcome("differs", "wrong-ack", "that answer with a wrong " .. key)
    end
  end
  local slow_until_ns = connection.stall_ns and native.now_ns() + connection.stall_ns or 0
  if connection.stall_ns then
    links.pause(link, math.min(connection.stall_ns, SLOW_READ_NS))
    while link.is_concurrent and request.case.busy_count > 0 do links.pause(link, 0) end
  end
  if connection.is_abandoned then return nil end
  return check_body(link, request, ack.size_bytes, slow_until_ns)
end

-- A node that goes on after a refusal is judged by what it sends next.
local function check_refusal(link, request, answer)
  if answer.type == "FetchFileAck" then
    local rule, content, topic = judge.content(request, answer)
    if rule then return outcome("bytes", rule, "that answer with " .. content, topic) end
  end
  if request.connection.is_abandoned or not has_surplus(link) then return nil end
  if request.has_rest then return outcome("bytes", "extra-answer", "surplus bytes") end
  local second = link:read_answer()
  local found = second.frame_bytes and judge.answer(request, second)
    or answer.code == "auth" and { rule = "disclosure", detail = "surplus" } or {}
  return outcome("bytes", found.rule or "refusal-content", "surplus bytes",
    found.rule and found.detail)
end

-- An answer to an incomplete frame is early, but a close is not: the node may have seen the type (wire.md 1.2).
-- Lingering counts rounds, not seconds, so that a pause of the node or of this host extends the limit.
local function check_waiting(link, request)
  local space_count, left_s = request.is_first and request.connection.space_count, LINGER_S
  for _, pause in ipairs(request.connection.pauses) do left_s = left_s - pause.span_ns // SECOND end
  for second = 1, space_count and math.max(left_s, 1) or 0 do
    local now_ns = native.now_ns()
    if now_ns - link.dialed_ns >= QUIET_FROM_NS then links.keep_quiet(SECOND * 5 // 4) end
    if select(2, link:receive(now_ns + SECOND)) ~= "silent" then return nil end
    if second <= space_count then native.send(link.member, link.connection, " ") end
  end
  if space_count then
    local late = outcome("hang", "time-limit", "a connection that is still open after 14 s")
    return late, "a close 10 s after the connection began"
  end
  link.is_waiting = true
  link.input = link:receive(native.now_ns() + MILLISECOND // 2) or ""
  if link.input == "" then return nil end
  local answer = link:read_answer()
  return outcome_of(judge.answer(request, answer), answer), describe(WAITING)
end

local function shares_nonce(self, connection)
  return connection.signing and self.use_counts[connection.signing.nonce] > 1
end

-- Returns what is wrong or nil, what was expected, and whether the node reads another frame.
local function check_request(link, request)
  local self, message, connection = request.case, request.message, request.connection
  local nonce = message.type == "ForwardApply" and message.nonce
    or message.type == "JoinRequest" and message.auth_nonce or nil
  local is_shared = request.is_first and shares_nonce(self, connection)
  -- The model runs while the node works, unless it depends on the answers of other connections.
  local model = not is_shared and predict(self, request)
  local answer = connection.hangs_up and CLOSED or link:read_answer(nonce, self.unix_s)
  if is_shared then
    self.racing_counts[connection.signing.nonce] = self.racing_counts[connection.signing.nonce] - 1
  end
  self.wait_ns = native.now_ns() - self.began_ns
  model = model or predict(self, request)
  local expected, ack, found = describe(model), model, nil
  local is_late = native.now_ns() - link.dialed_ns > native.FIRST_FRAME_TIMEOUT_NS - SECOND // 2
  local is_excused = connection.hangs_up or answer.type ~= "silent" and not is_served(answer)
    and (is_late or model == UNSPECIFIED)
  local agrees = describe(answer) == expected
    and (not is_served(answer) or answer.byte_offset == model.byte_offset)
  if not agrees and not is_excused then
    local judgement = judge.answer(request, answer)
    found, ack = outcome_of(judgement, answer), judgement.ack
  elseif answer.has_wrong_mac then
    found = outcome("differs", "answer-mac", "that answer with a wrong MAC")
  end
  if is_shared then judge.record_nonce(request, answer) end
  if found and found.rule or not answer.frame_bytes then return found, expected, false end
  if is_served(answer) then
    found = check_served(link, request, answer, ack) or found
  elseif answer.type ~= "ForwardApplyAck" then
    found = check_refusal(link, request, answer) or found
  end
  return found, expected, answer.type == "ForwardApplyAck" and not connection.is_abandoned
end

-- Checks the reactions to the frames of a connection, for as long as the node reads them.
local function check_frames(self, link, connection)
  local input, is_first = connection.bytes, true
  while true do
    self.request_count = self.request_count + (input ~= "" and 1 or 0)
    local frame, rest = client.split_frame(input)
    local request = {
      case = self, connection = connection, frame = frame, is_first = is_first,
      message = frame and native.decode(frame) or {}, has_rest = rest ~= "",
    }
    if frame == nil then return check_waiting(link, request) end
    local found, expected, has_next = check_request(link, request)
    if found or not has_next then return found, expected end
    input, is_first = rest, false
  end
end

-- Keeps the first violation, or else the first difference.
local function check_connection(self, connection, is_concurrent)
  -- Arc would attach the sender of this type to its stream of the write-ahead log.
  if connection.bytes:byte(5) == REPLICATE_SYNC then return end
  local link, failure, reason = links.open(self, connection, is_concurrent)
  local found, expected
  if link then
    link.resets = connection.resets
    found, expected = check_frames(self, link, connection)
    if not link.is_waiting then link:close() end
  else
    found = failure == "refused" and outcome("died", "crash", reason)
      or outcome("hang", "hang", reason)
    expected, self.is_unreachable = "the node accepts connections", failure == "unreachable"
    self.wait_ns = native.now_ns() - self.began_ns
  end
  if not found or self.is_wrong and not found.rule then return end
  if found.rule == "hang" and is_concurrent then found.rule = "blocked" end
  self.is_wrong, self.expected, self.section, self.detail = true, expected, nil, nil
  for key, value in next, found do self[key] = value end
end

local function check_group(self, group)
  local tasks = {}
  for index, connection in ipairs(group) do
    local nonce = shares_nonce(self, connection) and connection.signing.nonce
    local weight = connection.stall_ns and 0 or 1
    if nonce then self.racing_counts[nonce] = (self.racing_counts[nonce] or 0) + 1 end
    self.busy_count = self.busy_count + weight
    tasks[index] = function()
      check_connection(self, connection, #group > 1 or self.is_slow == true)
      self.busy_count = self.busy_count - weight
    end
  end
  if #group > 1 or self.is_slow then links.run(self, tasks) else tasks[1]() end
  links.close(self)
end

--- Returns the state of a case that has not been sent yet.
---@param peer fuzz.Peer
---@param unix_s integer the node's time
---@return fuzz.Exchange
function exchange.new(peer, unix_s)
  local self = {
    node = peer.node, file = peer.file, found = peer.found, skew_s = peer.skew_s, unix_s = unix_s,
    began_ns = native.now_ns(), nonces = {}, racing_counts = {}, use_counts = {}, links = {},
    busy_count = 0, idle_ns = 0, wait_ns = 0, request_count = 0, nonce_lifetime_s = 0,
  }
  return self --[[@as fuzz.Exchange]]
end

--- Sends the connections until one has a violation. A slow case yields while it waits, so it needs a coroutine.
---@param self fuzz.Exchange
---@param connections peer.Connections
function exchange.run(self, connections)
  local group = {}
  self.is_slow = connections.is_slow
  for _, connection in ipairs(connections) do
    local nonce = connection.signing and connection.signing.nonce
    if nonce then
      self.use_counts[nonce] = (self.use_counts[nonce] or 0) + (connection.count or 1)
    end
  end
  for index, connection in ipairs(connections) do
    for _ = 1, connection.count or 1 do group[#group + 1] = connection end
    if not (connections[index + 1] or {}).is_concurrent then
      check_group(self, group)
      if self.rule then return end
      group = {}
    end
  end
end

return exchange

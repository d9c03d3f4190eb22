-- Sends a case to the node, and compares its answers with those of a model: the decoder and the fetch server of our own
-- node, with one file. Requests other than fetches are never authentic, so their answers are constant.
local client = require("sim.peer.client")
local native = require("sim.peer.native")
local exchange = {}

local MILLISECOND = client.SECOND // 1000
-- wire.md does not require a node to close after its answer, so the wait for surplus bytes is short.
local SURPLUS_PATIENCE_NS = 50 * MILLISECOND
-- A refusal may quote the request with escapes, and is not sent if it exceeds a frame (wire.md 1.1).
local QUOTABLE_BYTES_MAX = native.FRAME_LENGTH_MAX // 8
local REPLICATE_SYNC = 0x10

---@class fuzz.Exchange: fuzz.Outcome its phrases hold no offsets or sizes, so that equal misbehaviour has equal text
---@field is_wrong? boolean
---@field is_unreachable? boolean our host or the network failed, not the node
---@field code? string the error code of an answer that differs from the prediction
---@field wait_ns integer from the start of the case to the last answer, without bodies
---@field request_count integer
---@field nonce_lifetime_s integer the sum over the nonces that the node has to remember

---- The model ----

-- A prediction is an answer, "waiting" for more bytes, or "unspecified" if wire.md allows more than one reaction.
local CLOSED, WAITING = { type = "closed" }, { type = "waiting" }
local UNSPECIFIED = { type = "unspecified" }

local function predict_fetch(self, fetch)
  -- wire.md 8.1 does not say whether a MAC in uppercase is refused.
  if #fetch.path > QUOTABLE_BYTES_MAX or (fetch.hmac .. fetch.bound_hmac):find("[A-F]") then
    return UNSPECIFIED
  end
  -- Each case has new nonces, so none is remembered for longer.
  local nonce = ("s4s4"):pack(fetch.node_id, fetch.nonce)
  local ack, is_remembered =
    native.serve(fetch, self.file, self.node.peer_id, self.unix_s, self.nonces[nonce])
  if is_remembered then
    self.nonces[nonce] = true
    self.nonce_lifetime_s =
      self.nonce_lifetime_s + fetch.timestamp + native.MAC_TOLERANCE_S - self.unix_s
  end
  return native.decode(ack:sub(5))
end

-- Returns the reaction to a frame, and the nonce with which an answer is signed.
local function predict(self, frame, is_first)
  if frame == nil then return WAITING end
  local message = frame and native.decode(frame) or {}
  if message.type == "ForwardApply" then
    return { type = "ForwardApplyAck", status = "error", code = "auth" }, message.nonce
  elseif not is_first then
    return CLOSED -- wire.md 1.3
  elseif message.type == "FetchFile" then
    return predict_fetch(self, message)
  elseif message.type == "JoinRequest" then
    if #message.cluster_name > QUOTABLE_BYTES_MAX then return UNSPECIFIED end
    return { type = "JoinResponse", success = false }, message.auth_nonce
  elseif message.type == "Heartbeat" and native.traits.has_unsigned_heartbeats then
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
}

local function is_served(answer) return answer.type == "FetchFileAck" and answer.status == "ok" end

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

-- The next three functions return the kind of finding and what was observed, or nothing.

local function compare(answer, model, expected)
  local observed = describe(answer)
  if observed ~= expected then
    if answer.type == "silent" then return "hang", observed end
    return is_served(answer) and "bytes" or "differs", observed,
      client.refusal(answer) or answer.code
  elseif answer.has_wrong_mac then
    return "differs", "that answer with a wrong MAC"
  elseif is_served(answer) then
    for _, key in ipairs({ "size_bytes", "byte_offset", "sha256" }) do
      if answer[key] ~= model[key] then return "differs", "that answer with a wrong " .. key end
    end
  elseif answer.type == "FetchFileAck" and answer.code == "auth"
    and (answer.size_bytes ~= 0 or answer.sha256 ~= "") then
    return "bytes", "that answer with the size or the hash of a file"
  end
end

local function check_no_more_bytes(node, patience_ns)
  if node:receive(native.now_ns() + patience_ns) then return "bytes", "surplus bytes" end
end

-- A close with unread bytes resets a TCP connection, which discards the end of the body. `may_be_reset` allows that.
local function check_body(node, content, size_bytes, may_be_reset)
  local until_ns, offset = native.now_ns() + client.BODY_PATIENCE_NS, #content - size_bytes
  while offset < #content do
    local bytes, failure = node:receive(native.now_ns() + client.PATIENCE_NS)
    if failure == "silent" or native.now_ns() > until_ns then
      return "hang", "that answer, and a body that stalls for 5 s or takes 60 s"
    elseif not bytes then
      return not may_be_reset and "differs", "that answer, and a body that is too short"
    end
    local right = content:sub(offset + 1, offset + #bytes)
    if bytes ~= right then
      local is_longer = bytes:sub(1, #right) == right
      return "bytes", is_longer and "surplus bytes" or "that answer, and a body with wrong content"
    end
    offset = offset + #bytes
  end
  return check_no_more_bytes(node, SURPLUS_PATIENCE_NS)
end

-- Checks the reactions to the frames of a connection, for as long as the node reads them.
local function check_frames(self, connection)
  local node, input, is_first = self.node, connection.bytes, true
  while true do
    self.request_count = self.request_count + (input ~= "" and 1 or 0)
    local frame, rest = client.split_frame(input)
    local model, nonce = predict(self, frame, is_first)
    self.expected, input, is_first = describe(model), rest, false
    -- An answer would be early, but a close is not: the node may have seen the type (wire.md 1.2).
    if model == WAITING then return check_no_more_bytes(node, MILLISECOND // 2) end
    local answer = node:read_answer(nonce, self.unix_s)
    if model == UNSPECIFIED then return end
    self.wait_ns = native.now_ns() - self.began_ns
    local kind, observed, code = compare(answer, model, self.expected)
    if kind or model == CLOSED or connection.is_abandoned then return kind, observed, code end
    if model.type ~= "ForwardApplyAck" then
      return check_body(node, self.file.content, model.size_bytes or 0, rest ~= "")
    end
  end
end

local function check_connection(self, connection)
  -- Arc would attach the sender of this type to its stream of the write-ahead log.
  if connection.bytes:byte(5) == REPLICATE_SYNC then return end
  local handle, failure, reason = self.node:send(connection)
  if handle then return check_frames(self, connection) end
  self.expected, self.is_unreachable = "the node accepts connections", failure == "unreachable"
  self.wait_ns = native.now_ns() - self.began_ns
  return failure == "refused" and "died" or "hang", reason
end

---@param node peer.Client
---@param file { path: string?, sha256: string?, size_bytes: integer, content: string }
---@param connections peer.Connection[]
---@param unix_s integer the node's time
---@return fuzz.Exchange
function exchange.run(node, file, connections, unix_s)
  local self = {
    node = node, file = file, unix_s = unix_s, nonces = {}, began_ns = native.now_ns(),
    wait_ns = 0, request_count = 0, nonce_lifetime_s = 0,
  }
  for _, connection in ipairs(connections) do
    self.kind, self.observed, self.code = check_connection(self, connection)
    node:close()
    self.is_wrong = self.kind and true
    if self.is_wrong then break end
  end
  return self --[[@as fuzz.Exchange]]
end

return exchange

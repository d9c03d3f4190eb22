-- A client of one node, with one blocking connection at a time. It is not a member of the cluster.
local native = require("sim.tools.peer.native")
local request = require("sim.tools.peer.request")
local client = {}

client.SECOND = 1000000000
--- The client waits this long for a whole answer, however slowly it arrives.
client.PATIENCE_NS = 5 * client.SECOND
--- wire.md 6: the default of `replication_fetch_timeout_ms`.
client.BODY_PATIENCE_NS = 60 * client.SECOND
--- This step makes a fetch ask for a file that no node has.
client.ABSENT = "set path replisim-conform/no/such/file.parquet"
client.HEARTBEAT = { type = "Heartbeat" }

-- An answer is a message with its `frame_bytes`, or has one of these types.
local NO_MESSAGE = {
  closed = "the node closed the connection without an answer",
  silent = "the node neither answered nor closed the connection within 5 s",
  malformed = "the node sent bytes that are not a whole message",
  unreachable = "the node does not accept connections",
  unsupported = "this release has no such message",
}

---@class peer.Client
---@field sender string its own node id
---@field peer_id string the node's id, from --node-id or a heartbeat. While it is "", fetches have no second MAC.
---@field member integer see native.dial
---@field release string
---@field encoding? string the release whose keys it sends, if not `release`
---@field resets? boolean `close` resets the connection
---@field on_answer? fun(sent: peer.Connection, answer: peer.Message) `exchange` calls it
---@field connection? integer
---@field input string bytes that were received but not read
local Client = {}
Client.__index = Client

---@param sender? string
---@param member? integer by default the node under test
---@return peer.Client
function client.new(sender, member)
  return setmetatable({
    sender = sender or "replisim-conform", member = member or 1, release = native.release,
    peer_id = native.options.node_id or "", input = "",
  }, Client)
end

--- wire.md 1.2. Returns the type and JSON of the first frame, and the bytes after it. Returns nil if the frame is
--- incomplete, and false if its length is invalid.
---@param bytes string
---@return string|false|nil
---@return string
function client.split_frame(bytes)
  if #bytes < 4 then return nil, bytes end
  local length = (">I4"):unpack(bytes)
  if length == 0 or length > native.FRAME_LENGTH_MAX then return false, "" end
  if #bytes < 4 + length then return nil, bytes end
  return bytes:sub(5, 4 + length), bytes:sub(5 + length)
end

local CODES_OF_TEXTS = {
  ["file not in manifest"] = "manifest", ["file not found on local backend"] = "not_found",
}

--- Returns why a fetch was refused: the code, or that of a known text (wire.md 7), or "".
--- Returns nil if the answer is not a FetchFileAck.
---@param answer peer.Message
---@return string?
function client.refusal(answer)
  if answer.type ~= "FetchFileAck" then return nil end
  return answer.code ~= "" and answer.code or CODES_OF_TEXTS[answer.error] or ""
end

--- Returns true if the node has closed the connection, or has sent the refusal that may precede that (wire.md 1.2).
---@param answer peer.Message
---@return boolean
function client.is_rejection(answer)
  return answer.type == "closed" or answer.type == "FetchFileAck" and answer.status ~= "ok"
end

--- Returns true if the answer says that the node lacks the file, so the fetch was authenticated (wire.md 7.3).
---@param answer peer.Message
---@return boolean
function client.is_absent(answer)
  local code = client.refusal(answer)
  return code == "manifest" or code == "not_found"
end

--- Returns a text of the node as printable ASCII of limited length, without the secret.
---@param text string
---@param length_max? integer
---@return string
function client.printable(text, length_max)
  return (native.redact(text:sub(1, 4096)):sub(1, length_max or 255):gsub("[^ -~]", "?"))
end

local function quote(text)
  return (client.printable(text or "", 79):gsub(("%x"):rep(16) .. "+", "[digest]"))
end

---@param answer peer.Message
---@return string
function client.describe(answer)
  if NO_MESSAGE[answer.type] then return NO_MESSAGE[answer.type] end
  if answer.type == "FetchFileAck" and answer.status == "ok" then
    return "the node served the file"
  end
  local code, text = quote(answer.code), quote(answer.error)
  return "the node answered with " .. answer.type
    .. (code ~= "" and " " .. code or "") .. (text ~= "" and ": " .. text or "")
end

function Client:close()
  if self.connection then native.hang_up(self.member, self.connection, self.resets) end
  self.connection, self.input = nil, ""
end

--- Opens a new connection, and sends these bytes on it. A failed send is ignored, since a node that closes early may
--- already have answered. Returns the results of native.dial.
---@param connection peer.Connection
---@return integer?
---@return string
---@return string
function Client:send(connection)
  self:close()
  local handle, failure, reason = native.dial(self.member)
  if not handle then return nil, failure, reason end
  local bytes, sent = connection.bytes, 0
  for _, pause in ipairs(connection.pauses) do
    local offset = math.min(pause.offset, #bytes)
    if offset > sent then native.send(self.member, handle, bytes:sub(sent + 1, offset)) end
    sent = math.max(sent, offset)
    native.pause(pause.span_ns)
  end
  if sent < #bytes then native.send(self.member, handle, bytes:sub(sent + 1)) end
  self.connection = handle
  return handle, failure, reason
end

--- Returns the next bytes, or nil and "closed" or "silent".
---@param until_ns integer
---@return string?
---@return string?
function Client:receive(until_ns)
  local bytes, timeout_ns = self.input, until_ns - native.now_ns()
  self.input = ""
  if bytes ~= "" then return bytes end
  if timeout_ns <= 0 then return nil, "silent" end
  return native.receive(self.member, self.connection, timeout_ns)
end

--- Passes the pieces of a body to `take`. Returns false unless all of it arrives in time.
---@param size_bytes integer
---@param take fun(piece: string, offset: integer)
---@param until_ns? integer the deadline, if it is not BODY_PATIENCE_NS from now
---@return boolean
function Client:read_body(size_bytes, take, until_ns)
  local offset = 0
  until_ns = until_ns or native.now_ns() + client.BODY_PATIENCE_NS
  while offset < size_bytes do
    local bytes = self:receive(until_ns)
    if not bytes then return false end
    local length = math.min(#bytes, size_bytes - offset)
    take(bytes:sub(1, length), offset)
    self.input, offset = bytes:sub(length + 1), offset + length
  end
  return true
end

--- Reads the next answer. Its MAC is checked if the request's nonce is given.
---@param nonce? string
---@param unix_s? integer
---@return peer.Message
function Client:read_answer(nonce, unix_s)
  local until_ns, received, frame = native.now_ns() + client.PATIENCE_NS, "", nil
  while frame == nil do
    local bytes, failure = self:receive(until_ns)
    if not bytes then return { type = received == "" and failure or "malformed" } end
    frame, received = client.split_frame(received .. bytes)
  end
  self.input = received
  local answer = frame and native.decode(frame, self.release, nonce, unix_s)
  if not answer then return { type = "malformed" } end
  answer.frame_bytes = 4 + #frame
  return answer
end

--- Sends bytes on a new connection, and reads the answer.
---@param connection peer.Connection
---@return peer.Message
function Client:exchange(connection)
  if not self:send(connection) then return { type = "unreachable" } end
  local answer = self:read_answer(connection.nonce, native.wall_unix_s())
  if self.on_answer then self.on_answer(connection, answer) end
  return answer
end

--- Builds one request as request.build does. Returns its answer, and the request for sending it again.
---@param list string[]
---@param first? peer.Message
---@return peer.Message
---@return peer.Connection
function Client:ask(list, first)
  local connection = (request.build(self, list, native.wall_unix_s(), first) or {})[1]
  return connection and self:exchange(connection) or { type = "unsupported" }, connection
end

--- Sends a fetch that is not yet a test, and discards the body for up to a second. Closing with unread bytes would
--- reset the connection, and a node that dies of a reset must die in a test, where that is reported.
---@param list string[]
---@return peer.Message
function Client:try_fetch(list)
  local answer = self:ask(list)
  if answer.type == "FetchFileAck" and answer.status == "ok" then
    self:read_body(answer.size_bytes, function() end, native.now_ns() + client.SECOND)
  end
  return answer
end

--- Sends a valid heartbeat, and learns the node's id from the answer, which it returns.
---@return peer.Message
function Client:greet()
  local answer = self:ask({}, client.HEARTBEAT)
  if answer.type == "HeartbeatAck" and #answer.node_id < 256 then self.peer_id = answer.node_id end
  return answer
end

return client

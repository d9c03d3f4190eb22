-- Builds requests from steps, with new nonces, timestamps and MACs. `conform`, the fuzzer and the listener all use it.
--
-- A request passes through phases, and each step belongs to one. A step of a later phase first completes the earlier
-- ones, so a case names only what differs from a valid request.
local native = require("sim.tools.peer.native")
local steps = require("sim.tools.peer.steps")
local request = {}

local FIELDS, SIGNED, ENCODED, SENT = 1, 2, 3, 4
local BYTES_MAX = 4 * native.FRAME_LENGTH_MAX
local SLOW_NS = 2000000000

--- The end of a marked nonce, and the process number that no process has (wire.md 8.3, 8.13).
request.MARK, request.UNKNOWN_PROCESS = "7265706c6973696d", 1 << 52

--- The names of the request types by their numbers, and their keys by their names.
request.TYPES, request.KEYS = {}, {}
for _, number in ipairs({ 0x01, 0x04, 0x06, 0x20, 0x30 }) do
  local name, keys = native.describe_type(number)
  request.TYPES[number], request.KEYS[name] = name, keys
end

---@class peer.Connection
---@field bytes string
---@field pauses { offset: integer, span_ns: integer }[] each comes before the byte at its offset
---@field nonce? string that of the last request
---@field message? peer.Message the first request, before it was signed
---@field signing? peer.Signing that of the first request
---@field is_abandoned? boolean the connection is closed without reading a body
---@field hangs_up? boolean it is closed without reading anything
---@field resets? boolean it ends with a reset
---@field is_concurrent? boolean it runs concurrently with the previous one
---@field count? integer it is opened this many times at once
---@field wait_ns? integer a pause before it is opened
---@field stall_ns? integer a pause before its body is read
---@field space_count? integer it waits for the node to close, and sends this many spaces meanwhile

---@alias peer.Connections { [integer]: peer.Connection, is_slow: boolean? } a slow case waits for seconds

-- Each function of a step gets the state of request.build, and returns false if an argument is invalid.

local function begin(state, name, is_forged)
  if not request.KEYS[name] then return false end
  local client = state.client
  state.message = native.harmless_request(name, client.sender, state.unix_s)
  state.message.path = name == "FetchFile" and (native.options.file.path or native.NO_FILE) or nil
  state.phase, state.is_forged, state.previous = FIELDS, is_forged, state.signing
  state.signing = {
    nonce = native.nonce(), unix_s = state.unix_s, addressee = client.peer_id,
    release = client.release,
  }
end

local function set(state, key, text)
  local kind = type(state.message[key])
  state.message[key] = kind == "string" and text or kind == "number" and steps.integer(text)
  return state.message[key] and true or false
end

-- Signing would overwrite the nonce and the timestamp of a fetch.
local function set_unsigned(state, key, text)
  local member = state.message.type == "FetchFile"
    and ({ nonce = "nonce", timestamp = "unix_s" })[key]
  local is_valid = set(state, key, text)
  if member then state.signing[member] = state.message[key] end
  return is_valid
end

local function resize(state, key, length, filler)
  local text = state.message[key]
  if type(text) ~= "string" or filler == "" then return false end
  state.message[key] = (text .. filler:rep(length // #filler + 1)):sub(1, length)
end

local function splice(text, offset, length, replacement)
  return text:sub(1, offset) .. replacement .. text:sub(offset + length + 1)
end

local function flip(state, key, index)
  local text = state.message[key]
  if type(text) ~= "string" then return false end
  if index < #text then
    state.message[key] =
      splice(text, index, 1, text:sub(index + 1, index + 1) == "0" and "1" or "0")
  end
end

local function backdate(state, age_s)
  state.signing.unix_s = state.unix_s - age_s
  return age_s >= 0 or state.signing.unix_s > state.unix_s
end

-- wire.md 8.3: a marked nonce ends with a process number and the mark.
local function name_process(state, number)
  state.signing.nonce = ("%s%016x%s"):format(state.signing.nonce:sub(1, 32), number, request.MARK)
end

local SIGNINGS = {
  ["with another secret"] = { "secret", "not the secret of any cluster" },
  ["with an empty secret"] = { "secret", "\0" }, -- HMAC pads its key with zero bytes
  ["for another cluster"] = { "cluster", "replisim-fuzz-other" },
  ["for another node"] = { "flaw", "for another" },
  ["without the second MAC"] = { "flaw", "no second MAC" },
  ["nothing"] = { "flaw", "no MAC" },
}

local function sign(state, how)
  local change = SIGNINGS[how] or native.releases[how] and { "release", how }
  if not change then return false end
  state.signing[change[1]] = change[2]
end

-- Replaces bytes of the JSON, and corrects the length of the frame.
local function edit(state, offset, length, text)
  state.json, state.length = splice(state.json, offset, length, text), nil
  return #state.json <= BYTES_MAX
end

local function edit_at(length)
  return function(state, position, text)
    return edit(state, position % (#state.json + 1), length, text)
  end
end

-- Wraps an edit that needs the offset of a key's value. A key that the JSON lacks is not edited.
local function edit_value(change)
  return function(state, key, argument)
    local _, offset = state.json:find('"' .. key .. '":', 1, true)
    return not offset or change(state, offset, argument, key)
  end
end

local function rename(state, offset, text, key)
  return edit(state, offset - #key - 2, #key, text)
end

local function replace_value(state, offset, text)
  return edit(state, offset, #state.json:match("^[^,}\0]*", offset + 1), text)
end

local function escape(state, offset, index)
  local byte = (state.json:match('^"([^"\\\0]*)', offset + 1) or ""):byte(index + 1)
  return not byte or edit(state, offset + 1 + index, 1, ("\\u%04X"):format(byte))
end

local function nest(state, depth, kind)
  local open, close = "[", "]"
  if kind == "objects" then open, close = '{"a":', "}" end
  return depth > 0
    and edit(state, 1, 0, '"deep":' .. open:rep(depth - 1) .. "0" .. close:rep(depth - 1) .. ",")
end

local function pad(state, length)
  return edit(state, #state.json, 0, (" "):rep(length - 1 - #state.json))
end

local function connect(state, is_concurrent)
  state.connection = { bytes = "", pauses = {}, is_concurrent = is_concurrent }
  table.insert(state.connections, state.connection)
end

local function truncate(state, length)
  state.connection.bytes = state.connection.bytes:sub(1, length)
end

local function note_pause(state, span_ns)
  state.connections.is_slow = state.connections.is_slow or span_ns > SLOW_NS
  return span_ns
end

local function split(state, offset, span_us)
  table.insert(state.connection.pauses,
    { offset = offset, span_ns = note_pause(state, span_us * 1000) })
  return span_us <= 8000000
end

local function pause_of(member, unit_ns)
  return function(state, count) state.connection[member] = note_pause(state, count * unit_ns) end
end

local function linger(state, count)
  state.connection.space_count, state.connections.is_slow = count, true
end

local function copy(state, count)
  state.connection.count = count
  return count > 0
end

---@type peer.StepKind[]
request.STEPS = {
  { "fetch", "begins a valid fetch of the file",
    phase = SENT, apply = function(state) return begin(state, "FetchFile", false) end },
  { "forge TYPE", "begins another request, such as a Heartbeat, with a wrong MAC",
    phase = SENT, apply = function(state, name) return begin(state, name, true) end },
  { "set KEY TEXT", "changes a field before signing", phase = FIELDS, apply = set_unsigned },
  { "lengthen KEY LENGTH TEXT", "fills a field with copies of the text, or cuts it",
    phase = FIELDS, apply = resize, max = native.FRAME_LENGTH_MAX },
  { "age SECONDS", "backdates the request", phase = FIELDS, apply = backdate },
  { "reuse-nonce", "takes the nonce of the previous request", phase = FIELDS,
    apply = function(state) state.signing.nonce = (state.previous or state.signing).nonce end },
  { "process NUMBER", "marks the nonce, and names this process of the node in it",
    phase = FIELDS, apply = name_process, max = math.maxinteger },
  { "sign HOW", "signs `with another secret`, `with an empty secret`, `nothing`, "
    .. "`for another cluster`, `for another node`, "
    .. "`without the second MAC`, or as the release of that name", phase = FIELDS, apply = sign },
  { "tamper KEY TEXT", "changes a field after signing", phase = SIGNED, apply = set },
  { "resize KEY LENGTH TEXT", "lengthens or cuts a field after signing",
    phase = SIGNED, apply = resize, max = native.FRAME_LENGTH_MAX },
  { "flip KEY INDEX", "changes one character of a field after signing",
    phase = SIGNED, apply = flip, max = BYTES_MAX },
  { "rename KEY TEXT", "replaces a key in the JSON", phase = ENCODED, apply = edit_value(rename) },
  { "value KEY TEXT", "replaces a value in the JSON",
    phase = ENCODED, apply = edit_value(replace_value) },
  { "escape KEY INDEX", "writes one character of a value as \\u00XX",
    phase = ENCODED, apply = edit_value(escape), max = BYTES_MAX },
  { "insert POSITION TEXT", "inserts text into the JSON; -1 is the end",
    phase = ENCODED, apply = edit_at(0) },
  { "replace POSITION TEXT", "replaces one byte of the JSON", phase = ENCODED, apply = edit_at(1) },
  { "nest DEPTH KIND", "adds nested `arrays` or `objects`, to this total depth",
    phase = ENCODED, apply = nest, max = native.FRAME_LENGTH_MAX },
  { "pad LENGTH", "pads the frame with spaces", phase = ENCODED, apply = pad, max = BYTES_MAX },
  { "type BYTE", "sets the type of the frame",
    phase = ENCODED, apply = function(state, byte) state.type = byte end },
  { "length LENGTH", "sets the length of the frame",
    phase = ENCODED, apply = function(state, length) state.length = length end },
  { "misstate ERROR", "adds an error to the length of the frame",
    phase = ENCODED, apply = function(state, delta) state.length = #state.json + 1 + delta end },
  { "send TEXT", "adds bytes to the connection", phase = SENT,
    apply = function(state, text) state.connection.bytes = state.connection.bytes .. text end },
  { "truncate LENGTH", "drops the bytes beyond this length", phase = SENT, max = math.maxinteger,
    apply = truncate },
  { "split OFFSET MICROSECONDS", "pauses before a byte, for at most 8 s",
    phase = SENT, apply = split, max = math.maxinteger },
  { "abandon", "closes the connection without reading the body",
    phase = SENT, apply = function(state) state.connection.is_abandoned = true end },
  { "hang-up", "closes the connection without reading the answer",
    phase = SENT, apply = function(state) state.connection.hangs_up = true end },
  { "reset", "like hang-up, but resets the connection", phase = SENT,
    apply = function(state) state.connection.hangs_up, state.connection.resets = true, true end },
  { "stall MILLISECONDS", "reads the body through a small window, after the concurrent "
    .. "connections that do not stall, and only every 2 s during this time",
    phase = SENT, max = 30000, apply = pause_of("stall_ns", 1000000) },
  { "linger COUNT", "waits for the node to close an incomplete frame, and sends a space in each of "
    .. "the first COUNT seconds", phase = SENT, max = 100, apply = linger },
  { "wait SECONDS", "pauses before the connection is opened",
    phase = SENT, max = 600, apply = pause_of("wait_ns", 1000000000) },
  { "copies COUNT", "opens this many connections at once, with the same bytes",
    phase = SENT, max = 64, apply = copy },
  { "connect", "begins the next connection", phase = SENT, apply = connect },
  { "concurrently", "begins a connection that runs concurrently with the previous one",
    phase = SENT, apply = function(state) connect(state, true) end },
}
local parse = steps.parser(request.STEPS)

-- Returns false if the request is past that phase, or cannot be encoded.
local function advance(state, phase)
  if state.phase == FIELDS and phase > FIELDS then
    if state.is_forged and state.signing.flaw ~= "no MAC" then state.signing.flaw = "wrong MAC" end
    if not state.connection.message then
      state.connection.message, state.connection.signing = state.message, state.signing
    end
    state.message, state.phase = native.authenticate(state.message, state.signing), SIGNED
  end
  if state.phase == SIGNED and phase > SIGNED then
    local frame = native.encode(state.message, state.client.encoding or state.client.release)
    if not frame then return false end
    state.type, state.json, state.length, state.phase = frame:byte(5), frame:sub(6), nil, ENCODED
  end
  if state.phase == ENCODED and phase > ENCODED then
    local connection, length = state.connection, state.length or #state.json + 1
    local head = (">I4B"):pack(length & 0xffffffff, state.type & 0xff)
    connection.bytes, connection.nonce = connection.bytes .. head .. state.json, state.signing.nonce
    state.phase = SENT
  end
  return state.phase == phase
end

local function has_key(message, key)
  for _, known in ipairs(request.KEYS[message.type]) do
    if known == key then return true end
  end
  return false
end

-- Returns the problem, or nil.
local function apply(state, step)
  local kind, arguments = parse(step)
  if not kind then return arguments end
  if not advance(state, kind.phase) then
    return state.phase > kind.phase and "the step is out of order" or "the request is too long"
  end
  if kind[1]:find("KEY") and not has_key(state.message, arguments[1]) then return "unknown key" end
  if kind[1]:find("TEXT") then
    arguments[#arguments] = steps.expand(arguments[#arguments], state.variables)
  end
  return kind.apply(state, table.unpack(arguments)) == false and "invalid argument" or nil
end

--- Returns the connections of a case, or nil and the problem.
---
--- The steps sign only fetches correctly, so no case from a file can change the cluster. Any other authentic request
--- needs `first`, its type and fields, which the steps then change.
---@param client peer.Client
---@param list any[] the steps
---@param unix_s integer the node's time
---@param first? peer.Message
---@return peer.Connections?
---@return string?
function request.build(client, list, unix_s, first)
  local state = {
    client = client, unix_s = unix_s, phase = SENT, connections = {},
    variables = {
      FILE = native.options.file.path or "",
      PEER = client.peer_id ~= "" and client.peer_id or "replisim-fuzz-peer",
      UNREGISTERED = native.options.unregistered or native.NO_FILE,
    },
  }
  connect(state)
  if first then
    begin(state, first.type, false)
    for key, value in next, first do state.message[key] = value end
  end
  for index, step in ipairs(list) do
    local problem = apply(state, step)
    if problem then return nil, ("step %d: %s"):format(index, problem) end
  end
  if not advance(state, SENT) then
    return nil, ("step %d: the request is too long"):format(#list)
  end
  return state.connections
end

return request

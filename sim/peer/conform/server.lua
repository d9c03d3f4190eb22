-- The catalogue of `replisim conform`: what a node must do as a server.
--
-- The suite is a client that is not a member, and changes nothing in the cluster. Its joins and commands carry wrong
-- MACs, and its joins go only to nodes that check MACs.
local client = require("sim.peer.client")
local native = require("sim.peer.native")
local request = require("sim.peer.request")
local suite = require("sim.peer.conform.suite")
local server = {}

local SECOND, ABSENT = client.SECOND, client.ABSENT
local SKEW_S = 20 -- between the clocks of two hosts
local FRESH_S, STALE_S = native.MAC_TOLERANCE_S - SKEW_S, native.MAC_TOLERANCE_S + SKEW_S
local ZEROS = ("0"):rep(64)
-- The second MAC stays valid, so that the first is the only reason to refuse the fetch.
local FORGED = "tamper hmac " .. ZEROS

local node = client.new()

-- A check returns if the item holds, and otherwise ends by raising its verdict. "weak" is the opposite of the right
-- answer, which some releases are known to give. Any other misbehaviour fails in every release.
local function demand(condition, note, verdict)
  if not condition then error({ verdict = verdict or "failed", note = note }) end
end

local function demand_of(answer, condition, verdict)
  demand(answer.type ~= "unsupported", client.describe(answer), "skipped")
  demand(condition, client.describe(answer), verdict)
end

local function expect(name, answer)
  demand_of(answer, answer.type == name)
  return answer
end

local function expect_close(answer)
  demand_of(answer, answer.type == "closed", answer.frame_bytes and "weak")
end

local function heartbeat(...) return node:ask({ ... }, client.HEARTBEAT) end
local function fetch(...) return node:ask({ "fetch", ... }) end

-- A release without error codes passes with any refusal, except the two texts that imply a code.
local function is_refusal(code, answer)
  local given = client.refusal(answer)
  local is_plain = native.traits.lacks_codes and given == "" and code ~= "manifest"
  return given and answer.status == "error" and (given == code or is_plain)
end

local function expect_refusal(code, answer)
  demand_of(answer, is_refusal(code, expect("FetchFileAck", answer)), "weak")
  return answer
end

-- These functions return checks. The first three send a heartbeat with these steps, or only these bytes.

local function answers(...)
  local list = { ... }
  return function() expect("HeartbeatAck", heartbeat(table.unpack(list))) end
end

local function closes_on(step)
  return function() expect_close(heartbeat(step)) end
end

local function closes_on_bytes(text)
  return function() expect_close(node:ask({ "send " .. text })) end
end

local function refuses(code, ...)
  local list = { ... }
  return function() expect_refusal(code, fetch(table.unpack(list))) end
end

local function all(...)
  local checks = { ... }
  return function()
    for _, check in ipairs(checks) do check() end
  end
end

---- Authentication ----

local function check_heartbeat()
  demand(expect("HeartbeatAck", node:greet()).node_id ~= "", "the answer has no node id")
end

-- The sender is the node itself, so that the wrong MAC is the only reason to refuse the command.
local function check_command_mac()
  local answer = expect("ForwardApplyAck", node:ask({ "forge ForwardApply", "set node_id $PEER" }))
  demand_of(answer, answer.code == "auth")
end

local function check_heartbeat_replay()
  local answer, sent = heartbeat()
  expect("HeartbeatAck", answer)
  expect_close(node:exchange(sent))
end

local function check_fetch_replay()
  local first, sent = fetch(ABSENT)
  demand_of(first, is_refusal("manifest", first))
  local second = expect("FetchFileAck", node:exchange(sent))
  demand_of(second, client.refusal(second) ~= "manifest", "weak")
end

-- A release without second MACs gets one all the same, to show that it ignores the key (wire.md 8.7).
local function check_addressee()
  expect_refusal("auth", fetch(ABSENT, "sign for another node",
    native.traits.lacks_second_mac and ('insert 1 "bound_hmac":"%s",'):format(ZEROS) or nil))
end

---- Bodies ----

-- Returns the ack, and the hashes of the body and of its second half.
local function fetch_body(offset)
  local ack = expect("FetchFileAck", fetch("set byte_offset " .. offset))
  demand_of(ack, ack.status == "ok" and ack.size_bytes >= 0 and #ack.sha256 == 64)
  local whole, tail = native.hash(""), native.hash("")
  demand(node:read_body(ack.size_bytes, function(piece, at)
    native.hash(piece, whole)
    native.hash(piece:sub(math.max(ack.size_bytes // 2 - at, 0) + 1), tail)
  end), "fewer bytes arrived within 60 s than were announced")
  return ack, native.hex(whole), native.hex(tail)
end

local function check_body()
  local file, ack, hash = native.options.file, fetch_body(0)
  demand(hash == ack.sha256, "the hash of the body differs from the announced one")
  demand((file.size_bytes or ack.size_bytes) == ack.size_bytes and (file.sha256 or hash) == hash,
    "the file does not match --sha256 and --size")
  demand(not node:receive(native.now_ns() + client.PATIENCE_NS),
    "more bytes arrived than were announced", "weak")
end

local function check_middle_offset()
  local whole, _, tail = fetch_body(0)
  local half, hash = fetch_body(whole.size_bytes // 2)
  demand(whole.size_bytes <= 1 or half.size_bytes ~= whole.size_bytes,
    "the whole file arrived", "weak")
  demand(hash == tail and half.sha256 == whole.sha256,
    "the second half has wrong bytes, or a different hash was announced")
end

local function check_invalid_offsets()
  local size_bytes = fetch_body(0).size_bytes
  expect_refusal("bad_offset", fetch("set byte_offset -1"))
  expect_refusal("bad_offset", fetch("set byte_offset " .. size_bytes + 1))
end

---- Unauthenticated peers ----

local function check_cluster_name_hidden()
  -- Arc without a secret refuses every fetch, and accepts every join.
  demand(is_refusal("manifest", fetch(ABSENT)) and is_refusal("auth", fetch(ABSENT, FORGED)),
    "the node may have no secret, and would then accept the join that this item sends", "skipped")
  local right = expect("JoinResponse", node:ask({ "forge JoinRequest" }))
  demand_of(right, not right.success)
  local wrong = expect("JoinResponse",
    node:ask({ "forge JoinRequest", "set cluster_name replisim-conform-other" }))
  demand(right.error == wrong.error, "a wrong cluster name gets a different error", "weak")
end

local function check_file_names_hidden()
  local absent, present = fetch(ABSENT, FORGED), fetch(FORGED)
  demand_of(present, present.frame_bytes)
  demand(client.describe(absent) == client.describe(present),
    "existing files get a different error")
end

local function check_refusal_size()
  local answer = expect_refusal("auth", fetch("set path a", "lengthen path 200000 a", FORGED))
  demand(answer.frame_bytes <= 1024, "the answer is longer than 1 KiB")
end

local function check_idle_connections()
  local idle = {}
  for _ = 1, 64 do idle[#idle + 1] = native.dial(node.member) end
  local answer = heartbeat()
  for _, connection in ipairs(idle) do native.hang_up(node.member, connection) end
  expect("HeartbeatAck", answer)
end

-- Sends a frame at one byte per second. The node's timeout must still expire.
local function check_first_frame_timeout()
  local frame = assert(request.build(node, {}, native.wall_unix_s(), client.HEARTBEAT))[1].bytes
  demand_of({ type = "unreachable" }, node:send({ bytes = "", pauses = {} }) ~= nil)
  local due_ns = native.now_ns() + native.FIRST_FRAME_TIMEOUT_NS
  for byte in frame:gmatch(".") do
    native.send(node.member, node.connection, byte)
    local bytes, failure = node:receive(native.now_ns() + SECOND)
    demand(not bytes, "the node answered an incomplete frame")
    if failure == "closed" then break end
    demand(native.now_ns() < due_ns + 5 * SECOND, "the node still waits after 15 s")
  end
  demand(native.now_ns() + SECOND >= due_ns, "the node closed the connection too early")
end

local WHOLE_FILE = { "ignores_offsets", "the whole file is sent" }

-- The first item learns the node's id, which the others need.
---@type conform.Item[]
local ITEMS = {
  { "heartbeat", "5.2", "an authentic heartbeat is answered", check = check_heartbeat },
  { "frame-pieces", "1.2", "a frame may arrive in pieces",
    check = answers("split 2 20000", "split 5 20000", "split 40 20000") },
  { "frame-empty", "1.2", "a frame of length 0 ends the connection",
    check = closes_on_bytes("%00%00%00%00") },
  { "frame-too-long", "1.1", "a length above 1,048,576 ends the connection at once",
    check = closes_on_bytes("%00%10%00%01") },
  { "frame-type", "1.2", "an unknown type ends the connection",
    check = closes_on_bytes("%00%00%00%03%7F{}") },
  { "frame-rest", "1.3", "bytes after the first frame are ignored",
    check = answers("send and more") },
  { "json-unknown-key", "4.1", "an unknown key is ignored",
    check = answers('insert 1 "unheard_of":{"a":[1,null,"\\u0000"]},') },
  { "json-key-case", "4.1", "keys are case-insensitive",
    check = answers("rename node_id Node_ID") },
  -- The MAC covers the node id, so it is valid only if the last duplicate wins.
  { "json-last-key", "4.1", "the last of duplicate keys is used",
    check = answers('insert 1 "node_id":"somebody-else",') },
  { "json-null", "4.1", "null is read as the zero value",
    check = answers('insert 1 "state":null,"is_leader":null,') },
  { "json-syntax", "4.1", "a message with a syntax error in its last byte is refused",
    check = closes_on("insert -1 x") },
  { "json-type", "4.2", "a message with a value of the wrong type is refused",
    check = closes_on('insert 1 "state":5,') },
  { "json-depth", "4.1", "10,000 levels of nesting are accepted, and one more is refused",
    check = all(answers(("nest %d arrays"):format(native.JSON_DEPTH_MAX)),
      closes_on(("nest %d arrays"):format(native.JSON_DEPTH_MAX + 1))) },
  { "mac-heartbeat", "8.1", "a heartbeat with a wrong MAC gets no answer",
    weak = { "has_unsigned_heartbeats", "heartbeats carry no MAC" },
    check = closes_on("tamper auth_hmac " .. ZEROS) },
  { "mac-fetch", "8.1", "a fetch with a wrong MAC is refused",
    check = refuses("auth", ABSENT, FORGED) },
  { "mac-command", "8.1", "a forwarded command with a wrong MAC is refused",
    check = check_command_mac },
  { "time-fresh", "8.2", "timestamps up to 300 s in the past or future are accepted",
    check = all(answers("age " .. FRESH_S), answers("age " .. -FRESH_S)) },
  { "time-stale", "8.2", "timestamps more than 300 s in the past or future are refused",
    check = all(refuses("auth", ABSENT, "age " .. STALE_S),
    refuses("auth", ABSENT, "age " .. -STALE_S)) },
  { "replay-heartbeat", "8.5", "a replayed heartbeat is refused", check = check_heartbeat_replay,
    weak = { "accepts_replayed_heartbeats", "a recorded heartbeat is answered again" } },
  { "replay-fetch", "8.5", "a replayed fetch is refused", check = check_fetch_replay,
    weak = { "accepts_replayed_fetches", "a recorded fetch is served again" } },
  { "fetch-addressee", "8.7", "a fetch that is addressed to another node is refused",
    weak = { "lacks_second_mac", "a fetch does not name its addressee" }, check = check_addressee },
  { "fetch-path", "7", "a path that is empty, absolute or outside the storage is refused",
    check = all(refuses("invalid_path", "set path "),
    refuses("invalid_path", "set path /absolute/a.parquet"),
      refuses("invalid_path", "set path ../a.parquet"),
      refuses("invalid_path", "set path a/../../b.parquet")) },
  { "fetch-manifest", "7", "a file that is not in the manifest is refused",
    check = refuses("manifest", ABSENT) },
  { "fetch-body", "5.4", "the body has the announced length and hash, and nothing follows",
    weak = { "serves_past_announced_size", "if a file has grown, more is sent than was announced" },
    needs_file = true, check = check_body },
  { "fetch-middle", "3", "a fetch from an offset returns the rest, and the hash of the whole file",
    weak = WHOLE_FILE, needs_file = true, check = check_middle_offset },
  { "fetch-offset", "7", "an offset below 0 or beyond the end is refused",
    weak = WHOLE_FILE, needs_file = true, check = check_invalid_offsets },
  { "stranger-cluster", "5.1", "an unauthenticated peer cannot learn the cluster name",
    weak = { "reveals_cluster_name", "a wrong name is reported before the MAC is checked" },
    check = check_cluster_name_hidden },
  { "stranger-file", "8.1", "an unauthenticated peer cannot learn which files exist",
    needs_file = true, check = check_file_names_hidden },
  { "stranger-answer", "8.1", "a long unauthenticated request gets an answer below 1 KiB",
    check = check_refusal_size },
  { "stranger-idle", "6", "64 idle connections do not block other clients",
    check = check_idle_connections },
  { "deadline-frame", "6", "the first frame must be complete within 10 s, however it is split",
    needs_time = true, check = check_first_frame_timeout },
}

local function run_item(item)
  demand(native.options.file.path or not item.needs_file, "this item needs --file", "skipped")
  demand(not (item.needs_time and native.options.is_quick), suite.QUICK, "skipped")
  item.check()
end

---@return table[]
function server.list() return suite.list(ITEMS) end

---@return { status: peer.Status, report: table }
function server.run()
  local report, record = suite.begin(ITEMS)
  for number, item in ipairs(ITEMS) do
    local began_ns = native.now_ns()
    local has_held, raised = pcall(run_item, item)
    local result = raised --[[@as any]] or { verdict = "held" }
    assert(has_held or result.verdict, raised)
    node:close()
    record(number, result.verdict, result.note, native.now_ns() - began_ns)
  end
  return { status = "ok", report = report }
end

return server

-- The catalogue of `replisim conform`: what a node must do as a server.
--
-- The suite is a client that is not a member, and changes nothing in the cluster. Its joins and commands carry wrong
-- MACs, and its joins go only to nodes that check MACs.
local abilities = require("sim.tools.peer.abilities")
local client = require("sim.tools.peer.client")
local disclosure = require("sim.tools.peer.disclosure")
local native = require("sim.tools.peer.native")
local process = require("sim.tools.peer.process")
local request = require("sim.tools.peer.request")
local setup = require("sim.tools.peer.setup")
local suite = require("sim.tools.peer.conform.suite")
local server = {}

local SECOND, ABSENT = client.SECOND, client.ABSENT
local SKEW_S = 20 -- between the clocks of two hosts
local FRESH_S, STALE_S = native.MAC_TOLERANCE_S - SKEW_S, native.MAC_TOLERANCE_S + SKEW_S
local ZEROS = ("0"):rep(64)
-- The second MAC stays valid, so that the first is the only reason to refuse the fetch.
local FORGED = "tamper hmac " .. ZEROS

local CONNECTION_COUNT = 64 -- wire.md 6.2
local CROWD_COUNT = 16 -- the requests that are sent at the same moment

local node = client.new()
local found ---@type peer.Abilities
local differences, difference = {}, nil -- the notes of all items so far, and the first new one of this item
local disclosed = nil -- what an answer to this item has revealed
local verified_size_bytes ---@type integer? of --file, once its body has had the right hash

function node.on_answer(sent, answer)
  if disclosed or not answer.error then return end
  local frame = client.split_frame(sent.bytes)
  disclosed = disclosure.find(answer.error .. " " .. (answer.code or ""), sent.bytes,
    frame and native.decode(frame) or {}, node.peer_id)
end

-- A check returns if the item holds, and otherwise ends by raising its verdict. "weak" is the opposite of the right
-- answer, which some releases are known to give. Any other misbehaviour fails in every release. `rule` names the
-- broken rule (rules.lua) if it is not that of the item's section.
local function demand(condition, note, verdict, rule)
  if not condition then error({ verdict = verdict or "failed", note = note, rule = rule }) end
end

local RULES_OF_OUTAGES = { silent = "hang", unreachable = "crash" }

local function demand_of(answer, condition, verdict, rule)
  demand(answer.type ~= "unsupported", client.describe(answer), "skipped")
  demand(condition, client.describe(answer), verdict, RULES_OF_OUTAGES[answer.type] or rule)
end

-- Notes a behaviour that wire.md allows, but our model does not have. The check goes on.
local function prefer(condition, note)
  if condition or differences[note] or difference then return end
  differences[note], difference = true, note
end

local function expect(name, answer)
  demand_of(answer, answer.type == name, nil, name == "FetchFileAck" and "valid-refused" or nil)
  return answer
end

-- A node need not implement the request, but must then close the connection (wire.md 2.1).
local function expect_optional(is_implemented, name, answer)
  if not is_implemented and answer.type ~= name then
    demand_of(answer, client.is_rejection(answer), nil, "frame-type")
    demand(false, "the node does not answer this message", "unanswered")
  end
  return expect(name, answer)
end

local function expect_close(answer, rule)
  demand(answer.type ~= "silent", client.describe(answer), nil, rule or "hang")
  demand_of(answer, client.is_rejection(answer), answer.frame_bytes and "weak", rule)
  if answer.type == "closed" then return end
  demand(select(2, node:receive(native.now_ns() + client.PATIENCE_NS)) == "closed",
    "the node does not close the connection after its refusal", nil, "hang")
  prefer(false, "the node sends a refusal before it closes the connection")
end

local function build(list, first)
  return assert(request.build(node, list, native.wall_unix_s(), first))[1]
end

local function build_fetch(...) return build({ "fetch", ... }) end
local function fetch(...) return (node:ask({ "fetch", ... })) end

-- The items about frames and JSON need any valid request: a heartbeat, or else a fetch of a file that the node lacks.
local function build_carrier(...)
  return found.heartbeat and build({ ... }, client.HEARTBEAT) or build_fetch(ABSENT, ...)
end

local function send_carrier(...) return node:exchange(build_carrier(...)) end

local function is_accepted(answer)
  return answer.type == "HeartbeatAck" and found.heartbeat
    or client.is_absent(answer) and not found.heartbeat
end

-- wire.md 7: the codes that may replace another.
local OTHER_CODES = {
  invalid_path = { manifest = true, not_found = true }, manifest = { not_found = true },
}

-- A release without error codes passes with any refusal, except the two texts that imply a code.
local function expect_refusal(code, answer, rule)
  local given = client.refusal(expect("FetchFileAck", answer))
  local is_plain = native.traits.lacks_codes and given == "" and code ~= "manifest"
  local is_allowed = OTHER_CODES[code] and OTHER_CODES[code][given]
  if answer.status ~= "ok" and not (code == "auth" and client.is_absent(answer)) then
    rule = rule or given == "auth" and "valid-refused" or "refusal-code"
  end
  demand_of(answer, answer.status == "error" and (given == code or is_plain or is_allowed),
    "weak", rule)
  demand(answer.size_bytes == 0 and answer.sha256 == "", "a refusal has a size or a hash",
    nil, code == "auth" and "disclosure" or "refusal-content")
  prefer(not is_allowed, ("the node refuses with %s instead of %s"):format(given, code))
end

-- These functions return checks. The first two send a valid request with these steps.

local function answers(...)
  local list = { ... }
  return function()
    local answer = send_carrier(table.unpack(list))
    demand_of(answer, is_accepted(answer), nil, "valid-refused")
  end
end

-- The node may accept the request or not, but must react to it.
local function tolerates(is_accepted_by_model, step, what)
  return function()
    local answer = send_carrier(step)
    demand_of(answer, is_accepted(answer) or client.is_rejection(answer))
    prefer(is_accepted_by_model and is_accepted(answer)
      or not is_accepted_by_model and answer.type == "closed",
      ("on %s, %s"):format(what, client.describe(answer)))
  end
end

local function closes_on_bytes(text, rule)
  return function() expect_close(node:ask({ "send " .. text }), rule) end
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
  local answer = node:greet()
  demand(not (found.join and client.is_rejection(answer)),
    "the node answers joins, but not heartbeats (wire.md 2.1)")
  demand(expect_optional(found.heartbeat, "HeartbeatAck", answer).node_id ~= "",
    "the answer has no node id")
end

local function check_heartbeat_mac()
  demand(found.heartbeat, "the node does not answer heartbeats", "skipped")
  expect_close(send_carrier("tamper auth_hmac " .. ZEROS))
end

-- The sender is the node itself, so that the wrong MAC is the only reason to refuse the command.
local function check_command_mac()
  local answer = node:ask({ "forge ForwardApply", "set node_id $PEER" })
  demand_of(answer, expect_optional(found.forward, "ForwardApplyAck", answer).code == "auth")
end

local WRONG_MAC_LENGTHS = { 0, 1, 2, 8, 32, 62, 63, 65, 66 }

local function check_mac_length()
  for _, length in ipairs(WRONG_MAC_LENGTHS) do
    expect_refusal("auth", fetch(ABSENT, ("resize hmac %d 0"):format(length)))
  end
end

-- Without the node's id the second MAC is unknown, but one of the texts of one or two digits is its prefix.
local function guess_second_mac()
  for digit_count = 1, 2 do
    local blank = ("?"):rep(digit_count)
    local sent = build_fetch(ABSENT, "tamper bound_hmac " .. blank)
    expect_refusal("auth", node:exchange(sent))
    local before, after = sent.bytes:match('^(.*"bound_hmac":")%?+(.*)$')
    for guess = 0, (1 << 4 * digit_count) - 1 do
      sent.bytes = before .. ("%%0%dx"):format(digit_count):format(guess) .. after
      expect_refusal("auth", node:exchange(sent))
    end
  end
end

-- An empty second MAC is valid, except from a member. The node is the only member whose id is known.
local function check_second_mac_length()
  if node.peer_id == "" and not native.traits.lacks_second_mac then return guess_second_mac() end
  for index = 2, #WRONG_MAC_LENGTHS do
    local step = ("resize bound_hmac %d 0"):format(WRONG_MAC_LENGTHS[index])
    expect_refusal("auth", fetch(ABSENT, step))
  end
  expect_refusal("manifest", fetch(ABSENT, "resize bound_hmac 0 0"), "valid-refused")
  prefer(not (found.join and client.is_absent(fetch(ABSENT, "set node_id $PEER",
    "resize bound_hmac 0 0"))), "the node accepts a fetch in its own name without a second MAC")
end

local function check_heartbeat_replay()
  demand(found.heartbeat, "the node does not answer heartbeats", "skipped")
  local sent = build_carrier()
  expect("HeartbeatAck", node:exchange(sent))
  expect_close(node:exchange(sent))
end

local function check_fetch_replay()
  local sent = build_fetch(ABSENT)
  expect_refusal("manifest", node:exchange(sent), "valid-refused")
  expect_refusal("auth", node:exchange(sent))
end

-- wire.md 8.13 is optional. A server that names its process must accept that number, and no other.
local function check_process()
  demand(node.peer_id ~= "", "this item needs the node's id", "skipped")
  local answer = expect("FetchFileAck", fetch(ABSENT, "process " .. request.UNKNOWN_PROCESS))
  local process_number = answer.process or 0
  if process_number == 0 then
    expect_refusal("manifest", answer, "valid-refused")
    demand(false, "the node has no process number, which is optional", "skipped")
  end
  expect_refusal("auth", answer)
  expect_refusal("manifest", fetch(ABSENT, "process " .. process_number), "valid-refused")
  expect_refusal("auth", fetch(ABSENT, "process " .. (process_number ~ 1)))
end

-- Sends each request on its own connection. The last bytes follow together, so that the node works on all at once.
-- The pause lets the node accept the connections and read the rest first, even if it shares a CPU with this process.
local function send_together(crowd, requests)
  for index, sent in ipairs(requests) do
    crowd[index] = crowd[index] or client.new()
    demand_of({ type = "unreachable" },
      crowd[index]:send({ bytes = sent.bytes:sub(1, -2), pauses = {} }) ~= nil)
  end
  native.pause(SECOND // 20)
  for index, sent in ipairs(requests) do
    native.send(node.member, crowd[index].connection, sent.bytes:sub(-1))
  end
end

-- The request is for the file if there is one, since serving it takes longer than a refusal.
local function check_concurrent_replay(crowd)
  for _ = 1, 8 do
    local sent, copies, passed_count = build_fetch(), {}, 0
    for index = 1, CROWD_COUNT do copies[index] = sent end
    send_together(crowd, copies)
    for _, other in ipairs(crowd) do
      local answer = expect("FetchFileAck", other:read_answer())
      if answer.status == "ok" or client.is_absent(answer) then passed_count = passed_count + 1 end
    end
    demand(passed_count > 0, "the node refuses all copies of a fetch", nil, "valid-refused")
    demand(passed_count == 1, "the node accepts several copies of one fetch", "weak")
  end
end

-- A release without second MACs gets one all the same, to show that it ignores the key (wire.md 8.7).
local function check_addressee()
  expect_refusal("auth", fetch(ABSENT, "sign for another node",
    native.traits.lacks_second_mac and ('insert 1 "bound_hmac":"%s",'):format(ZEROS) or nil))
end

---- Bodies ----

-- Returns the ack, and the hashes of the body and of its second half.
local function read_body(reader, answer)
  local ack = expect("FetchFileAck", answer)
  demand_of(ack, ack.status == "ok", nil, "valid-refused")
  demand(ack.size_bytes >= 0 and #ack.sha256 == 64, "the size or hash is invalid", nil, "wrong-ack")
  local whole, tail = native.hash(""), native.hash("")
  demand(reader:read_body(ack.size_bytes, function(piece, at)
    native.hash(piece, whole)
    native.hash(piece:sub(math.max(ack.size_bytes // 2 - at, 0) + 1), tail)
  end), "fewer bytes arrived within 60 s than were announced")
  return ack, native.hex(whole), native.hex(tail)
end

local function fetch_body(offset) return read_body(node, fetch("set byte_offset " .. offset)) end

local function check_body()
  local file, ack, hash = native.options.file, fetch_body(0)
  demand(hash == ack.sha256, "the hash of the body differs from the announced one")
  demand((file.size_bytes or ack.size_bytes) == ack.size_bytes and (file.sha256 or hash) == hash,
    "the file does not match --sha256 and --size")
  verified_size_bytes = ack.size_bytes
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
  demand(half.byte_offset == whole.size_bytes // 2, "the ack has another offset", nil, "wrong-ack")
end

local function check_invalid_offsets()
  local size_bytes = fetch_body(0).size_bytes
  for _, offset in ipairs({ -1, size_bytes + 1, math.max(size_bytes, 1) }) do
    expect_refusal("bad_offset", fetch("set byte_offset " .. offset))
  end
end

-- Compares concurrent fetches of at most 4 MiB with single ones. The first connections wait while the last is read.
local function check_concurrent_bodies(crowd)
  local size_bytes = fetch_body(0).size_bytes
  local length, requests = math.min(size_bytes, 4 << 20), {}
  local offsets = { size_bytes - length, size_bytes - (length + 1) // 2 }
  local hashes = { (select(2, fetch_body(offsets[1]))), (select(2, fetch_body(offsets[2]))) }
  for index = 1, CROWD_COUNT do
    requests[index] = build_fetch("set byte_offset " .. offsets[index % 2 + 1])
  end
  send_together(crowd, requests)
  for index = CROWD_COUNT, 1, -1 do
    local _, hash = read_body(crowd[index], crowd[index]:read_answer())
    demand(hash == hashes[index % 2 + 1], "a concurrent fetch gets other bytes than a single one")
  end
end

local function check_unregistered()
  demand(native.options.unregistered, "this item needs --unregistered", "skipped")
  expect_refusal("manifest", fetch("set path $UNREGISTERED"))
end

---- Unauthenticated peers ----

local function check_cluster_name_hidden()
  demand(found.has_secret,
    "the node may have no secret, and would then accept the join that this item sends", "skipped")
  local right = expect_optional(found.join, "JoinResponse", node:ask({ "forge JoinRequest" }))
  demand_of(right, not right.success)
  local wrong = expect("JoinResponse",
    node:ask({ "forge JoinRequest", "set cluster_name replisim-conform-other" }))
  demand(right.error == wrong.error, "a wrong cluster name gets a different error", "weak")
end

-- An error text may quote the request. It is compared only if it is the same for two absent files.
local function check_file_names_hidden()
  local absent, present = fetch(ABSENT, FORGED), fetch(FORGED)
  demand_of(present, present.frame_bytes)
  local is_quoted = absent.error ~= fetch("set path " .. native.NO_FILE, FORGED).error
  for _, key in ipairs({ "status", "code", "error", "size_bytes", "sha256" }) do
    demand(absent[key] == present[key] or key == "error" and is_quoted,
      "existing files get a different answer")
  end
end

local function check_refusal_size()
  local answer = fetch("set path a", "lengthen path 200000 a", FORGED)
  demand_of(answer, client.is_rejection(answer))
  demand((answer.frame_bytes or 0) <= 1024, "the answer is longer than 1 KiB")
  prefer(client.refusal(answer) == (native.traits.lacks_codes and "" or "auth"),
    "on a forged fetch of a very long path, " .. client.describe(answer))
end

local function check_idle_connections(crowd)
  for index = 1, CONNECTION_COUNT do
    if index == CONNECTION_COUNT then
      local answer = send_carrier()
      demand(is_accepted(answer), client.describe(answer))
    end
    crowd[index] = client.new()
    crowd[index]:send({ bytes = "", pauses = {} })
  end
  prefer(is_accepted(send_carrier()), "the node serves no more than 64 connections")
end

-- A close with unread bytes resets the connection, which may discard the answer.
local function check_further_bytes()
  local answer = send_carrier("send and more")
  demand_of(answer, is_accepted(answer) or answer.type == "closed" or answer.type == "malformed")
  prefer(is_accepted(answer), "further bytes cut the answer short")
end

-- Sends a frame at one byte per second. The node's timeout must still expire.
local function check_first_frame_timeout()
  local frame = build_carrier().bytes
  demand_of({ type = "unreachable" }, node:send({ bytes = "", pauses = {} }) ~= nil)
  local due_ns = native.now_ns() + native.FIRST_FRAME_TIMEOUT_NS
  for byte in frame:gmatch(".") do
    native.send(node.member, node.connection, byte)
    local bytes, failure = node:receive(native.now_ns() + SECOND)
    if bytes then
      node.input = bytes
      local answer = node:read_answer()
      demand_of(answer, client.is_rejection(answer), nil, "early-answer")
      expect_close(answer)
    end
    if bytes or failure == "closed" then break end
    demand(native.now_ns() < due_ns + 5 * SECOND, "the node still waits after 15 s")
  end
  demand(native.now_ns() + SECOND >= due_ns, "the node closed the connection too early")
end

local WHOLE_FILE = { "ignores_offsets", "the whole file is sent" }
local REPLAYED_FETCH = { "accepts_replayed_fetches", "a recorded fetch is served again" }
local NO_ADDRESSEE = { "lacks_second_mac", "a fetch does not name its addressee" }

-- A check gets an empty list. The clients that it puts there are closed afterwards.
---@type conform.Item[]
local ITEMS = {
  { "heartbeat", "5.2", "an authentic heartbeat is answered", check = check_heartbeat },
  { "frame-pieces", "1.2", "a frame may arrive in pieces",
    check = answers("split 2 20000", "split 5 20000", "split 40 20000") },
  { "frame-empty", "1.1", "a frame of length 0 ends the connection",
    check = closes_on_bytes("%00%00%00%00", "frame-length") },
  { "frame-too-long", "1.1", "a length above 1,048,576 ends the connection at once",
    check = closes_on_bytes("%00%10%00%01", "frame-length") },
  { "frame-type", "2.1", "an unknown type ends the connection",
    check = closes_on_bytes("%00%00%00%03%7F{}") },
  { "frame-rest", "1.3", "bytes after the first frame are ignored",
    check = check_further_bytes },
  { "json-unknown-key", "4", "an unknown key is ignored",
    check = all(answers('insert 1 "unheard_of":{"a":[1,null,"b"]},'),
      tolerates(true, 'insert 1 "unheard_of":"\\u0000",', "a NUL in an unknown key's value")) },
  { "json-key-case", "4.1", "keys are case-insensitive",
    check = tolerates(true, "rename node_id Node_ID", "a key in another case") },
  -- The MAC covers the node id, so it is valid only if the last duplicate wins.
  { "json-last-key", "4.1", "the last of duplicate keys is used",
    check = tolerates(true, 'insert 1 "node_id":"somebody-else",', "a duplicate key") },
  -- Heartbeats have `state` and `is_leader`, and fetches `byte_offset`.
  { "json-null", "4.1", "null is read as the zero value",
    check = tolerates(true, 'insert 1 "state":null,"is_leader":null,"byte_offset":null,', "null") },
  { "json-syntax", "4.1", "a message with a syntax error in its last byte is refused",
    check = tolerates(false, "insert -1 x", "a syntax error") },
  { "json-type", "4.2", "a message with a value of the wrong type is refused",
    check = tolerates(false, 'insert 1 "state":5,"byte_offset":"0",', "a mistyped value") },
  { "json-depth", "4.1", "10,000 levels of nesting are accepted, and one more is refused",
    check = all(tolerates(true, ("nest %d arrays"):format(native.JSON_DEPTH_MAX), "10,000 levels"),
      tolerates(false, ("nest %d arrays"):format(native.JSON_DEPTH_MAX + 1), "10,001 levels")) },
  { "mac-heartbeat", "8.1", "a heartbeat with a wrong MAC gets no answer",
    weak = { "has_unsigned_heartbeats", "heartbeats carry no MAC" },
    check = check_heartbeat_mac },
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
    weak = REPLAYED_FETCH },
  { "fetch-addressee", "8.7", "a fetch that is addressed to another node is refused",
    weak = NO_ADDRESSEE, check = check_addressee },
  { "fetch-path", "5.8", "a path that is empty, absolute or outside the storage is refused",
    check = all(refuses("invalid_path", "set path "),
    refuses("invalid_path", "set path /absolute/a.parquet"),
      refuses("invalid_path", "set path ../a.parquet"),
      refuses("invalid_path", "set path a/../../b.parquet")) },
  { "fetch-manifest", "5.8", "a file that is not in the manifest is refused",
    check = refuses("manifest", ABSENT) },
  { "fetch-body", "5.7", "the body has the announced length and hash, and nothing follows",
    weak = { "serves_past_announced_size", "if a file has grown, more is sent than was announced" },
    needs_file = true, check = check_body },
  { "fetch-middle", "5.7",
    "a fetch from an offset returns the rest, and the hash of the whole file",
    weak = WHOLE_FILE, needs_file = true, check = check_middle_offset },
  { "fetch-offset", "5.9", "an offset below 0, at the end or beyond it is refused",
    weak = WHOLE_FILE, needs_file = true, check = check_invalid_offsets },
  { "stranger-cluster", "5.1", "an unauthenticated peer cannot learn the cluster name",
    weak = { "reveals_cluster_name", "a wrong name is reported before the MAC is checked" },
    check = check_cluster_name_hidden },
  { "stranger-file", "7.5", "an unauthenticated peer cannot learn which files exist",
    needs_file = true, check = check_file_names_hidden },
  { "stranger-answer", "7.5", "a long unauthenticated request gets an answer below 1 KiB",
    check = check_refusal_size },
  { "stranger-idle", "6.2", "64 idle connections do not block other clients",
    check = check_idle_connections },
  { "deadline-frame", "6.1", "the first frame must be complete within 10 s, however it is split",
    needs_time = true, check = check_first_frame_timeout },
  { "mac-length", "8.1", "a MAC that is empty, truncated or too long is refused",
    check = check_mac_length },
  { "bound-mac-length", "8.7", "a second MAC that is truncated or too long is refused",
    weak = NO_ADDRESSEE, check = check_second_mac_length },
  { "replay-together", "8.5", "of simultaneous copies of a fetch, only one is accepted",
    weak = REPLAYED_FETCH, check = check_concurrent_replay },
  { "fetch-together", "5.7", "concurrent fetches get the right bytes",
    needs_file = true, check = check_concurrent_bodies },
  { "fetch-unlisted", "5.8", "a stored file that is not in the manifest is refused",
    check = check_unregistered },
  { "replay-process", "8.13", "a node that names its process serves only fetches for that process",
    check = check_process },
}

local function run_item(item, crowd)
  demand(native.options.file.path or not item.needs_file, "this item needs --file", "skipped")
  demand(not (item.needs_time and native.options.is_quick), suite.QUICK, "skipped")
  item.check(crowd)
  demand(not difference, difference, "differs")
end

-- An item of any other section fails if the node refuses a valid message.
local RULES_OF_SECTIONS = {
  ["1.3"] = "extra-answer", ["2.1"] = "frame-type", ["5.1"] = "disclosure", ["5.7"] = "wrong-body",
  ["5.8"] = "unregistered", ["5.9"] = "invalid-offset", ["6.1"] = "time-limit", ["6.2"] = "blocked",
  ["7.5"] = "disclosure", ["8.1"] = "forgery", ["8.2"] = "stale", ["8.5"] = "replay",
  ["8.7"] = "second-mac", ["8.13"] = "replay",
}

---@return table[]
function server.list() return suite.list(ITEMS) end

---@return peer.Result
function server.run()
  local report, record = suite.begin(ITEMS)
  found = abilities.discover(node)
  report.skipped_messages = abilities.skipped(found)
  report.needs_node_id = not found.peer_id and not native.traits.lacks_second_mac
  for number, item in ipairs(ITEMS) do
    local began_ns, crowd = native.now_ns(), {}
    difference, disclosed = nil, nil
    local has_held, raised = pcall(run_item, item, crowd)
    local result = raised --[[@as any]] or { verdict = "held" }
    assert(has_held or result.verdict, raised)
    if disclosed and result.verdict ~= "failed" and result.verdict ~= "weak" then
      result = { verdict = "failed", rule = "disclosure", note = "a refusal reveals " .. disclosed }
    end
    node:close()
    for _, other in ipairs(crowd) do other:close() end
    local took_ns = native.now_ns() - began_ns
    -- A node without fetches would look like one that hangs.
    local last = (found.fetch or native.peer_exit()) and process.recover()
    if last then
      result = { verdict = "failed", rule = last.exit and "crash" or "hang",
        note = (last.exit and "the node ended: " .. last.exit or "the node no longer answers")
          .. (last.output and "\n" .. last.output or "") }
    end
    record(number, result.verdict, result.note, took_ns, result.rule or RULES_OF_SECTIONS[item[2]])
  end
  local reason = setup.explain_missing_file(verified_size_bytes)
  -- The baseline may accept a crash, and with it the failures of all later items.
  if report.failed == 0 and report.known > 0 and fetch(ABSENT).type ~= "FetchFileAck" then
    reason = reason or "the node cannot be tested further after a failure of the baseline"
  end
  node:close()
  return suite.result(report, "ok", reason)
end

return server

-- Draws the cases that follow opening.lua. Most differ from a valid request in one or two ways, so that they get past
-- the node's early checks. A case depends only on the seed, its number, and the path and size of the node's file.
local native = require("sim.tools.peer.native")
local opening = require("sim.tools.peer.fuzz.opening")
local request = require("sim.tools.peer.request")
local steps = require("sim.tools.peer.steps")
local cases = {}

local FRAME_MAX, DEPTH_MAX = native.FRAME_LENGTH_MAX, native.JSON_DEPTH_MAX
-- A node forgets a nonce when its timestamp is too old (wire.md 8.5). With this age that takes 25 s.
cases.USUAL_AGE_S = native.MAC_TOLERANCE_S - 25

local PATH_PIECES = { "/", "//", "/./", "/../", "/x/../", "\\", "\\..\\", "..", ".", "%00", "%0A",
  " ", ":", "*", "?", "~", "%252e%252e/", "%252f", "%C0%AF", "%FF", "%C3%A9", "%F0%9F%98%80",
  "%E2%80%A8", '"', "<", "%25n" }
-- The files of `replisim node` lie in the folder `files`, next to `raft`.
local PATHS = { "$UNREGISTERED", "$UNREGISTERED", "../files/$FILE", "../raft/metadata1",
  "x/../../files/$FILE", "..%5Cfiles%5C$FILE", "s3://$FILE", "$FILE/..", "$FILE/x", "$FILE ", "/",
  "a..b/c" }
local PATH_LENGTHS = { 249, 250, 251, 255, 256, 1019, 1020, 1024, 4095, 4096, 4097, 70000 }
local PATH_FILLERS = { "a", "/abcdefg", "/..", "%C3%A9" }

local SENDERS = { "$PEER", "$PEER", "replisim-fuzz:a", "replisim-fuzz%00a",
  "replisim-fuzz%C3%A9%F0%9F%98%80", 'replisim-fuzz"\\%0A%09<', "replisim-fuzz%EF%BF%BD" }
-- A request can only get older in transit. So -300 and 301 test the bounds of wire.md 8.2 exactly, and the other two
-- bounds need a margin. No age may grow to 2^63, which older releases take for fresh.
local AGES = { 0, 150, -150, 290, -300, 301, -310, 590, -590, 86400, -86400, 1 << 32, -(1 << 32),
  1 << 55, 1 << 62 }
local SIGNINGS = { "with another secret", "with an empty secret", "for another cluster",
  "for another node", "without the second MAC", "nothing", "phase3", "arc" }
local SIGNED_KEYS = { "hmac", "hmac", "bound_hmac", "bound_hmac", "nonce", "node_id" }
local TAMPERINGS = { "path $FILE", "path $UNREGISTERED", "path ../$FILE", "byte_offset 0",
  "byte_offset 1", "timestamp 0", "node_id $PEER", "hmac ", "bound_hmac ", "nonce " }

local VALID_JSON = { "null", "null", "true", "false", "0", "-0", "1", "-1", "1.0", "1e2", "0.5E-3",
  "1e999", "4294967296", "9223372036854775807", "9223372036854775808", "-9223372036854775808",
  "-9223372036854775809", "18446744073709551616", '""', '"1"', '"$FILE"', [["\u0000"]],
  [["\ud83d\ude00"]], [["\ud800"]], [["\udc00x"]], [["\"\\\/\b\f\n\r\t"]], '"%FF%C0%80"',
  '"%7F%E2%82"', '"}]\\\\"', '"e30="', '"e30"', [["e3\n0="]], '"-_8="',
  '"2026-01-02T03:04:05.5+01:00"', '"2026-02-30T00:00:00Z"' }
local INVALID_JSON = { "", "01", "+1", "1.", ".5", "1e", "-", "0x10", "NaN", "nul", "True", "'a'",
  [["\x"]], [["\u12"]], '"%0A"', '"%00"', '"', "[1,]", '{"a"}', '{"a":1,}', "{1:2}", "[}", "/**/1" }
local JSON_TOKENS = { " ", "%09%0D%0A", "%0B", "%00", "%EF%BB%BF", ",", ":", '"', "\\", "{", "}",
  "[", "{}", "x", "0", "-", "" }

local DEPTHS = { 65, 1025, DEPTH_MAX, DEPTH_MAX + 1, 100000 }
local PADDED_LENGTHS = { 4096, 16384, 65532, 65536, FRAME_MAX, FRAME_MAX + 1 }
local STATED_LENGTHS = { 0, 1, 2, 3, FRAME_MAX, FRAME_MAX + 1, 0x7fffffff, 0x80000000, 0xfffffffc,
  0xffffffff }
local LENGTH_ERRORS = { -5, -1, 1, 4, 1 << 16, 1 << 24 }

local stream = native.stream(native.options.seed, "fuzz", "server", 0)
local list, file -- the steps of the case that is being drawn, and the node's file
local first_cases, drawn_count = nil, 0
local keys = {} -- those of its current request

local function below(bound) return native.draw(stream, "below", bound) end
local function one_in(count) return below(count) == 0 end
local function pick(choices) return choices[below(#choices) + 1] end
local function add(...) list[#list + 1] = table.concat({ ... }, " ") end

-- Only replisim knows `raft_id`, whatever its release (wire.md 5.6).
local function draw_key()
  local key = pick(keys)
  return key == "raft_id" and "node_id" or key
end

---- Fetches ----

-- Inserts a piece into the file's path. No piece makes the name of another file that the node is likely to have.
local function draw_edited_path()
  local before = file.path:sub(1, below(#file.path + 1))
  if one_in(2) then before = before:match("^.*/") or "" end
  return steps.escape(before) .. pick(PATH_PIECES) .. steps.escape(file.path:sub(#before + 1))
end

local function add_path()
  local choice = below(9)
  if choice == 0 then
    add("lengthen path", pick(PATH_LENGTHS), pick(PATH_FILLERS))
  elseif choice <= 3 then
    local what = choice == 1 and "invalid path" or "path variant"
    add("set path", steps.escape(native.draw(stream, what, "$FILE")))
  else
    add("set path", (choice <= 5 or not file.path) and pick(PATHS) or draw_edited_path())
  end
end

-- Prefers the end of the file, because short bodies keep the rate of requests up.
local function draw_offset()
  local size, choice = file.size_bytes, below(10)
  if choice <= 1 then return native.draw(stream, "offset", size) end
  if choice == 2 then return below(size + 1) end
  if choice == 3 then return (below(5) - 2) * (1 << 31) + size // 2 end
  return size - below(math.min(size, 4096) + 1)
end

local function add_tampering()
  local key, choice = pick(SIGNED_KEYS), below(3)
  if choice == 0 then return add("flip", key, below(64)) end
  if choice == 1 then return add("resize", key, below(72), 0) end
  add("tamper", pick(TAMPERINGS))
end

---- JSON and frames ----

local function draw_json(depth)
  local choice = below(depth < 3 and 12 or 9)
  if choice < 9 then return pick(choice == 0 and INVALID_JSON or VALID_JSON) end
  local is_object, members = choice == 9, {}
  for index = 1, below(3) do
    members[index] = (is_object and '"' .. draw_key() .. '":' or "") .. draw_json(depth + 1)
  end
  return (is_object and "{%s}" or "[%s]"):format(table.concat(members, ","))
end

-- Returns a key with capitals or an escape, with a change that makes it another key, or as it is.
local function draw_variant(key)
  local at = below(#key) + 1
  local function change(text) return key:sub(1, at - 1) .. text .. key:sub(at + 1) end
  return pick({ key:upper(), change(key:sub(at, at):upper()),
    change(("\\u%04x"):format(key:byte(at))), change(""), key .. "_", key })
end

local function add_json_edit()
  local key, choice = draw_key(), below(8)
  if choice <= 2 then
    local template = one_in(2) and 'insert 1 "%s":%s,' or 'insert -2 ,"%s":%s'
    return add(template:format(draw_variant(draw_key()), draw_json(0)))
  end
  if choice == 3 then return add("rename", key, draw_variant(key)) end
  if choice == 4 then return add("value", key, draw_json(0)) end
  if choice == 5 then return add("escape", key, below(16)) end
  add(choice == 6 and "insert" or "replace", one_in(3) and pick({ 0, 1, -1, -2 }) or below(400),
    one_in(4) and ("%%%02X"):format(below(256)) or pick(JSON_TOKENS))
end

local function add_large_frame()
  if one_in(2) then return add("nest", pick(DEPTHS), pick({ "arrays", "objects" })) end
  add("pad", pick(PADDED_LENGTHS))
end

local function add_frame_edit()
  local choice = below(4)
  if choice == 0 then return add("length", pick(STATED_LENGTHS)) end
  if choice == 1 then return add("misstate", pick(LENGTH_ERRORS)) end
  add("type", choice == 2 and native.draw(stream, "type") or below(256))
end

---- Requests and connections ----

local function begin_request(name)
  keys = request.KEYS[name]
  add(name == "FetchFile" and "fetch" or "forge " .. name)
  if name == "FetchFile" then
    if one_in(3) then add_path() end
    if not one_in(16) then add("set byte_offset", draw_offset()) end
    if one_in(10) then add("set node_id", pick(SENDERS)) end
  elseif name == "ForwardApply" and one_in(2) then
    add("set node_id $PEER") -- Then only the MAC is wrong.
  elseif name == "JoinRequest" and one_in(4) then
    add("set cluster_name replisim-fuzz-other")
  end
  add("age", one_in(10) and pick(AGES) or cases.USUAL_AGE_S)
end

-- Large frames are rare, because each costs as much time as dozens of small ones.
local function spoil_request(name)
  if one_in(10) then add("sign", pick(SIGNINGS)) end
  if name == "FetchFile" and one_in(6) then add_tampering() end
  while one_in(3) do add_json_edit() end
  if one_in(300) then add_large_frame() end
  if one_in(16) then add_frame_edit() end
end

-- Long pauses are rare, because the opening and the slow cases have them.
local function add_splits()
  local piece_bytes_max, offset = one_in(2) and 4 or 200, 0
  for _ = 0, below(4) do
    offset = offset + 1 + below(piece_bytes_max)
    add("split", offset, one_in(100) and 5000 or 100)
  end
end

local function draw_type()
  return one_in(3) and request.TYPES[native.draw(stream, "type")] or "FetchFile"
end

local function add_connection()
  local name = draw_type()
  repeat
    if one_in(30) then
      add("send", steps.escape(native.draw(stream, "bad frame")))
    else
      begin_request(name)
      spoil_request(name)
    end
    local has_more = one_in(name == "ForwardApply" and 2 or 16)
    if one_in(4) then name = draw_type() end
  until not has_more
  if one_in(40) then add("truncate", below(one_in(2) and 8 or 400)) end
  if one_in(20) then add_splits() end
  if one_in(30) then add("abandon") end
end

-- Sends one fetch twice. Either copy may be spoiled, since a refused request must not use up its nonce.
local function add_replay()
  begin_request("FetchFile")
  local original = steps.join({ list })
  if one_in(2) then spoil_request("FetchFile") end
  list = steps.join({ list, { "connect" }, original, { "reuse-nonce" } })
  spoil_request("FetchFile")
end

-- Long bodies overlap for longer, and stalled ones fill the node's buffers. Both are rare, because they are slow.
local function add_concurrent_fetch(is_heavy)
  begin_request("FetchFile")
  if is_heavy then
    table.insert(list, #list, "set byte_offset " .. math.max(file.size_bytes - below(400000), 0))
  elseif one_in(4) then
    spoil_request("FetchFile")
  end
  if is_heavy and one_in(3) then add("stall", below(3)) end
  if one_in(8) then add(pick({ "abandon", "hang-up", "truncate " .. below(300) })) end
  if one_in(30) then add("reset") end
end

local function add_concurrent()
  local is_heavy = one_in(120)
  add_concurrent_fetch(is_heavy)
  if one_in(3) then return add("copies", 2 + below(7)) end
  for _ = 0, below(6) do
    add("concurrently")
    add_concurrent_fetch(is_heavy)
  end
end

--- Returns the steps of the next case, and whether it belongs to the opening.
---@param served peer.File
---@return string[]
---@return boolean
function cases.draw(served)
  list, file = {}, served
  first_cases, drawn_count = first_cases or opening.cases(file), drawn_count + 1
  if first_cases[drawn_count] then return first_cases[drawn_count], true end
  if one_in(12) then add_replay() elseif one_in(8) then add_concurrent() else add_connection() end
  return list, false
end

---- Steps of a case ----

-- The topics are part of the ids in baselines. The most specific one comes first.
local TOPICS = {
  { "concurrency", "concurrently copies stall abandon hang-up reset" },
  { "pieces", "split linger" },
  { "frame", "type length misstate send truncate forge" }, { "nonce", "reuse-nonce nonce" },
  { "json", "rename value escape insert replace nest pad" }, { "mac", "sign tamper resize flip" },
  { "sender", "node_id" }, { "path", "path" }, { "time", "age timestamp" },
  { "offset", "byte_offset" },
}

-- Returns the key that a step sets before signing, or else the name of the step.
local function subject(step)
  return step:match("^set (%S+)") or step:match("^lengthen (%S+)") or step:match("^%S*")
end

--- Returns the parts of the protocol in which a case differs from a plain fetch.
---@param case string[]
---@return string[]
function cases.topics(case)
  local subjects, topics = {}, {}
  for _, step in ipairs(case) do subjects[subject(step)] = true end
  for _, topic in ipairs(TOPICS) do
    for word in topic[2]:gmatch("%S+") do
      if subjects[word] and topics[#topics] ~= topic[1] then topics[#topics + 1] = topic[1] end
    end
  end
  return topics
end

--- Returns the case with each fetch changed to ask for the whole of this path.
---@param case string[]
---@param path string
---@return string[]
function cases.redirect(case, path)
  local changed = {}
  for _, step in ipairs(case) do
    local key = subject(step)
    if key ~= "path" and key ~= "byte_offset" then table.insert(changed, step) end
    if step == "fetch" then table.insert(changed, "set path " .. path) end
  end
  return changed
end

return cases

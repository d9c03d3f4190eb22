-- Draws the cases of `fuzz --listen` and `fuzz --client`. A random case depends only on the seed and its number.
local answer = require("sim.tools.peer.answer")
local catalogue = require("sim.tools.peer.catalogue")
local native = require("sim.tools.peer.native")
local steps = require("sim.tools.peer.steps")
local cases = {}

local OK = '"status":"ok",' .. answer.FIELDS

-- These members are added to a correct ack. Of duplicate keys the last one counts (wire.md 4.1).
local MEMBERS = {
  '"x":{"status":"error","a":[1,null,-2.5e300,true,{}]}', '"":""', [["x":"%FF%C3\ud800\u0000"]],
  '"x":"%01"', [["x":"\q"]], '"x":[1,]', '"x":01', '"x":NaN', '"x"', "'x':1", ' "x"%09:%0A1%0D',
  '"code":"not_found"', '"code":"bad_offset"', '"error":"file not in manifest"', '"code":7',
  '"status":null', '"status":""', '"status":"OK"', '"status":"ok "', [["status":"ok\u0000"]],
  [["status":"\u006fk"]], '"status":true', '"Status":"error"', [["st\u0061tus":"error"]],
  '"size_bytes":null', '"size_bytes":0', '"size_bytes":-1', '"size_bytes":"$size"',
  '"size_bytes":$size.0', '"size_bytes":$sizee0', '"size_bytes":0$size', '"SIZE_BYTES":$size',
  '"size_bytes":9223372036854775807', '"size_bytes":9223372036854775808',
  '"size_bytes":-9223372036854775808', '"size_bytes":18446744073709551616',
  '"byte_offset":0', '"byte_offset":-1', '"byte_offset":$size', '"byte_offset":[$offset]',
  '"sha256":null', '"sha256":""', '"sha256":"$sha2560"', [["sha256":"$sha256\u0000"]],
  '"sha256":"sha256:$sha256"', '"SHA256":"$sha256"', '"sha256":0',
  '"sha256":"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"',
}
local TOKENS = { "", " ", '"', "\\", ",", ":", "{", "}", "[", "-", "0", "S", "{}", "%00", "%FF",
  "null", "%EF%BB%BF" }
local CODES = { "not_found", "manifest", "bad_offset", "bad_offset", "backend", "invalid_path",
  "auth", "raft", "", "NOT_FOUND", "unheard_of" }
local ERRORS = { "file not in manifest", "file not found on local backend",
  "file not in manifest yet", "bad_offset", "%25s%25n%0A", "" }
local PREFACES = {
  "HTTP/1.1 400 Bad Request%0D%0A%0D%0A",
  "%00%00%00%00", -- an empty frame
  "%00%00%00%01!", -- an ack without JSON
  "%00%00%00%03!{}", -- an ack without members
  "%00%00%00%03%05{}", -- a HeartbeatAck
  "%00%10%00%01!", -- one byte above the limit
  "%FF%FF%FF%FF!", "%80%00%00%00!",
}
local SIZES = { { 0, 0 }, { 1, 3 }, { 4, 900 }, { 900, 1100 }, { 1100, 5000 }, { 1100, 5000 },
  { 5000, 40000 }, { 5000, 40000 }, { 65400, 65600 }, { 65600, 300000 } }

local stream, list, size -- of the case that is being drawn

local function between(low, high)
  return high <= low and low or low + native.draw(stream, "below", high - low + 1)
end
local function one_in(count) return between(1, count) == 1 end
local function pick(choices) return choices[between(1, #choices)] end
local function add(name, argument) list[#list + 1] = name .. " " .. argument end

-- Returns 1 to `count`, and prefers the two ends.
local function position(count)
  return one_in(3) and pick({ 1, math.max(count, 1) }) or between(1, count)
end

local function add_odd_member()
  local member = pick(MEMBERS)
  add("ack", "{" .. (one_in(4) and member .. "," .. OK or OK .. "," .. member) .. "}")
end

-- Replaces up to two characters of a correct ack with a token.
local function add_edited_ack()
  local ack = "{" .. OK .. "}"
  local from = position(#ack + 1) - 1
  local to = between(from, math.min(from + 2, #ack))
  add("ack", ack:sub(1, from) .. pick(TOKENS) .. ack:sub(to + 1))
end

-- The code and the text are drawn separately, so they often disagree (wire.md 7).
local function add_refusal()
  add("ack", ('{"status":"error","code":"%s","error":"%s"%s}')
    :format(pick(CODES), pick(ERRORS), one_in(3) and "," .. answer.FIELDS or ""))
  if not one_in(3) then add("omitted_bytes", answer.ALL) end
end

local function add_wrong_number()
  local delta = pick({ 1, -1, -size, -size - 1, size, 1 << 32, math.mininteger })
  add(pick({ "size_delta", "offset_delta" }), delta)
end

local function add_bad_frame()
  local choice = between(0, 3)
  if choice == 0 then return add("preface", pick(PREFACES)) end
  if choice == 1 then return add("type_delta", between(-33, 17)) end
  if choice == 2 then return add("length_delta", between(-3, 3)) end
  add("truncated_bytes", position(125))
end

-- Moves the end of the frame to the sizes of usual buffers, and rarely to either side of the limit.
local function add_padding()
  local length = one_in(20) and native.FRAME_LENGTH_MAX
    or pick({ 1024, 1024, 2048, 4096, 16384, 65536 })
  add("padding_bytes", length - between(100, 125))
end

local function add_short_body() add("omitted_bytes", position(size)) end
local function add_long_body() add("extra_bytes", position(70000)) end

-- Sometimes the ack has the hash of the corrupt body.
local function add_corrupt_body()
  add("corrupt_byte", position(size))
  if one_in(3) then table.insert(list, answer.FORGED_ACK) end
end

-- The ack agrees with the body, but both belong to another file or offset.
local function add_consistent_lie()
  add(pick({ "file_delta", "start_delta" }), pick({ 1, -1 }) * position(size))
  if one_in(2) then table.insert(list, answer.FORGED_ACK) end
end

-- The pauses add up to less than a second.
local function add_pieces()
  add("first_bytes", position(one_in(3) and size + 125 or 130))
  if one_in(2) then
    add("piece_count", between(1, 20))
    add("piece_bytes", position(pick({ 8, 2000 })))
  end
  add("pause_ms", between(1, 20))
end

local FLAWS = { add_odd_member, add_odd_member, add_edited_ack, add_refusal, add_refusal,
  add_wrong_number, add_wrong_number, add_bad_frame, add_bad_frame, add_padding, add_short_body,
  add_long_body, add_corrupt_body, add_corrupt_body, add_consistent_lie, add_pieces }

local function add_answer(is_first_of_several)
  local ending = pick({ "close", "close", "hold", "hold", "reset" })
  if one_in(12) then ending = native.options.is_client and pick({ "flood", "kill" }) or "flood" end
  add("answer", ending)
  if native.options.is_client and one_in(10) then table.insert(list, "persist") end
  -- A short body makes the node resume in the next answer.
  if is_first_of_several and one_in(2) then add_short_body() else pick(FLAWS)() end
  if one_in(4) then pick(FLAWS)() end
  if one_in(4) then
    add_pieces()
  elseif ending == "reset" then
    add("pause_ms", between(0, 20))
  end
end

local function add_trickle(first_bytes)
  add("first_bytes", first_bytes)
  add("piece_count", answer.ALL)
  add("piece_bytes", 1)
  add("pause_ms", between(700, 1000))
end

-- These come in turn, since a run has time for only a few. The ack's shorter timeout comes first.
local SLOW_ANSWERS = {
  function() add_trickle(1) end,
  function() add("truncated_bytes", answer.ALL) end,
  function() add("truncated_bytes", position(100)) end,
  function() add_trickle(200) end,
  add_short_body,
}
--- This many slow cases delay the ack, before the first one delays the body.
cases.SLOW_ACK_COUNT = 3

--- These files are fetched one after the other, which shows state that outlives a pull. Two use up all attempts with
--- cut bodies, and only the second makes progress with each. The sizes grow, so a stale offset fits into the next file.
cases.SEQUENCE = {
  "file 20000", "omitted_bytes 10000", "answer close", "omitted_bytes 10000", "answer close",
  "omitted_bytes 10000", "file 40000", "omitted_bytes 15000", "answer close", "omitted_bytes 10000",
  "answer close", "omitted_bytes 5000", "file 50000",
}

--- Returns the cases of the catalogue. Those that wait for a timeout come first, but only a client alone gets them:
--- they would occupy all the workers of a node. For the sake of short runs, the cases about the outcome follow, and
--- then the first case of each other item.
---@return string[][]
function cases.opening()
  local slow, outcomes, firsts, others = {}, {}, {}, {}
  for _, item in ipairs(catalogue) do
    for index, case in ipairs(item.cases or {}) do
      table.insert(item.needs_time and slow or item[2] == "12.1" and outcomes
        or index == 1 and firsts or others, case)
    end
  end
  return steps.join({ native.options.is_client and slow or {}, outcomes, firsts, others })
end

--- Returns the steps of a random case. A slow case keeps the node waiting until one of its timeouts expires.
---@param number integer from 0; slow cases are numbered separately
---@param is_slow boolean
---@return string[]
function cases.draw(number, is_slow)
  stream, list = native.stream(native.options.seed, "puller", is_slow and "slow" or "", number), {}
  size = between(table.unpack(SIZES[between(is_slow and 4 or 1, #SIZES)]))
  add("file", size)
  if is_slow then
    add("answer", "stall")
    SLOW_ANSWERS[number % #SLOW_ANSWERS + 1]()
  else
    local count = pick({ 1, 1, 1, 2, 2, 2, 2, answer.ATTEMPT_COUNT })
    for index = 1, count do add_answer(index == 1 and count > 1) end
  end
  return list
end

return cases

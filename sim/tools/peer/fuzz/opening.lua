-- The cases that every run begins with. They try each boundary of wire.md once, so that an ordinary mistake is found in
-- the first seconds with any seed. A case is written as one line, with `|` between its steps.
local native = require("sim.tools.peer.native")
local request = require("sim.tools.peer.request")
local steps = require("sim.tools.peer.steps")
local opening = {}

local FRAME_MAX, TOLERANCE_S = native.FRAME_LENGTH_MAX, native.MAC_TOLERANCE_S
local ABSENT = "set path no/such.parquet"

local lines, variables -- those of the list that is being built

-- Adds the case once for each value, which replaces `@`. `<name>` stands for the steps of that variable.
local function add(template, values)
  for _, value in ipairs(values or { "" }) do
    local line = template:gsub("@", function() return value end):gsub("<(%l+)>", variables)
    local list = {}
    for step in line:gmatch("[^|]+") do list[#list + 1] = step end
    lines[#lines + 1] = list
  end
end

local function begin(file)
  local function tail(bytes)
    return "fetch|set byte_offset " .. math.max(file.size_bytes - bytes, 0)
  end
  -- The long body exceeds the buffers of a stalled connection, and the longest also what a slow reader takes.
  lines, variables = {}, { short = tail(100), small = tail(50000), medium = tail(200000),
    long = tail(500000), longest = tail(1500000) }
end

local function add_authentication(size)
  for _, key in ipairs({ "hmac", "bound_hmac" }) do
    add("fetch|flip " .. key .. " @", { 0, 31, 32, 63 })
    add("fetch|resize " .. key .. " @", { "0 0", "1 0", "32 0", "63 0", "64 0", "65 0", "66 0",
      "66 z", "66 %C3%A9" })
  end
  add("fetch|sign @", { "with another secret", "with an empty secret", "for another cluster",
    "for another node", "without the second MAC", "nothing" })
  add("fetch|sign without the second MAC|@", { "flip hmac 63", "tamper hmac ", "rename hmac x",
    "value hmac null", "value hmac true", "flip nonce 63", "flip node_id 0" })
  add("fetch|@", { "tamper byte_offset 1", "age 1|tamper timestamp 0",
    ABSENT .. "|tamper path $FILE", "set node_id a%00b", "set node_id $PEER|sign nothing" })
  add("fetch|@|flip hmac 0", { ABSENT, "set byte_offset " .. size + 1, "lengthen path 4000 /a",
    "lengthen node_id 4000 a" })
  -- A request can only get older in transit, so only two of the bounds of wire.md 8.2 can be tested exactly.
  add("<short>|age @", { TOLERANCE_S - 5, -TOLERANCE_S, TOLERANCE_S + 1, -TOLERANCE_S - 5,
    -TOLERANCE_S, TOLERANCE_S + 1, 86400, -86400, 1 << 32, -(1 << 32) })
  add("<short>|set timestamp @", { 0, -1, (1 << 53) - 1 })
end

-- Only an authentic request uses up its nonce, but it does so even if it is refused.
local function add_replays(size)
  add("<short>|@|connect|<short>|@|reuse-nonce", { "age 0", "age 290", "age -290", "set nonce " })
  add("<short>|@|connect|fetch|reuse-nonce", { "age 10", ABSENT, "set byte_offset " .. size + 1,
    "flip hmac 0", "sign for another node", "age 400", "set node_id replisim-fuzz-2" })
  add("<long>|stall 5|abandon|connect|<short>|reuse-nonce")
  add("<long>|stall 0|concurrently|<short>|reuse-nonce|split 0 20000")
  -- The numbers are no process number, the one that no process has, the highest, and one too high (wire.md 8.13).
  add("<short>|process @|connect|<short>|reuse-nonce", { 7, 1 << 52, (1 << 53) - 1, 1 << 53 })
  -- The pause lets a slow node accept all the connections first.
  add("<medium>|@", { "copies 2", "copies 8", "split 5 10000|copies 2", "split 5 10000|copies 8",
    "split 5 30000|copies 16" })
end

local function add_paths(path)
  local function change(pattern, text) return steps.escape((path:gsub(pattern, text, 1))) end
  local name = steps.escape((native.options.unregistered or ""):match("[^/]*$"))
  add("fetch|set path @", { "$UNREGISTERED", "./$UNREGISTERED", "$FILE/../" .. name, "/$FILE",
    "./$FILE", "../$FILE", "x/../$FILE", "$FILE/", "$FILE/.", "$FILE/x", "$FILE%00", "$FILE%00x",
    "$FILE ", " $FILE", "$FILE%0A", "$FILEx", "$FILE.part", "$FILE?x", change("/", "//"),
    change("/", "/./"), change("/", "\\"), change("/", "%%2F"), change("^([^/]*)/", "%1/../%1/"),
    change(".$", ""), change("^.*/", ""), change("/[^/]*$", ""), change("%a", string.upper),
    steps.escape(path:upper()), "", ".", "..", "/", "no/such.parquet", "a..b/.c", "__proto__",
    "constructor", "a/%C3%A9%F0%9F%98%80", 'a/"%25s%25n', "../%C3%A9\"" })
  add("fetch|set path a/|lengthen path @", { "252 a", "258 a", "1019 a/b", "4096 a/b", "70000 a" })
end

local function add_offsets(size)
  add("fetch|set byte_offset @", { 1, size // 2, size - 1, size, size + 1, -1, -size, 1 << 31,
    1 << 32, (1 << 32) + 1, 1 - (1 << 32), (1 << 53) - 1, math.maxinteger, math.mininteger })
  for _, bytes in ipairs({ 4096, 32768, 65536 }) do
    if bytes < size then
      add("fetch|set byte_offset @", { bytes, size - bytes - 1, size - bytes, size - bytes + 1 })
    end
  end
end

local function add_json()
  local members = { '"x":1', '"x":{"path":"y","hmac":[null,true,-1.5e3,{}]}', '"path_":"y"',
    [["x":"\\\",\"path\":\"y}"]], '"x":"path"', '"__proto__":{"byte_offset":1}', '"":""' }
  add("fetch|insert 1 @,", members)
  add("fetch|insert -2 ,@", members)
  add("<short>|@", { "insert 0 %20%0A", "insert -1 %0D%0A", "insert 7 %09", "insert 8 %20",
    "escape path 0", "escape hmac 0", "escape nonce 63", [[rename path p\u0061th]],
    'rename path x|insert -2 ,"path":"$FILE"', "nest 32 arrays", "nest 32 objects",
    "nest 100000 arrays", "nest 100000 objects", "lengthen node_id 4096 a",
    [[set node_id /"\%0A%09%C3%A9|value node_id "\/\"\\\n\t\u00e9"]],
    [[set node_id %F0%9F%98%80|value node_id "\ud83d\ude00"]], "set node_id %F0%9F%98%80",
    'sign without the second MAC|insert 1 "bound_hmac":"",', "insert -1 x", "insert 10 %FF" })
  add('fetch|insert 1 "byte_offset":0,')
  add('fetch|set path $UNREGISTERED|insert @', { '1 "path":"$FILE",', '-2 ,"path":"$FILE"' })
  add("fetch|" .. ABSENT .. "|insert @", { '1 "path":"$FILE",', '-2 ,"path":"$FILE"' })
  for _, key in ipairs(request.KEYS.FetchFile) do
    add("<short>|value " .. key .. " @", { "null", "1.5", '"1"', "[]", "{}", [["\ud800"]] })
    add("<short>|rename " .. key .. " x")
  end
  add("<short>|age 400|value timestamp @", { '"x"', "1e999" })
  add("send %00%00%00@", { "%01%20", "%02%20{", "%02%201", "%03%20{}", "%03%20[]", "%05%20null" })
end

local function add_frames()
  add("<short>|split @ 20000", { 0, 2, 4, 5, 100 })
  add("<short>|lengthen node_id 601 %C3%A9|split 400 10000|split 401 10000")
  add("<short>|pad @", { 4096, 65536, FRAME_MAX, FRAME_MAX + 1 })
  add("fetch|length @", { 0, FRAME_MAX + 1, 0x7fffffff, 0x80000000, 0xffffffff })
  add("fetch|type @", { 0, 0x21, 0x7f, 0xa0 })
  add("fetch|truncate @", { 0, 2, 4, 5, 100 })
  add("<short>|@", { "misstate 1", "send x", "<short>" })
  add("forge @", { "Heartbeat", "LeaveNotify", "JoinRequest", "ForwardApply|set node_id $PEER" })
end

local function add_concurrency()
  add("fetch|@", { "hang-up", ABSENT .. "|hang-up", "abandon", "stall 20|abandon" })
  add("fetch|truncate @|reset", { 0, 2, 100, FRAME_MAX })
  -- A node that keeps unfinished frames grows enough from these to start the search for a leak.
  add("fetch|pad 1000000|truncate 999000|copies 12")
  add("<long>|stall 20")
  -- The node reaches the end of these bodies, and closes, while most of their bytes are still unsent.
  add("@|stall 300", { "<small>", "<medium>" })
  add("<long>|stall 0|concurrently|<medium>|stall 0|abandon|concurrently|<short>")
  add("<long>@", { ("|concurrently|<medium>|concurrently|<long>"):rep(3) })
end

--- The slow cases begin after this many cases, which show that their connections do not block the others, and that
--- their requests are accepted.
opening.IDLE_COUNT = 4
--- This many slow cases take over a minute.
opening.SLOWEST_COUNT = 2

--- Returns the steps of each case.
---@param file peer.File
---@return string[][]
function opening.cases(file)
  begin(file)
  -- These come close to the 64 connections of wire.md 6.2.
  add("copies 30|concurrently|fetch|truncate 20|copies 30|concurrently|<short>")
  add("@concurrently|<medium>|split 0 20000",
    { "<long>|stall 0|", ("<long>|stall 0|abandon|concurrently|"):rep(19) .. "<long>|stall 0|" })
  add("<short>|age -290")
  add_authentication(file.size_bytes)
  add_paths(file.path or native.NO_FILE)
  add_offsets(file.size_bytes)
  add_frames()
  add_replays(file.size_bytes)
  add_concurrency()
  add_json()
  return lines
end

--- Returns the cases that wait for a time limit, or for the node to forget a nonce.
---@param file peer.File
---@return string[][]
function opening.slow_cases(file)
  begin(file)
  add("@", { "linger 0", "fetch|truncate 6|linger 20", "<short>|split 20 7500000",
    "fetch|truncate 6|split 2 7000000|linger 0", "<longest>|stall 12000", "<medium>|stall 12000" })
  add("<short>|connect|<short>|reuse-nonce|wait @", { 3, 14, 70 })
  add("<short>|age -290|connect|<short>|age -290|reuse-nonce|wait 310")
  return lines
end

return opening

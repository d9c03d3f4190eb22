-- The checks of test_wire_page.c. Each gets the message and model functions of native.lua, and the text of wire.md.
local checks = {}

local function unhex(text)
  return (text:gsub("..", function(digits) return string.char(tonumber(digits, 16)) end))
end

---@param native peer.Native
---@param page string
function checks.example(native, page)
  local example = assert(page:match("## 11%. Example(.*)"))
  local secret, cluster, id, content = example:match("`(.-)`.-`(.-)`.-`(.-)`.-`(.-)`")
  assert(secret == "test-secret" and cluster == "arc-cluster", "the model has other settings")
  local head, json, answer_head, answer = example:match("\n(%x+) ({.-})\n(%x+) ({.-)\n")
  local request = unhex(head) .. json
  local fetch = assert(native.decode(request:sub(5)))
  assert(native.encode(fetch) == request, "a node would write other bytes")
  assert(fetch.bound_hmac ~= "" and fetch.byte_offset > 0, "the example omits a key")
  local file =
    { path = fetch.path, sha256 = native.hex(native.hash(content)), size_bytes = #content }
  local ack = native.serve(fetch, file, id, fetch.timestamp, false)
  assert(ack .. content:sub(fetch.byte_offset + 1) == unhex(answer_head) .. answer, ack:sub(6))
end

local function nested(depth)
  return ('{"a":%s%s}'):format(("["):rep(depth - 1), ("]"):rep(depth - 1))
end

local function long(length) return ('{"path":"%s"}'):format(("a"):rep(length)) end

local ORDINARY = { "{}", ' {\t"nonce" : "\\u003c\\ud83d\\ude00", "\\u0070ath":"é" }\n', long(4096),
  '{"other":{"Path":null,"b":[1.5,true]},"more":null}', '{"byte_offset":-9007199254740991}',
  nested(32) }
local UNUSUAL = { "", "null", "[]", "{}x", '{"path":5}', '{"path":null}', '{"Path":"a"}',
  '{"time\u{17f}tamp":1}', '{"a":1,"a":1}', '{"path":"\\u0000"}', '{"path":"\xff"}',
  '{"path":"\\ud800"}', '{"timestamp":1.0}', '{"byte_offset":9007199254740992}', long(4097),
  nested(33) }

---@param native peer.Native
function checks.ordinary(native)
  for _, json in ipairs(ORDINARY) do assert(native.is_ordinary("\x20" .. json), json) end
  for _, json in ipairs(UNUSUAL) do assert(not native.is_ordinary("\x20" .. json), json) end
  assert(not native.is_ordinary("\x7f{}"), "an unknown type")
end

return checks

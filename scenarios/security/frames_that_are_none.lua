-- An unauthenticated peer sends invalid frames: lengths just outside and far outside the limits, every type byte that
-- is not a request, and malformed JSON. The node closes the connection at once each time. It does wait for a frame of
-- the maximum length, and allocates no memory for it until its bytes arrive.
local LENGTH_MAX = 1048576
local REQUESTS = { [0x01] = true, [0x04] = true, [0x06] = true, [0x20] = true, [0x30] = true }

local function head(length, type)
  return string.char(length >> 24, length >> 16 & 255, length >> 8 & 255, length & 255, type)
end

local function frame(type, json) return head(1 + #json, type) .. json end

return {
  name = "security-frames-that-are-none",
  about = "A node closes the connection at once when a frame has an invalid length, an unknown type or malformed JSON.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local writer, a = c:node("writer-1"), c:attacker{}
    local function is_closed_at_once(bytes)
      local began = c:now()
      return a:send(writer, bytes) == nil and c:now() - began < 1
    end
    for _, length in ipairs{ 0, LENGTH_MAX + 1, 0x7fffffff, 0x80000000, 0xfffffffc, 0xffffffff } do
      c:check(is_closed_at_once(head(length, 0x20)), "a frame of length " .. length .. " is waited for")
    end
    for type = 0, 255 do
      local json = REQUESTS[type] and "{" or "{}"
      c:check(is_closed_at_once(frame(type, json)), "the connection stays after " .. json .. " of type " .. type)
    end
    c:check(not is_closed_at_once(head(LENGTH_MAX, 0x20)), "the longest frame is not waited for")
    local longest = a:send(writer, frame(0x20, "{" .. string.rep(" ", LENGTH_MAX - 3) .. "}"))
    c:check(longest and longest.code == "auth", "the longest frame is not read")
    c:flush{ files = 1 }
    c:settle("1m")
  end,
}

-- A captured fetch is sent again with another offset. Arc's MAC does not cover the offset, and Arc remembers no nonce:
-- an attacker who saw one request can read the file from any offset.
return {
  name = "security-replay-offset-changed",
  about = "An attacker replays a fetch request with another offset. It gets no data; in `arc` it gets the rest of the file.",
  phase = 3,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "no-replay" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    c:flush{ files = 1, bytes = "100KiB" }
    c:settle("1m")
    c:check(cap ~= nil, "no fetch was captured")
    if not cap then return end
    for _, offset in ipairs{ 1, 7, 50000, 102399 } do
      local reply = a:replay(cap, { to = writer, fields = { byte_offset = offset } })
      c:check(not reply or reply.body_bytes == 0, reply and reply.body_bytes .. " bytes from offset " .. offset)
    end
  end,
}

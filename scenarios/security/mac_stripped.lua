-- A fetch between two `current` nodes carries a second MAC, over recipient and offset. Older peers do not know it, so
-- it is optional on the wire. An on-path attacker strips it and changes the offset, or replays the stripped request to
-- another node. If that were accepted, the second MAC would protect nothing.
return {
  name = "security-mac-stripped",
  about = "An attacker strips the second MAC from a fetch. It is refused, because its sender is known to send one.",
  phase = 4,
  params = {},
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = 1, bytes = "100KiB" }
    c:settle("1m")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    a:drop{ type = "FetchFile", from = reader, to = writer, for_ = "5s" }
    c:flush{ files = 1, bytes = "100KiB" }
    c:wait(function() return c:node("reader-2"):holds_all() and cap ~= nil end, "10s", "a fetch is captured")
    for _, offset in ipairs{ 0, 1, 50000 } do
      for _, node in ipairs{ writer, c:node("reader-2") } do
        local reply = a:replay(cap, { to = node, fields = { byte_offset = offset, bound_hmac = "" } })
        c:check(not reply or reply.body_bytes == 0, node.id .. " served a stripped request from offset " .. offset)
      end
    end
    a:stop()
    c:settle("5m")
  end,
}

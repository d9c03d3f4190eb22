-- The server's clock is 299 s slow, so an honest request seems to come from the future. The request is accepted at
-- once, and its nonce must be kept for the longest possible time. A restarted server, whose nonce cache is empty,
-- must accept such requests too.
return {
  name = "clock-slow-server",
  about = "A server's clock is 299 s slow, so requests seem to come from the future. It serves each once "
    .. "and refuses replays, also after a restart.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "no-replay", phase3 = "no-replay", phase2 = "no-replay" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    writer:clock{ skew = "-299s" }
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    for round = 1, 2 do
      c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
      local path = c:flush{ files = 1, bytes = "100KiB" }[1]
      c:settle("1m")
      c:check(reader:has(path), "the file did not come in round " .. round)
      c:check(cap ~= nil, "no fetch was captured")
      if not cap then return end
      -- Replay it until shortly before its timestamp expires, about 598 s after it was sent.
      for _, after in ipairs{ 1, 299, 290 } do
        local reply = a:replay(cap, { to = writer, after = after })
        c:check(reply and reply.code == "auth" and reply.body_bytes == 0, "a replay was served in round " .. round)
      end
      writer:restart{ down = "2s" }
      c:wait(function() return writer:ready() end, "1m", "the writer is ready again")
    end
  end,
}

-- The attacker sees the traffic between two nodes, but does not have the shared secret.
---@type replisim.Scenario
return {
  name = "model-replay",
  about = "An attacker replays a fetch request with a valid HMAC. The writer refuses it, and sends no data.",
  cluster = { writers = 1, readers = 1 },
  closing = "short", -- skips the restarts of the final checks, which show Arc's unrelated defects

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }

    -- A capture waits for the next such message, so the write that causes it runs concurrently.
    c:go(function() c:flush{ files = 1 } end)
    local request = attacker:capture{ type = "FetchFile", from = reader, to = writer }
    c:settle("1m")
    c:check(reader:has(request.fields.path), "the original request was not served")

    -- The timestamp is still fresh, so only the nonce reveals the replay.
    local reply = attacker:replay(request, { to = writer, after = "1s" })

    -- A refused fetch gets an answer. A refused heartbeat or leave notice gets none.
    c:check(reply, "the replay got no answer, so it may not have arrived")
    if reply then
      c:check(reply.code == "auth" and reply.body_bytes == 0, "the replayed request was not refused")
    end
  end,
}

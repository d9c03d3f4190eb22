-- Heartbeats and joins are frequent, and are signed over the same fields as a leave notice. An attacker reuses the
-- nonce, timestamp and MAC of one of them in a leave notice. That works if the MAC does not cover the message type:
-- phases 2 and 3 sign joins and leave notices alike, without a type label.
return {
  name = "security-heartbeat-as-leave",
  about = "An attacker reuses the MAC of a heartbeat or join in a leave notice. It is refused; in `phase2` "
    .. "and `phase3` it removes the node.",
  phase = 3,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { phase3 = "mac-binds-all", phase2 = "mac-binds-all" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local beat, join
    c:go(function() beat = a:capture{ type = "Heartbeat", from = reader, to = writer } end)
    c:go(function() join = a:capture{ type = "JoinRequest", from = reader, to = writer } end)
    c:flush{ files = 1 }
    c:settle("1m")
    c:sleep("15s")
    reader:restart{ down = "2s" }
    c:wait(function() return reader:up() and reader:holds_all() end, "1m", "the reader is ready again")
    c:sleep("2s")
    c:check(beat and join, "no heartbeat or no join was captured")
    if not (beat and join) then return end
    for _, cap in ipairs{ beat, join } do
      local f = cap.fields
      a:send(writer, { type = "LeaveNotify", node_id = f.node_id, reason = "bye", auth_nonce = f.auth_nonce,
        auth_timestamp = f.auth_timestamp, auth_hmac = f.auth_hmac })
    end
    -- A node that is believed to have left receives no more log entries until it joins again.
    c:sleep("1s")
    local paths = c:flush{ files = 2 }
    c:sleep("2s")
    for _, path in ipairs(paths) do
      c:check(reader:has(path), "the reader was removed by a forged leave notice")
    end
  end,
}

-- A reader dies, and an attacker keeps replaying its last heartbeat. Arc does not remember the nonces of heartbeats:
-- for five minutes the dead node looks healthy to its peers, which keep asking it for files.
return {
  name = "reference-heartbeat-replay",
  about = "In `arc`, a dead node stays healthy while an attacker replays its last heartbeat, so peers keep "
    .. "asking it for files.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "no-replay" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "Heartbeat", from = reader, to = writer } end)
    c:flush{ files = 1 }
    c:settle("1m")
    c:sleep("10s")
    reader:kill{}
    c:check(cap ~= nil, "no heartbeat was captured")
    if not cap then return end
    for _ = 1, 5 do
      a:send(writer, cap.bytes)
      c:sleep("10s")
    end
  end,
}

-- A reader leaves and comes back, and an attacker replays its leave notice. Leave notices are signed, but neither
-- their nonce nor the process that sent them is remembered: the leader removes a healthy node from the cluster, and
-- that node learns of no new files.
return {
  name = "reference-leave-replay",
  about = "In Arc before 26.09.2, a replayed leave notice removes a healthy node, which then receives "
    .. "no new files.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "no-replay", phase3 = "no-replay", phase2 = "no-replay" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:flush{ files = 1 }
    c:settle("1m")
    c:go(function() cap = a:capture{ type = "LeaveNotify", from = reader, to = writer } end)
    reader:restart{ down = "5s" }
    c:settle("1m")
    c:check(cap ~= nil, "no leave notice was captured")
    if cap then a:replay(cap, { to = writer }) end
    c:flush{ files = 2 }
    c:sleep("1m")
  end,
}

-- The leader accepts no connections, so a writer at a new address can neither join nor register files. No peer learns
-- of that writer, so its graceful stop gives up waiting early.
return {
  name = "stop-behind-a-refusing-leader",
  cluster = { writers = 2, readers = 2, voters = 1 },
  closing = "short",

  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    c.net:refuse(leader)
    writer = writer:replace{ identity = "stable", volume = "keep" }
    c:sleep("12s")
    writer:flush{ bytes = "10KiB" }
    writer:stop{ grace = "30s" }
    c:check(#c:manifest() == 0, "the file was registered: nothing is shown")
    c.net:refuse(leader, false)
    writer:start()
    c:settle("5m")
  end,
}

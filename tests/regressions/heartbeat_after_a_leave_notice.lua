-- A heartbeat arrives after its sender has left, and after the leader has recorded that. The receiver takes it for a
-- new process, and the final checks come before it has given that up. That needs requests without numbers, which nodes
-- send if their consensus has no sessions.
return {
  name = "heartbeat-after-a-leave-notice",
  about = "lists-members does not blame a node that a late heartbeat has misled.",
  cluster = { writers = 3, readers = 1, consensus = "ideal", config = { health_check_interval = 1 } },
  closing = "short",
  run = function(c)
    local reader, writer = c:node("reader-1"), c:node("writer-2")
    local attacker = c:attacker{ on_path = "all" }
    local heartbeat
    attacker:drop{ type = "Heartbeat", from = reader, to = writer, match = function(fields)
      heartbeat = heartbeat or fields
      return heartbeat == fields
    end }
    c:wait(function() return heartbeat ~= nil end, "10s", "a heartbeat is held back")
    reader:stop{ volume = "lost" }
    c:sleep("30s")
    heartbeat.type = "Heartbeat"
    attacker:send(writer, heartbeat)
    attacker:stop()
    c:check(writer:members()["reader-1"] == "healthy", "the heartbeat has had no effect")
  end,
}

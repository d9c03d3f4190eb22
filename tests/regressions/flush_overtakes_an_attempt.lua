-- A restarted writer finds a file absent, and waits for the answers to its greetings before it chooses a source. A
-- client flushes the same content there meanwhile.
return {
  name = "flush-overtakes-an-attempt",
  about = "An attempt is not blamed for a copy that the node's own flush stored after the check.",
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, empty = c:node("writer-2"), { path = "db/empty", bytes = 0 }
    writer:kill{ host = false }
    c:node("writer-1"):flush(empty)
    c:sleep("1s")
    c.net:link(writer, "all", { latency = "50ms" })
    c:go(function() writer:start() end)
    c:check(c:wait_event("pull-begin", { node = writer }), "the writer does not pull the file")
    c:sleep("1ms")
    writer:flush(empty)
    c:sleep("2s")
  end,
}

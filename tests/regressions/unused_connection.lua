-- The writer connects to the leader, but has no memory to send its command. It keeps the connection
-- for later commands.
return {
  name = "regression-unused-connection",
  about = "An unused forwarding connection is not an unfinished request.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  network = { latency = "20ms" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c:go(function() writer:propose{ type = "DeleteFile", path = "db/absent.parquet" } end)
    c:sleep("10ms")
    writer:memory{ fail = 1, for_ = "100ms" }
    c:sleep("35s")
  end,
}

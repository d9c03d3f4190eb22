-- Every download fails with an I/O error, and the node learns only from the free space that the disk is full.
return {
  name = "full-disk-behind-write-errors",
  about = "A node may become unready to make room, even if no download has failed for lack of space.",
  cluster = { writers = 1, readers = 2, config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ bytes = 1000 }[1]
    c:settle()
    c.net:link("all", reader, { latency = "50ms" })
    c:go(function() c:node("writer-1"):rewrite(path) end)
    c:wait_event("pull-begin", { node = reader })
    reader:disk{ free = 500, write_error = 1 }
    c:wait_event("pull-end", { node = reader })
    c:sleep("10ms")
    reader:disk{}
    c:wait_event("unready", { node = reader })
    c:settle("2m")
  end,
}

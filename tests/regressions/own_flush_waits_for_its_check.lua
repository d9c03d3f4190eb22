-- A writer's own files pass through its pull queue, where they wait for a slow disk. It has verified all of them.
return {
  name = "own-flush-waits-for-its-check",
  about = "A file that is known to be on the disk does not count towards max_staleness.",
  cluster = { writers = 1, readers = 0, config = { max_staleness = "2s", replication_pull_workers = 1 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:disk{ slow = "200ms" }
    for _ = 1, 30 do c:go(function() writer:flush{ bytes = 100 } end) end
    c:check(not c:wait_event("unready", { node = writer, timeout = "60s" }), "the writer is stale")
  end,
}

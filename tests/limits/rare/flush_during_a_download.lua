-- The node cannot see whether it has a copy, so it fetches nothing more while it flushes that path.
-- The checker allows that only if the flush preceded the attempt.
return {
  name = "limit-flush-during-a-download",
  about = "A node rightly stops asking peers for a path that it has begun to flush.",
  cluster = { writers = 3, readers = 0, config = { replication_retry_max_attempts = 1 } },
  network = { bandwidth = "1MB/s" },
  storage = { write = "1MB/s" },
  closing = "short",
  run = function(c)
    local writer, path = c:node("writer-1"), "db/cpu/2026/01/01/00/a.parquet"
    writer:disk{ stat_error = 1 }
    c:node("writer-2"):flush{ path = path, bytes = "100kB" }
    assert(c:wait_event("download-acked", { node = writer }))
    writer:disk{ stat_error = 0 }
    writer:flush{ path = path, bytes = "4MB" }
  end,
}

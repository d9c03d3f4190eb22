-- No file is registered when the faults end, and the link needs longer for the files than an empty cluster is given.
return {
  name = "backlog-registered-in-the-final-checks",
  about = "The time limit of `converges` covers files that are registered after the faults have ended.",
  cluster = { writers = 1, readers = 1,
    config = { replication_fetch_timeout_ms = 5000, replication_retry_max_attempts = 1 } },
  network = { bandwidth = "50KB/s" },
  closing = "short",
  run = function(c)
    c.net:isolate("reader-1")
    c:sleep("10s")
    c:flush{ files = 16, bytes = "1MB" }
  end,
}

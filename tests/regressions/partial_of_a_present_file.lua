-- A writer's only worker is busy, so it examines its own flush late, when its disk fails. It begins to fetch the file
-- from a peer. That pull fails, and no later one follows, because the writer still counts on its copy.
return {
  name = "partial-of-a-present-file",
  about = "The partial download of a file that the node has is removed.",
  cluster = { writers = 2, readers = 1,
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 1, replication_pull_workers = 1 } },
  closing = "short",
  run = function(c)
    local writer, other, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    c.net:link(other, writer, { bandwidth = "300KB/s" })
    other:flush{ bytes = "1MiB" }
    c:sleep(0.1)
    writer:flush{ bytes = "1MiB" }
    c:sleep(0.5)
    c.net:link(reader, writer, { bandwidth = "300KB/s" })
    writer:disk{ stat_error = 1 }
    c:sleep(5)
    writer:disk{}
    c.net:heal()
  end,
}

-- The only place for a partial download is held by a file whose only holder is gone. The next file needs that place, since it
-- takes more tries than a pull has.
return {
  name = "partial-of-a-lost-file",
  cluster = { writers = 2, readers = 1, limits = { partial_files = 1 },
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 2 } },
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    writer:flush{ files = 1, bytes = "900KiB" }
    c:sleep("3s")
    writer:kill()
    local later = c:node("writer-2"):flush{ files = 1, bytes = "900KiB" }[1]
    c:wait(function() return reader:has(later) end, "5m")
  end,
}

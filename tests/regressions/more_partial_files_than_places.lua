-- Each file needs more tries than a pull has, and only one partial file can be kept. When that one is complete, the
-- others must continue at once, and not after the pause between rescans.
return {
  name = "more-partial-files-than-places",
  about = "Files that could not keep their progress are pulled again when a place is free.",
  cluster = { writers = 1, readers = 1, limits = { partial_files = 1 },
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 2, replication_pull_workers = 8 } },
  network = { bandwidth = "1MiB/s" },
  closing = "short",
  run = function(c)
    c:flush{ files = 6, bytes = "900KiB" }
    c:settle("50s")
  end,
}

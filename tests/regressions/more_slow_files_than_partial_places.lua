-- Only so many partial files are kept between pulls. A place that becomes free must be used at once, not after a pause
-- of four minutes for each file.
return {
  name = "more-slow-files-than-partial-places",
  about = "Files that need several pulls each take turns at the one place for a partial file.",
  cluster = { readers = 1, limits = { partial_files = 1 },
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 1 } },
  network = { bandwidth = "200kB/s" },
  closing = "short",
  run = function(c)
    c:flush{ files = 4, bytes = "300kB" }
    c:settle("1m")
  end,
}

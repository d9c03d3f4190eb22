-- TCP gives each of many streams its share at once. The simulator delivered a stream's first chunk so late that every
-- download timed out without a byte.
return {
  name = "many-downloads-on-a-slow-link",
  about = "Dozens of downloads with a short time-out share one slow link, and all make progress.",
  cluster = { readers = 4,
    config = { replication_pull_workers = 16, replication_fetch_timeout_ms = 1000, max_staleness = 4 } },
  network = { bandwidth = "400kB/s" },
  closing = "short",
  run = function(c)
    c:flush{ files = 16, bytes = "60kB" }
    c:settle("1m")
  end,
}

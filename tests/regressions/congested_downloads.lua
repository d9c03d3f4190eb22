-- Forty downloads share a thin link, so each fetch times out with few bytes or none. The link can
-- carry all files in two minutes.
return {
  name = "regression-congested-downloads",
  about = "A node lowers its concurrency until fetches on a thin link make progress.",
  cluster = { writers = 2, readers = 0,
    config = { replication_fetch_timeout_ms = 1000, replication_pull_workers = 40 } },
  network = { bandwidth = "20kB/s" },
  closing = "short",
  run = function(c)
    c:node("writer-1"):flush{ files = 60, bytes = "35kB" }
  end,
}

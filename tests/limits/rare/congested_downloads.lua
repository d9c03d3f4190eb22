-- Forty downloads share a thin link, so each fetch times out with few bytes or none. The link could
-- carry all files in two minutes.
return {
  name = "limit-congested-downloads",
  about = "Many workers with a short fetch timeout make little progress on a thin link.",
  cluster = { writers = 2, readers = 0,
    config = { replication_fetch_timeout_ms = 1000, replication_pull_workers = 40 } },
  network = { bandwidth = "20kB/s" },
  closing = "short",
  run = function(c)
    c:node("writer-1"):flush{ files = 60, bytes = "35kB" }
  end,
}

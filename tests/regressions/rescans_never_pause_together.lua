-- Each rescan takes longer than the interval between two of them, so some node is always rescanning.
return {
  name = "rescans-never-pause-together",
  about = "The rescans of Arc 27.01 are periodic work, and do not keep a complete node busy.",
  cluster = { writers = 1, readers = 1, release = "arc-27.01", files = { count = 400, bytes = 100 },
    config = { replication_catchup_queue_high_water = 0.000001, replication_reconciliation_interval_seconds = 2 } },
  closing = "short",
  run = function(c) c:sleep("10s") end,
}

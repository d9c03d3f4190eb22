-- The link is too slow for the file to arrive in time. A standalone neighbour copies nothing, so its long interval
-- between rescans must not extend the final checks. tests/scenarios/test_alike.sh expects a violation of `converges`.
local INTERVAL = "replication_reconciliation_interval_seconds"

return {
  name = "rare-rescans-nearby",
  cluster = { writers = 1, readers = 1, release = "arc-27.01", config = { [INTERVAL] = 735 } },
  network = { bandwidth = "4kB/s" },
  closing = "short",
  run = function(c)
    c:cluster{ name = "neighbour", readers = 0, release = "arc-27.01", license = { clustering = false },
      config = { [INTERVAL] = 3000 } }
    c:flush{ bytes = "4MiB" }
  end,
}

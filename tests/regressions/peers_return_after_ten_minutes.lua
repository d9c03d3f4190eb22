-- The Service lists only ready pods, and the writers lose their DNS names while a restarted reader
-- catches up. It still follows the log, but reaches nobody until the final checks repair that.
return {
  name = "peers-return-after-ten-minutes",
  about = "A node that was cut off waits again for the files that it gave up meanwhile.",
  cluster = { writers = 2, readers = 1, advertise = "name", files = { bytes = 100, count = 2 },
    config = { replication_serve_timeout_ms = 2384 } },
  network = { bandwidth = 227287 },
  closing = "short",
  expect = { at_most = { unready = 3 } },
  run = function(c)
    c:at(11, function() c:flush{ bytes = "100KiB..700KiB" } end)
    c:at(11.081, function() c:node("reader-1"):kill() end)
    c:at(12.8, function() c:node("writer-1"):flush{ bytes = "100KiB..700KiB", files = 3 } end)
    c:deployment{ name = "query", start_delay = "100ms..2s",
      readinessProbe = { periodSeconds = 1 } }
    c:statefulset{ name = "db", start_delay = "100ms..2s",
      readinessProbe = { path = "/ready/write", initialDelaySeconds = 3, periodSeconds = 3 } }
    c:sleep("671081ms")
  end,
}

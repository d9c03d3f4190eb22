-- tests/sim/cluster/compare_busy_rescans.py runs this with and without `shortcuts`.
return {
  name = "busy-rescans",
  about = "Files arrive while rescans keep a slow disk busy.",
  params = { workers = 2, files = 400 },
  cluster = function(params)
    return { writers = 1, readers = 1, release = "arc-26.09", files = { count = params.files, bytes = "1KiB" },
      configs = { ["reader-1"] = { replication_reconciliation_interval_seconds = 5,
        replication_pull_workers = params.workers } } }
  end,
  storage = { latency = "8ms..12ms" },
  closing = "short",
  expect = { accept = { "arc-26.09" } },
  run = function(c)
    c:sleep("1s..10s")
    c:flush{ files = 300, bytes = "64KiB", every = "150ms..250ms" }
  end,
}

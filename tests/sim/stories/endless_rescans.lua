-- Each rescan takes longer than the interval between rescans, so no node is ever idle.
return {
  name = "endless-rescans",
  about = "Set-up ends once every node has the initial files, even if periodic rescans never pause.",
  cluster = {
    writers = 1, readers = 2, release = "arc-27.01", files = { count = 40, bytes = 100 },
    config = { replication_reconciliation_interval_seconds = 1 },
  },
  network = { latency = "1ms..20ms", loss = 0.005 },
  storage = { latency = "100ms" },
  closing = "short",
  expect = { accept = { "arc-27.01" } },
  run = function(c) c:check(#c:manifest() == 40, "the initial files are not registered") end,
}

-- A new reader needs half a minute to pull its files. Arc's /ready succeeds as soon as HTTP is open, and its query gate
-- is off by default, so the Service sends it queries in that time.
return {
  name = "reference-query-gate-off",
  about = "With its default settings, a new pod of Arc answers queries before it has its files.",
  params = {},
  cluster = { writers = 1, readers = 2, advertise = "name", files = { count = 40, bytes = "1MiB" } },
  network = { bandwidth = "10Mbit/s" },
  closing = "short",
  expect = { at_most = { incomplete = "5s" } },
  breaks = { ["phase2.."] = "scenario-check" },
  source = "Stays in 27.01: cluster.query_gate_on_catchup is off by default, also in Arc's chart.",

  run = function(c)
    local is_arc = c:node("reader-1").release ~= "current"
    local readers = c:statefulset{
      name = "reader", role = "reader", publishNotReadyAddresses = true,
      readinessProbe = { path = is_arc and "/ready" or "/readyz", periodSeconds = 5 },
    }
    c:sleep("10s")
    readers:scale(3)
    c:wait(function() return readers:pod(2):holds_all() end, "5m", "the new reader has all files")
  end,
}

-- Two readers with the query gate are replaced in turn, and each returns on an empty volume. Arc's /ready succeeds as
-- soon as HTTP is open, so Kubernetes stops the second reader while the first still refuses queries.
return {
  name = "reference-ready-before-catch-up",
  about = "Arc's /ready ignores catch-up, so with the query gate no reader answers during a rolling update.",
  params = {},
  cluster = {
    writers = 1, readers = 2, advertise = "name", config = { query_gate_on_catchup = true },
    files = { count = 40, bytes = "1MiB" },
  },
  network = { bandwidth = "10Mbit/s" },
  closing = "short",
  expect = { at_most = { no_reader = "5s" } },
  breaks = { ["arc-26.09.."] = "scenario-check" },
  source = "Stays in 27.01: internal/api/server.go, readinessProblem. /ready/read ignores catch-up too.",

  run = function(c)
    local is_arc = c:node("reader-1").release ~= "current"
    local readers = c:statefulset{
      name = "reader", role = "reader", publishNotReadyAddresses = true,
      readinessProbe = { path = is_arc and "/ready" or "/readyz", periodSeconds = 5 },
    }
    c:sleep("10s")
    readers:rollout{}
    c:settle("5m")
  end,
}

-- The template model-k8s-rollout on tests/data/check/arc-reader-empty-dir.yaml, with the cluster written by hand.
local writer_config = { ["wal.enabled"] = true, ["ingest.max_buffer_age_ms"] = 5000,
  ["ingest.max_buffer_size"] = 5000000 }

local function statefulset(c, role, fields)
  fields.name, fields.role = "arc-" .. role, role
  fields.livenessProbe = { path = "/health" }
  fields.readinessProbe = { path = "/ready", periodSeconds = 5 }
  fields.podDisruptionBudget = { maxUnavailable = 1 }
  fields.podManagementPolicy = "Parallel"
  fields.publishNotReadyAddresses = true
  fields.terminationGracePeriodSeconds = 45
  return c:statefulset(fields)
end

return {
  name = "model-k8s-rollout",
  cluster = {
    writers = 3, readers = 2, release = "26.09.4", files = { count = 100, bytes = "20MiB" },
    env = { replication_enabled = true, query_gate_on_catchup = true,
      replication_reconciliation_interval_seconds = 5 },
    configs = { ["writer-1"] = writer_config, ["writer-2"] = writer_config,
      ["writer-3"] = writer_config },
    capacities = { ["writer-1"] = "30GiB", ["writer-2"] = "30GiB", ["writer-3"] = "30GiB" },
    seeds = { "writer-1", "writer-2", "writer-3" }, bootstrap = { "writer-1" }, advertise = "name",
  },
  network = { bandwidth = "1Gbit/s", window = "4MiB" },
  storage = { read = "125MB/s", write = "125MB/s", iops = 3000, cache = "4GiB",
    capacity = "1000TiB" },
  closing = "short",
  limit = "24h",

  run = function(c)
    local readers = statefulset(c, "reader", { emptyDir = {}, minReadySeconds = 15 })
    local writers = statefulset(c, "writer",
      { config = writer_config, volumeClaimTemplates = { storage = "30Gi" } })
    c:clients{ rate = "5/s", arrivals = "poisson", bytes = "64KiB", queries = readers }
    c:sleep("15s..20s")
    readers:rollout{ wait = false }
    writers:rollout{ wait = false }
    readers:wait("11m") -- c.params.timeout for these manifests
    writers:wait("11m")
    c:sleep("30s")
  end,
}

-- Written by `replisim import-k8s` from sizes.yaml.
--
-- Simulated:
--   StatefulSet db, 3 pods: writer-1, writer-2, writer-3
--   release current (replisim's own implementation)
--   db: max_staleness = "5m"
--   seed addresses: writer-1, writer-2, writer-3
--
-- Assumed:
--   db: the pods start, although Secret db is not in the input
--   clients send queries to all ready pods, since no Service with a cluster IP selects them
--   clients send writes to all ready writers, since no Service with a cluster IP selects them
local operations = require "replisim.operations"

return {
  name = "db-rollout",
  about = "The pods of db are replaced under load.",
  -- The load is synthetic: `files` at first, then one more at the interval `every`. Change it with --set.
  params = { files = 20, every = 5, bytes = 65536, pieces = 1, patience = 420 },
  cluster = {
    writers = 3, readers = 0,
    release = "current",
    env = { max_staleness = "5m" },
    seeds = { "writer-1", "writer-2", "writer-3" },
    advertise = "name",
  },
  limit = "2h",
  expect = { lost = 0 }, -- the run fails if a file is lost
  run = function(c)
    c:go(function() c:flush{ files = c.params.files, bytes = c.params.bytes } end)
    local sets = {}
    sets["db"] = c:statefulset{
      name = "db",
      livenessProbe = { path = "/healthz", failureThreshold = 3 },
      nodes = { "writer-1", "writer-2", "writer-3" },
      podDisruptionBudget = { minAvailable = 2 },
      podManagementPolicy = "Parallel",
      publishNotReadyAddresses = true,
      readinessProbe = { path = "/readyz", periodSeconds = 5 },
      replicas = 3,
      role = "writer",
      terminationGracePeriodSeconds = 45,
      volumeClaimTemplates = { storage = "30Gi" },
    }
    local op = operations.begin(c, sets, c.params, {})
    -- All workloads roll out together, as with `helm upgrade`. Edit these steps as you like.
    sets["db"]:rollout{ wait = false }
    op:finish(20)
  end,
}

-- CockroachDB 21.2, "Upgrade CockroachDB on Kubernetes" (with Helm), and its cockroachdb-statefulset.yaml. Of three
-- pods, partition 2 lets only the last one take the new image. The operator checks that no data lacks a replica, lowers
-- the partition by one, and so on to 0. Pods start in parallel, have 100 Gi and 60 s of grace, and their names are
-- published before they are ready. The readiness probe begins after 10 s, comes every 5 s, and may fail twice.
--
-- Here: the same steps, with a changed setting for an image, a file of 4 KiB every 2 s, and 20 s at each step. While
-- the canary is watched, pod 0 is deleted, and has to come back in the old revision.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  passes
--   arc-26.09  violates registers-all, liveness: files that come while the leader changes stay on their writer
--   arc        violates registers-all, liveness; may violate query-complete: likewise, and pods may be ready before
--              they know the manifest
--   phase3     violates registers-all, liveness; may violate query-complete: only the leader registers files
--   phase2     violates registers-all, query-complete, liveness: likewise
local load, watch = require("_load"), require("_watch")

local function partition(ordinal) return { rollingUpdate = { partition = ordinal } } end

return {
  name = "kubernetes-partition-canary",
  about = "A partitioned rolling update replaces one pod at a time under load. Every file "
    .. "reaches every pod.",
  params = { every = "2s", soak = "20s" },
  cluster = { writers = 3, readers = 0, config = { shutdown_timeout = "55s" } },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..arc-26.09"] = "registers-all" },
  source = "Fixed in 27.01: a journal retries the registration until there is a new leader "
    .. "(registration_outbox.go, run).",

  run = function(c)
    local set = c:statefulset{
      name = "db", role = "writer", podManagementPolicy = "Parallel", publishNotReadyAddresses = true,
      updateStrategy = partition(3),
      volumeClaimTemplates = { storage = "100Gi" }, terminationGracePeriodSeconds = 60,
      readinessProbe = { initialDelaySeconds = 10, periodSeconds = 5, failureThreshold = 2 },
    }
    local stop_load = load.start(c, c.params.every)
    set:patch{ config = { replication_pull_workers = 8 } }
    for ordinal = 2, 0, -1 do
      c:sleep(c.params.soak)
      set:patch{ updateStrategy = partition(ordinal) }
      set:wait()
      c:settle("6m")
      if ordinal == 2 then
        set:pod(0):delete_pod{}
        set:wait()
      end
      local updated = set:status().updatedReplicas
      c:check(updated == 3 - ordinal, updated .. " pods are updated at partition " .. ordinal)
    end
    local order = watch.pods(set, "Terminating")
    c:check(order == "db-2 db-0 db-1 db-0", "the pods were stopped in the order " .. order)
    load.arrives(c, stop_load())
  end,
}

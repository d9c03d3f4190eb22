-- Kubernetes, tutorial "Running ZooKeeper" (kubernetes.io/docs/tutorials/stateful-application/zookeeper/) and its
-- manifest. Three servers with 10 Gi each are updated and rolled back. The controller goes from the highest ordinal
-- down, and waits for each pod's readiness probe, which like the liveness probe begins after 10 s and may take 5 s.
-- That is meant to keep the quorum all the way.
--
-- Here: three writers with these numbers, and a file of 4 KiB every second through both rollouts.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  may violate cancel-stops-work: every file arrives, but a stopping pod may finish a cancelled pull
--   arc-26.09  violates registers-all, liveness: files that come while the leader changes stay on their writer
--   arc        violates registers-all, liveness; may violate query-complete: likewise, and pods may be ready before
--              they know the manifest
--   phase3     violates registers-all, liveness; may violate query-complete: only the leader registers files
--   phase2     violates registers-all, query-complete, liveness: likewise
local load, watch = require("_load"), require("_watch")

return {
  name = "kubernetes-rolling-update",
  about = "A StatefulSet of three writers is updated and rolled back under load, and every file reaches every pod.",
  params = { every = "1s" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..arc-26.09"] = "registers-all" },
  source = "Fixed in 27.01: a journal retries the registration until there is a new leader "
    .. "(registration_outbox.go, run).",

  run = function(c)
    local set = c:statefulset{
      name = "db", role = "writer", podAntiAffinity = true,
      volumeClaimTemplates = { storage = "10Gi" },
      readinessProbe = { initialDelaySeconds = 10, timeoutSeconds = 5 },
      livenessProbe = { path = "/healthz", initialDelaySeconds = 10, timeoutSeconds = 5 },
    }
    local fewest_ready = watch.fewest_ready(c, set)
    local stop_load = load.start(c, c.params.every)
    c:sleep("5s")
    set:rollout{}
    set:undo{}
    local order = watch.pods(set, "Terminating")
    c:check(order == "db-2 db-1 db-0 db-2 db-1 db-0", "the pods were stopped in the order " .. order)
    c:check(fewest_ready() == 2, "at worst " .. fewest_ready() .. " pods were ready, not 2")
    load.arrives(c, stop_load())
  end,
}

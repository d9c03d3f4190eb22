-- Helm charts #12912 (Percona XtraDB Cluster). A cluster of one pod was scaled to two. The liveness probe began after
-- 30 s and allowed three failures 10 s apart, and it failed while the new pod was still copying. With more data than
-- goes over in about 60 s, the pod was killed, began again, and never finished. Kubernetes documents the cure under
-- "Configure Liveness, Readiness and Startup Probes": a startup probe of 30 times 10 s.
--
-- Here: a reader, a writer, and one file of 1 MiB on a link of 100 kbit/s, which takes 84 s. A killed process loses its
-- partial download. After five minutes the startup probe is added, and the pod is deleted so that it gets the probe.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-26.09  passes: the pod is never killed, because /ready does not wait for the file
--   arc        violates query-complete: likewise, and it reports that it has caught up without the file
--   phase3     violates query-complete: likewise
--   phase2     violates query-complete: likewise
local load = require("_load")

return {
  name = "kubernetes-killed-while-catching-up",
  about = "A liveness probe repeatedly kills a new pod during catch-up. With a startup probe the pod finishes and becomes ready.",
  params = { bytes = "1MiB" },
  cluster = function(params) return { writers = 1, readers = 0, files = { count = 1, bytes = params.bytes } } end,
  network = { bandwidth = "100kbit/s" },
  closing = "short",
  expect = { lost = 0 },
  breaks = { arc = "query-complete", phase3 = "query-complete", phase2 = "query-complete" },

  run = function(c)
    local paths = load.registered(c)
    local probe = { initialDelaySeconds = 30, timeoutSeconds = 2 }
    local set = c:statefulset{
      name = "db", role = "reader", replicas = 1,
      volumeClaimTemplates = { storage = "8Gi" }, readinessProbe = probe, livenessProbe = probe,
    }
    c:sleep("5m")
    if set:status().readyReplicas > 0 then -- a release that is ready before it has the file
      c:check(set:pod(0).release ~= "current", "the copy was finished between two kills")
      return load.arrives(c, paths)
    end
    c:check(set:pod(0):pod().restarts >= 3 and not set:pod(0):has(paths[1]), "the probe did not kill it three times")

    set:patch{ startupProbe = { failureThreshold = 30, periodSeconds = 10 } }
    set:pod(0):delete_pod{}
    set:wait()
    c:check(set:pod(0):pod().restarts == 0, "the startup probe did not leave it enough time")
    load.arrives(c, paths)
  end,
}

-- Kubernetes #67250, and #60164 before it. A StatefulSet of three pods with 10 s of grace gets an image that does not
-- work. The first pod to take it never becomes ready, so the rollout stops there. Going back to the good image changes
-- nothing, since the controller still waits for that pod: somebody has to delete it.
--
-- Here: the new image exits 0.5 s after each start, before its first probe. It is rolled back after five minutes, and
-- the pod is deleted one minute later. A file is flushed every 10 s. Meanwhile ten older ones are deleted and the log
-- is truncated, so that the returning pod needs a snapshot.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  violates liveness: the deleted files stay until the sweep
--   arc-27.01  violates callback-order, liveness: the pod keeps the deleted files for about 15 minutes
--   arc-26.09  violates no-resurrection, liveness: the pod keeps the deleted files
--   arc        violates no-resurrection, liveness; may violate query-complete: likewise, and it may be ready too early
--   phase3     violates no-resurrection, query-complete, liveness: likewise, and it is ready too early
--   phase2     violates no-resurrection, converges, liveness: likewise, and it never gets the files that it missed
local load = require("_load")

return {
  name = "kubernetes-broken-image",
  about = "A pod is in a crash loop until a manual rollback. It then fetches the files that it missed and "
    .. "removes those that were deleted.",
  params = { noticed = "5m", every = "10s" },
  cluster = { writers = 3, readers = 0, config = { shutdown_timeout = "5s" } },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..arc-26.09"] = "no-resurrection", ["arc-27.01.."] = "callback-order" },
  source = "In 27.01 a sweep removes the deleted files after up to 20 minutes (stale_local.go, "
    .. "staleLocalPass). A snapshot still does not announce new files (raft/fsm.go, Restore).",

  run = function(c)
    local old = c:flush{ files = 10, bytes = "4KiB" }
    c:settle("1m")
    local set = c:statefulset{
      name = "db", role = "writer", terminationGracePeriodSeconds = 10,
      volumeClaimTemplates = { storage = "1Gi" }, readinessProbe = {},
    }
    local stop_load = load.start(c, c.params.every)
    set:patch{ crash_after = "500ms" }
    c:sleep(c.params.noticed)
    set:undo{ wait = false }
    for _, path in ipairs(old) do c:delete(path) end
    c:truncate_log()
    c:sleep("1m")
    local stuck = set:pod(2):pod()
    c:check(not stuck.ready and stuck.restarts >= 4, "the rollback alone ended the crash loop, or there was none")
    c:check(set:status().readyReplicas == 2, "the broken image has reached another pod")

    set:pod(2):delete_pod{}
    set:wait()
    load.arrives(c, stop_load())
    load.leaves(c, old)
  end,
}

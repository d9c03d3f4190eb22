-- NASA Harmony #142. A Prometheus pod had 500 MB of ephemeral storage, outgrew it, and was evicted; the fix was 2 GB.
-- Kubernetes, "Node-pressure Eviction", documents the rest: the kubelet checks every 10 s, gives no grace period,
-- ignores the disruption budget, and keeps pods off the Node for five minutes.
--
-- Here, a thousand times smaller: one of three writers has 500 kB of emptyDir, in a cluster that grows to 800 kB. Each
-- successor fetches the files again, and is evicted in its turn, until after two minutes the limit is 2 MB.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-26.09  passes
--   arc        may violate query-complete: a successor may be ready before it has replayed the log
--   phase3     may violate query-complete: likewise
--   phase2     violates query-complete: successors are ready with an empty volume
local load, watch = require("_load"), require("_watch")

return {
  name = "kubernetes-evicted-for-its-disk",
  about = "A pod's files outgrow its emptyDir, so it is evicted repeatedly until the limit is raised. The "
    .. "other pods keep registering files.",
  params = { small = "500kB", large = "2MB", files = 16 },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { phase2 = "query-complete" },

  run = function(c)
    local set = c:statefulset{
      name = "db", nodes = { "writer-3" }, emptyDir = { sizeLimit = c.params.small },
      podDisruptionBudget = { maxUnavailable = 0 }, readinessProbe = {},
    }
    local paths = c:flush{ files = c.params.files, bytes = "50kB", every = "1s" }
    c:sleep("2m")
    local evictions = #watch.events(set, "Evicted")
    c:check(evictions >= 3, "there were only " .. evictions .. " evictions")
    c:check(#c:manifest() == #paths, "the other two did not register all files meanwhile")

    set:rollout{ emptyDir = { sizeLimit = c.params.large } }
    evictions = #watch.events(set, "Evicted")
    c:sleep("30s")
    c:check(#watch.events(set, "Evicted") == evictions, "the larger volume is too small as well")
    load.arrives(c, paths)
  end,
}

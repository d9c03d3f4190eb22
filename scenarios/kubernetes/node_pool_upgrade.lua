-- Kubernetes, tutorial "Running ZooKeeper", "Surviving Maintenance"
-- (kubernetes.io/docs/tutorials/stateful-application/zookeeper/). It has three pods that may not share a Node, four
-- Nodes, and a disruption budget of one. The first drain moves its pod to the spare Node, where it runs after 51 s.
-- The second leaves its pod pending, and the budget refuses the third until the first Node is back. In the tutorial
-- the pod was pending for 12 minutes.
--
-- Here: three writers, a file every 5 s, and a pod that is pending for two minutes.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  passes
--   arc-26.09  may violate registers-all, liveness, cancel-stops-work: a file that comes while the leader is evicted
--              stays on its writer
--   arc        may violate registers-all, liveness, query-complete: likewise, and pods may be ready before they know
--              the manifest
--   phase3     violates registers-all, liveness; may violate scenario-check: only the leader registers files, so it may
--              be that none is while a pod is pending
--   phase2     violates registers-all, liveness; may violate scenario-check: likewise
local load, watch = require("_load"), require("_watch")

return {
  name = "kubernetes-node-pool-upgrade",
  about = "Three Nodes are drained in turn, and the disruption budget delays the third drain. The cluster "
    .. "keeps registering files throughout.",
  params = { pending = "2m", every = "5s" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0, may_have_no_effect = { "m:drain" } }, -- The budget blocks one drain.
  breaks = { phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local set = c:statefulset{
      name = "db", role = "writer", machines = { "a", "b", "c", "d" }, podAntiAffinity = true, start_delay = "51s",
      podDisruptionBudget = { maxUnavailable = 1 }, volumeClaimTemplates = { storage = "10Gi" },
      readinessProbe = { initialDelaySeconds = 10, timeoutSeconds = 5 },
    }
    local first, second, third = c:machine(set:pod(0)), c:machine(set:pod(1)), c:machine(set:pod(2))
    local fewest_ready = watch.fewest_ready(c, set)
    local stop_load = load.start(c, c.params.every)
    c:check(first:drain{}, "the first drain failed")
    set:wait()
    c:check(second:drain{}, "the second drain failed")

    local registered = #c:manifest()
    c:check(not third:drain{ timeout = c.params.pending }, "the disruption budget allowed a second eviction")
    c:check(#c:manifest() > registered, "two of three pods registered nothing")
    first:uncordon()
    set:wait()
    c:check(third:drain{}, "the third drain failed")
    second:uncordon()
    set:wait()
    c:check(fewest_ready() == 2, "at worst " .. fewest_ready() .. " pods were ready, not 2")
    load.arrives(c, stop_load())
  end,
}

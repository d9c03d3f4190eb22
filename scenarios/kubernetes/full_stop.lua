-- Bitnami charts #8056, explained in #25931. Both pods of a RabbitMQ cluster were deleted. OrderedReady made only pod 0
-- again, which waited five minutes for a peer, was never ready, and so kept that peer from being made. The way out is a
-- readiness probe that needs no peers. Kubernetes #92559 measured what comes on top: the names of new pods did not
-- resolve for 30 s, since DNS had cached that they were absent.
--
-- Here: three writers, since they have a quorum to lose, and DNS that lags by 30 s. After five minutes the probe is
-- changed to /healthz, and pod 0 is deleted so that it gets the new probe.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  passes: there is no deadlock, because /ready needs no leader
--   arc-26.09  may violate no-vain-election, lists-members: likewise, but the pods hold elections before DNS knows them
--   arc        violates query-complete: pod 0 calls itself ready without a leader
--   phase3     violates query-complete: likewise
--   phase2     violates query-complete: likewise
local load, watch = require("_load"), require("_watch")

return {
  name = "kubernetes-full-stop",
  about = "After all pods are deleted, OrderedReady deadlocks on a pod that needs its peers. With another "
    .. "readiness probe the cluster recovers with all files, despite slow DNS.",
  params = { noticed = "5m", dns = 30 },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..arc"] = "query-complete" },

  run = function(c)
    local old = c:flush{ files = 10, bytes = "4KiB" }
    c:settle("1m")
    local set = c:statefulset{
      name = "db", role = "writer", dns_delay = c.params.dns,
      volumeClaimTemplates = { storage = "8Gi" }, readinessProbe = {},
    }
    for _, node in ipairs(set:pods()) do node:delete_pod{} end
    c:sleep(c.params.noticed)
    if set:status().readyReplicas > 0 then -- a release that is ready without a leader
      c:check(set:pod(0).release ~= "current", "there is no deadlock")
      return load.arrives(c, old)
    end
    c:check(set:status().replicas == 1 and not c:leader(), "a second pod was made")

    set:patch{ readinessProbe = { path = "/healthz" } }
    set:pod(0):delete_pod{}
    c:wait(function() return c:leader() ~= nil end, "5m", "the pods find each other")
    local leaderless = c:now() - watch.events(set, "Ready")[1].time
    c:metric("from the first ready pod to a leader, s", leaderless)
    c:check(leaderless >= c.params.dns, "the pods found each other before DNS knew them")
    set:wait()
    load.arrives(c, c:flush{ files = 5, bytes = "4KiB" })
    load.arrives(c, old)
  end,
}

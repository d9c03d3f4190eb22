-- A second cluster is set up next to the first, but without a secret. From phase 4 on, a cluster node does not start
-- without one, whether it replicates files or not. Phases 2 and 3 let it run as long as it replicates nothing, and it
-- then accepts every join, heartbeat and leave notice.
return {
  name = "security-no-secret-no-start",
  about = "A cluster without a shared secret refuses to start. Another cluster on the same network is not affected.",
  phase = 4,
  params = { files = 5 },
  cluster = { name = "prod", readers = 2 },
  closing = "short",
  breaks = { phase3 = "fail-closed-start", phase2 = "fail-closed-start" },

  run = function(c)
    local o = c:cluster{
      name = "staging",
      readers = 2,
      config = { shared_secret = "", replication_enabled = false },
    }
    c:sometimes("nodes without a secret stay down", #o:nodes{ up = true } == 0)
    c:flush{ files = c.params.files }
    c:settle("1m")
  end,
}

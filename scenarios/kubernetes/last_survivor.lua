-- Vault, "Recover from lost quorum" (developer.hashicorp.com/vault/tutorials/raft/raft-lost-quorum). Two of three
-- servers are lost for good. The third is whole, and can do nothing. The operator turns it into a cluster of one.
--
-- Here: the Nodes of two writers, including the leader, are destroyed with their local volumes. Their pods come back
-- empty, and there is no leader. The survivor has 20 files, and flushes five more; after two minutes it is restarted
-- with --force-new-cluster. In the end it is deleted, to check that the other two can do without it.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-26.09  cannot be played: it has no way to force a cluster
--   arc        cannot be played: likewise
--   phase3     cannot be played: likewise
--   phase2     cannot be played: likewise
local load = require("_load")

return {
  name = "kubernetes-last-survivor",
  about = "Two of three Nodes are destroyed with their volumes. A new cluster is forced from the third pod and keeps all files.",
  params = { files = 20, noticed = "2m" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local old = c:flush{ files = c.params.files, bytes = "4KiB" }
    c:settle("1m")
    local set = c:statefulset{
      name = "db", role = "writer", podManagementPolicy = "Parallel", publishNotReadyAddresses = true,
      volumeClaimTemplates = { storage = "10Gi", pinned = true }, readinessProbe = {},
    }
    local survivor = set:pod(2)
    for _, machine in ipairs{ c:machine(set:pod(0)), c:machine(set:pod(1)) } do machine:destroy() end
    local waiting = survivor:flush{ files = 5, bytes = "4KiB" }
    c:sleep(c.params.noticed)
    c:check(#c:nodes{ up = true } == 3 and not c:leader(), "the pods are not back, or have a leader without help")

    survivor:restart{ force_new_cluster = true }
    set:wait()
    load.arrives(c, old)
    load.arrives(c, waiting)

    set:scale(2)
    load.arrives(c, c:flush{ files = 5, bytes = "4KiB" })
  end,
}

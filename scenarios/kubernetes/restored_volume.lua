-- etcd #13509, in its comments. One member of three was twice given an earlier copy of its data folder. The first time
-- it caught up. The second time the leader remembered its former log position, and the member panicked: it was asked to
-- commit entry 216, and had only 114.
--
-- Here: a VolumeSnapshot of the last pod's claim, restored twice while the set is scaled down by one. In place of those
-- 102 entries, 20 files come after the snapshot, and five of the ten older ones are deleted.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-26.09  passes
--   arc        may violate query-complete: the pod may be ready before it has applied the log
--   phase3     violates no-resurrection, liveness: the pod keeps the deleted files
--   phase2     violates no-resurrection, query-complete, liveness: likewise, and it is ready with its old manifest
local load = require("_load")

return {
  name = "kubernetes-restored-volume",
  about = "A pod's volume is restored twice from the same old snapshot. The pod catches up each time.",
  params = { files = 20 },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { phase3 = "no-resurrection", phase2 = "no-resurrection" },

  run = function(c)
    local set = c:statefulset{
      name = "db", role = "writer", volumeClaimTemplates = { storage = "1Gi" }, readinessProbe = {},
    }
    local node = set:pod(2)
    local old = c:flush{ files = 10, bytes = "4KiB" }
    c:settle("1m")
    c:sleep("1m") -- by now even releases that never sync have their files on disk
    local snapshot = node:snapshot_volume()
    local deleted = { table.unpack(old, 1, 5) }
    for _, path in ipairs(deleted) do c:delete(path) end
    local newer = c:flush{ files = c.params.files, bytes = "4KiB" }
    c:settle("1m")

    for _ = 1, 2 do
      set:scale(2)
      node:restore_volume(snapshot)
      c:check(node:has(deleted[1]) and not node:has(newer[1]), "the volume was not restored")
      set:scale(3)
      load.arrives(c, load.registered(c))
    end
    load.leaves(c, deleted)
  end,
}

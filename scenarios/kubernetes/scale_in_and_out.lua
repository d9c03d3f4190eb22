-- rqlite #1247, and openbao-operator #341. A StatefulSet of a Raft cluster is scaled down to one pod, which is left
-- looking for the others. When it is scaled up again, the pods return on their old claims, with a list of members that
-- is out of date, and are Ready all the same. The operator's cure was to delete the claims on scaling down.
--
-- Here: three writers. At two pods, five files are deleted and the log is truncated. At one pod, for a minute, ten
-- files are flushed. Then there are three again. Older releases remove each stopping pod from the quorum, so the last
-- one leads alone. `current` keeps the votes of the pods that have just left, and the files wait. For it,
-- deleting the claims is fatal: with `--set claims=Delete` the majority is lost permanently.
--
-- Verdicts, with seeds 1 to 20:
--   current    passes
--   arc-27.01  violates liveness: the deleted files stay until the sweep
--   arc-27.01  violates liveness: the old claims bring the deleted files back for up to 20 minutes
--   arc-26.09  violates no-resurrection, liveness: the old claims bring the deleted files back
--   arc        violates no-resurrection, liveness: likewise
--   phase3     violates no-resurrection, query-complete, liveness: likewise, and pods are ready before they have the
--              files
--   phase2     violates no-resurrection, query-complete, liveness: likewise
local load = require("_load")

return {
  name = "kubernetes-scale-in-and-out",
  about = "A StatefulSet is scaled from three pods to one, which has no quorum, and back to three on the old volumes. No file is lost, and deleted files stay deleted.",
  params = { claims = "Retain", alone = "1m" },
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..arc-26.09"] = "no-resurrection", ["arc-27.01.."] = "liveness" },
  source = "In 27.01 a sweep removes the deleted files, but only after up to 20 minutes "
    .. "(stale_local.go, staleLocalPass).",

  run = function(c)
    local old = c:flush{ files = 5, bytes = "4KiB" }
    c:settle("1m")
    local set = c:statefulset{
      name = "db", role = "writer", volumeClaimTemplates = { storage = "1Gi" }, readinessProbe = {},
      persistentVolumeClaimRetentionPolicy = { whenScaled = c.params.claims },
    }
    set:scale(2)
    for _, path in ipairs(old) do c:delete(path) end
    c:truncate_log()
    c:check(c.params.claims == "Delete" or c:node("writer-3"):has(old[1]), "the claim of db-2 is not out of date")

    set:scale(1)
    local paths = c:flush{ files = 10, bytes = "4KiB" }
    c:sleep(c.params.alone)
    c:check(#c:nodes{ up = true } == 1, "the last pod is not alone")
    c:check((c:leader() == nil) == (set:pod(0).release == "current"), "the last pod's leadership is not as expected for its release")

    set:scale(3)
    load.arrives(c, paths)
    load.leaves(c, old)
  end,
}

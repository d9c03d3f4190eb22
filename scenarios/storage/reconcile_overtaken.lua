-- A reconciliation run has listed its disk and found orphans of both kinds. While it waits for a slow node's answer,
-- the other writer flushes new files under both names. The listing is now outdated: one new file has replaced the old
-- copy, and the other entry belongs to a file that is still being transferred.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-overtaken",
  about = "Orphaned paths are flushed again during a reconciliation run. It deletes neither the new entry nor the new file.",
  cluster = reconcile.cluster,
  closing = "short",

  run = function(c)
    local writer, other = c:node("writer-2"), c:node("writer-1")
    local lost, deleted = reconcile.ripe_orphans(c, writer)
    c.net:link(writer, "reader-1", { latency = "700ms" })
    c:go(function()
      c:sleep("500ms")
      other:flush{ path = deleted, bytes = "2KiB" }
      c:sleep("500ms")
      writer:disk{ full = true }
      other:flush{ path = lost, bytes = "2KiB" }
    end)
    local run = c:reconcile(writer, { act = true })
    c:check(run.orphan_manifest == 1 and run.orphan_storage == 1, "the listing came too late, so the run proves nothing")
    c:check(run.deleted == 0, "something was deleted because of an outdated listing")
    c:check(writer:has(deleted), "the new file is not there")
    writer:disk{}
    c:settle("10m")
  end,
}

-- A slow disk is removing an orphan when the other writer flushes a new file under that name. The removal might hit the
-- new file, so it has to be cancelled.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-removal-overtaken",
  about = "A path is flushed again while reconciliation removes its orphaned copy. The removal is cancelled.",
  cluster = reconcile.cluster,
  closing = "short",

  run = function(c)
    local writer, other = c:node("writer-2"), c:node("writer-1")
    local deleted = writer:flush{ files = 2 }[1]
    c:delete(deleted)
    c:sleep("5s")
    writer:put(deleted, "1KiB")
    c:reconcile(writer)
    c:sleep("3m")
    -- Four listings take 8 s, and the removal 2 s more.
    writer:disk{ slow = "2s" }
    c:at(c:now() + 9, function() other:flush{ path = deleted, bytes = "2KiB" } end)
    local run = c:reconcile(writer, { act = true })
    c:check(run.orphan_storage == 1, "the listing came too late, so the run proves nothing")
    c:check(run.deleted_storage == 0 and run.errors == 0, "the removal was not cancelled")
    writer:disk{}
    c:sleep("5s")
    c:check(writer:has(deleted), "the new file is not there")
  end,
}

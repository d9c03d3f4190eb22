-- A writer's orphans are past their grace period. Its disk can be listed, but fails to stat or remove a file. An error
-- proves neither that a file is gone nor that it was removed. Both orphans are deleted once the disk recovers.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-disk-errors",
  about = "Reconciliation keeps an entry if a disk error prevents checking its file, and counts a failed removal as an error.",
  cluster = reconcile.cluster,
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local writer = c:node("writer-2")
    reconcile.ripe_orphans(c, writer)
    writer:disk{ stat_error = 1, write_error = 1 }
    local ill = c:reconcile(writer, { act = true })
    c:check(ill.deleted_manifest == 0, "an entry was deleted although its file could not be checked")
    c:check(ill.deleted_storage == 0, "a removal that failed counts as done")
    c:check(ill.errors == 2, "the report has " .. ill.errors .. " errors instead of 2")
    writer:disk{ list_error = 1 }
    c:reconcile(writer, { act = true })
    writer:disk{}
    local well = c:reconcile(writer, { act = true })
    c:check(well.deleted == 2 and well.errors == 0, "the errors have outlasted their cause")
  end,
}

-- A run may delete only one item, and a writer has an orphan of each kind. The limit covers entries and files together:
-- the first run deletes the entry and ends, and the next one deletes the file.
local reconcile = require("_reconcile")

reconcile.cluster.config["reconciliation.max_deletes_per_run"] = 1

return {
  name = "storage-reconcile-capped",
  about = "A reconciliation run stops at its deletion limit, which counts entries and files together. The next run continues.",
  cluster = reconcile.cluster,
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local writer = c:node("writer-2")
    reconcile.ripe_orphans(c, writer)
    local first = c:reconcile(writer, { act = true })
    c:check(first.deleted_manifest == 1 and first.deleted_storage == 0, "the first run did not stop at its limit")
    c:check(c:reconcile(writer, { act = true }).deleted_storage == 1, "the next run did not delete the remaining orphan")
  end,
}

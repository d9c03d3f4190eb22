-- Manifest and disk are read in pages of 1,000 names. There are orphans at both ends and on both sides of a page
-- boundary, more than fit into one command or are checked concurrently. Copies of deleted files are also in databases
-- that have no manifest entries left, and that sort before and after the one that has.
local reconcile = require("_reconcile")

local cluster = reconcile.cluster
cluster.writers, cluster.files = 1, { count = 1100, bytes = 100 }
cluster.config["reconciliation.batch_size"] = 3
cluster.config["reconciliation.recheck_concurrency"] = 2

local LOST, DELETED = { 1, 2, 999, 1001, 1002, 1003, 1099 }, { 3, 1050, 1100 }

return {
  name = "storage-reconcile-many-files",
  about = "Reconciliation finds exactly the orphans in a manifest of several pages, and in several databases.",
  cluster = cluster,
  closing = "short",
  expect = { lost = #LOST },

  run = function(c)
    local writer, files, copies = c:node("writer-1"), c:manifest(), {}
    for _, row in ipairs(DELETED) do copies[#copies + 1] = files[row].path end
    for _, database in ipairs{ "a", "d", "db-old", "db0", "z" } do
      copies[#copies + 1] = writer:flush{ database = database }[1]
    end
    for _, path in ipairs(copies) do c:delete(path) end
    c:sleep("5s")
    for _, path in ipairs(copies) do writer:put(path, 100) end
    for _, row in ipairs(LOST) do reconcile.lose(c, files[row].path) end

    local first = c:reconcile(writer, { act = true })
    c:check(first.orphan_manifest == #LOST, first.orphan_manifest .. " entries are counted as orphans")
    c:sleep("3m")
    local second = c:reconcile(writer, { act = true })
    c:check(second.deleted_manifest == #LOST, second.deleted_manifest .. " entries were deleted")
    c:check(second.deleted_storage == #copies, second.deleted_storage .. " files were removed")
    c:check(#writer:files() == #c:manifest() and writer:holds_all(), "disk and manifest still differ")
  end,
}

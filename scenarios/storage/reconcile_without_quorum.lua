-- A writer has orphans of both kinds, and all nodes answer its requests. But the others cannot write their logs, so the
-- entry's deletion is not committed. A node that cannot change the manifest cannot be sure that its own copy is current
-- either, so the run ends there and removes no file.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-without-quorum",
  about = "Reconciliation cannot commit the deletion of an entry. The run ends without removing any file.",
  cluster = reconcile.cluster,
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local writer, others = c:node("writer-2"), { c:node("writer-1"), c:node("reader-1") }
    local _, deleted = reconcile.ripe_orphans(c, writer)
    for _, node in ipairs(others) do node:disk{ write_error = 1 } end
    local failed = c:reconcile(writer, { act = true })
    c:check(failed.reason == "propose_failed", "the run ended as " .. failed.reason)
    c:check(writer:sha256(deleted), "a file was removed although the manifest could not be changed")

    for _, node in ipairs(others) do node:disk{} end
    c:sleep("1m")
    c:check(c:reconcile(writer, { act = true }).deleted_storage == 1, "the file was not removed although there is a quorum")
  end,
}

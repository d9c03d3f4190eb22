-- The disks of a writer and a reader are full, so they lack the other writer's files for longer than the grace period.
-- They run reconciliation anyway. A file that a node has not pulled is not lost: only its origin may decide that.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-while-behind",
  about = "Nodes with full disks lack another writer's files for longer than the grace period. Their reconciliation does not treat those entries as orphans.",
  cluster = reconcile.cluster,
  closing = "short",

  run = function(c)
    local behind = { c:node("writer-2"), c:node("reader-1") }
    for _, node in ipairs(behind) do node:disk{ free = "100KiB" } end
    local paths = c:node("writer-1"):flush{ files = 3, bytes = "200KiB" }
    for _, pause in ipairs{ "30s", "3m" } do
      c:sleep(pause)
      for _, node in ipairs(behind) do
        c:check(not node:has(paths[1]), node.id .. " is not behind, so the run proves nothing")
        local run = c:reconcile(node, { act = true })
        c:check(run.reason == "complete" and run.orphan_manifest == 0, node.id .. " counts other nodes' entries as orphans")
      end
    end
    for _, node in ipairs(behind) do node:disk{} end
    c:settle("10m")
    c:check(#c:manifest() == #paths, "the manifest lost an entry")
  end,
}

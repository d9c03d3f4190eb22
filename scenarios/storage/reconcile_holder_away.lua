-- The only copy of a file is on a node that is down for longer than the grace period. The origin and all peers that
-- answer lack the file. The silent node may still have it, so the entry stays, and all pull the file when it is back.
local reconcile = require("_reconcile")

return {
  name = "storage-reconcile-holder-away",
  about = "Reconciliation keeps an entry whose only copy is on a node that is down.",
  cluster = reconcile.cluster,
  closing = "short",

  run = function(c)
    local writer, holder = c:node("writer-2"), c:node("reader-1")
    local path = writer:flush{ files = 2 }[1]
    c:settle("1m")
    holder:kill()
    for _, node in ipairs(c:writers()) do node:remove(path) end
    c:reconcile(writer, { act = true })
    c:sleep("3m")
    c:check(c:reconcile(writer, { act = true }).held == 1, "the entry was not left alone")
    holder:start()
    c:settle("10m")
    c:check(writer:has(path), "the file has not come back")
  end,
}

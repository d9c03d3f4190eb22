-- Helpers for the scenarios about reconciliation.
local reconcile = {}

-- In this cluster, reconciliation may delete what it has known to be an orphan for two minutes.
reconcile.cluster = {
  writers = 2,
  readers = 1,
  config = {
    ["reconciliation.enabled"] = true,
    ["reconciliation.manifest_only_dry_run"] = false,
    ["reconciliation.grace_window_seconds"] = 120,
    ["reconciliation.clock_skew_allowance_seconds"] = 10,
  },
}

-- Takes the file off every disk.
function reconcile.lose(c, path)
  for _, node in ipairs(c:nodes{}) do node:remove(path) end
end

-- Gives the node one orphan of each kind, and runs reconciliation once so that it sees them. Returns the path of an
-- entry whose file is on no disk, and the path of a deleted file that was copied back.
function reconcile.orphans(c, node)
  local lost, deleted = table.unpack(node:flush{ files = 3 })
  c:settle("1m")
  c:delete(deleted)
  c:sleep("5s")
  node:put(deleted, "1KiB")
  reconcile.lose(c, lost)
  c:check(c:reconcile(node, { act = true }).young == 2, "there are not two young orphans")
  return lost, deleted
end

-- Like `orphans`, but also waits out the grace period, so that the node's next run may delete both.
function reconcile.ripe_orphans(c, node)
  local lost, deleted = reconcile.orphans(c, node)
  c:sleep("3m")
  return lost, deleted
end

return reconcile

-- What stories about reconciliation share.
local reconcile = {}

-- It may delete what it has known as an orphan for two minutes.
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

-- Gives the node one orphan of each kind, and lets it see them. Returns the path of an entry whose file no disk has, and
-- that of a deleted file which somebody has copied back.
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

-- Likewise, and their grace passes: the node's next run may delete both.
function reconcile.ripe_orphans(c, node)
  local lost, deleted = reconcile.orphans(c, node)
  c:sleep("3m")
  return lost, deleted
end

return reconcile

-- A reconciliation deletes the entry of a lost file. While that command is on its way to the leader, another writer
-- registers a new file under the same name. The deletion must not remove that one.
return {
  name = "reconcile-meets-new-version",
  about = "Reconciliation deletes only the version that it found to be an orphan.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", config = {
    ["reconciliation.enabled"] = true, ["reconciliation.manifest_only_dry_run"] = false,
    ["reconciliation.grace_window_seconds"] = 2, ["reconciliation.clock_skew_allowance_seconds"] = 1,
  } },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local path = writer:flush{ files = 3 }[1]
    c:settle()
    for _, node in ipairs(c:nodes()) do node:remove(path) end
    c:reconcile(writer, { act = true })
    c:sleep("10s")
    c.net:late(writer, leader, "100ms")
    c:go(function() c:reconcile(writer, { act = true }) end)
    c:check(c:wait_event("reconcile-delete", { timeout = "10s" }), "the entry was not found to be an orphan")
    leader:flush{ path = path, bytes = 100 }
    c:sleep("5s")
    c:check(#c:manifest() == 3, "the new file was deleted")
  end,
}

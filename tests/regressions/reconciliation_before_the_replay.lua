-- A writer without catch-up starts from a snapshot in which a path is deleted. Its disk has the only copy of a later
-- file of that name, and it reconciles before it has a leader.
return {
  name = "reconciliation-before-the-replay",
  about = "Reconciliation removes no file before the node has replayed its log.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", config = {
    replication_catchup_enabled = false,
    ["reconciliation.enabled"] = true,
    ["reconciliation.manifest_only_dry_run"] = false,
    ["reconciliation.grace_window_seconds"] = 2,
    ["reconciliation.clock_skew_allowance_seconds"] = 1,
  } },
  closing = "short",
  expect = { lost = 0 },
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ files = 2, bytes = 100 }[1]
    c:settle()
    c:delete(path)
    c:sleep("1s")
    c:snapshot(writer)
    writer:hostile{ kind = "not-found-lie" }
    writer:flush{ path = path, bytes = 200 }
    c:sleep("1s")
    writer:kill()
    writer:hostile(nil)
    c.net:isolate(writer)
    writer:start()
    for _ = 1, 2 do
      c:sleep("4s")
      c:reconcile(writer, { act = true })
    end
    c.net:heal()
    c:sleep("15s")
  end,
}

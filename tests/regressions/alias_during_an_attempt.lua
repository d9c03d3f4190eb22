-- A displaced node restarts from a snapshot in which its twin has left. It begins to pull, with the record of its former
-- alias among the candidates. It then learns that the twin is back, and takes that alias again.
return {
  name = "alias-during-an-attempt",
  about = "retry-budget accepts a candidate that was not yet the node's own name when the attempt began.",
  cluster = { writers = 2, readers = 2, leader = "reader-1",
    config = { replication_catchup_barrier_timeout_ms = 1 } },
  closing = "short",
  run = function(c)
    local old, origin = c:node("writer-1"), c:node("writer-2")
    local twin = c:add{ id = "writer-1" }
    c:wait(function() return twin:ready() and old.goes_by ~= "writer-1" end, "1m", "the twin joins")
    twin:stop()
    origin:hostile{ kind = "not-found-lie" }
    origin:flush{ files = 4, bytes = 100 }
    c:sleep("11s") -- The leader records the leave at a health check.
    c:truncate_log()
    c:sleep("2s")
    old:kill{ host = false }
    twin:start()
    c:sleep("2s")
    c.net:link(old, origin, { latency = "500ms" })
    c:node("reader-2"):disk{ slow = "500ms" }
    c.net:link(old, "reader-1", { latency = "50ms" })
    old:start()
    c:sleep("10s")
    c:check(old.goes_by ~= "writer-1", "the old process has taken the name")
    origin:hostile(nil)
  end,
}

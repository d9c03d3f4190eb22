-- After a restart, a leader does not know what is committed until it has committed an entry of its own term. Until then
-- neither it nor its follower may take its manifest for current.
return {
  name = "new-leader-cannot-commit",
  about = "Nodes are stale while their new leader has committed nothing.",
  cluster = { readers = 1, config = { max_staleness = 2, replication_catchup_enabled = false } },
  closing = "short",
  run = function(c)
    c:flush{ files = 3 }
    c:settle()
    for _, node in ipairs(c:nodes()) do node:kill{ host = false } end
    for _, node in ipairs(c:nodes()) do node:start() end
    local leader = c:wait_event("leader-elected")
    c:check(leader, "no leader is elected")
    local follower = c:node(leader.id == "writer-1" and "reader-1" or "writer-1")
    follower:disk{ write_error = 1 }
    c:sleep("20s")
  end,
}

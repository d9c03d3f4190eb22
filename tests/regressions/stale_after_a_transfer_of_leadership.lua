-- Leadership moves while an entry is uncommitted, and without a leaderless moment for the reader. The other voters then
-- cannot store that entry, so no node can tell whether its manifest is current.
return {
  name = "stale-after-a-transfer-of-leadership",
  about = "A healthy node may be stale while a new leader has committed nothing.",
  cluster = {
    writers = 5, readers = 1, leader = "writer-1",
    config = { max_staleness = 1, raft_election_timeout = 3000, raft_heartbeat_timeout = 3000 },
  },
  closing = "short",
  run = function(c)
    local others = { "writer-3", "writer-4", "writer-5" }
    c:sleep("15s")
    c.net:partition("writer-1", others, { for_ = "5s" })
    c:go(function() c:node("writer-1"):flush{ bytes = 100 } end)
    c:sleep("100ms")
    c:go(function() c:transfer_leader("writer-2") end)
    c:check(c:wait_event("leader-elected"), "the leadership does not move")
    for _, name in ipairs(others) do c:node(name):disk{ stuck = "3s" } end
    c:sleep("2s")
    c:check(not c:node("reader-1"):ready(), "the reader takes its manifest for current")
    c:sleep("10s")
  end,
}

-- One of three voters is down, and a new node is about to take its vote. Another voter then loses its log. If the leader
-- takes the old vote away first, that log is one of two.
return {
  name = "vote-moves-while-a-log-is-lost",
  about = "Three voters survive the loss of one log while a vote moves to a new node.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    c:node("reader-1"):kill()
    c:sleep("10s")
    local added = c:add()
    c:check(c:wait_event("leader-changed", { node = added }), "the new node finds no leader")
    c:sleep("1ms")
    c:node("writer-2"):replace{ grace = 0, start_delay = "1m" }
    c:sleep("5s")
    c:node("reader-1"):start()
    c:sleep("30s")
    c:check(c:leader(), "the cluster has no leader")
  end,
}

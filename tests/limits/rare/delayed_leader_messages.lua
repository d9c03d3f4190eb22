-- A reader cannot store a new term, so the leader's messages wait for its disk. It is then cut off,
-- and misses a file. When the disk recovers, the reader takes the old messages for current ones.
return {
  name = "limit-delayed-leader-messages",
  about = "A stale node is briefly ready again after reading old messages of the leader.",
  cluster = { writers = 2, readers = 1, leader = "writer-1",
    config = { max_staleness = 2, raft_election_timeout = 2000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ stuck = "30s" }
    c:transfer_leader("writer-2")
    c:sleep("5s")
    c.net:partition(reader, c:writers())
    c:flush{ bytes = 100 }
    c:sleep("35s")
  end,
}

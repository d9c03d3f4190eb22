-- The leader's heartbeats follow its own timeouts, and are too rare for the reader.
return {
  name = "limit-short-election-timeout",
  about = "A voter with a much shorter election timeout than the leader's keeps losing its leader.",
  cluster = { writers = 2, readers = 1, leader = "writer-1",
    config = { raft_election_timeout = 3000, raft_heartbeat_timeout = 3000 },
    configs = { ["reader-1"] = { raft_election_timeout = 100 } } },
  closing = "short",
  run = function(c) c:sleep("10s") end,
}

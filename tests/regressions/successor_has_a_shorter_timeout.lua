-- Peers count a process as running for one of their election timeouts after its last message. A pod that takes over
-- its volume at a new address must outlast that, although its own timeout is much shorter.
return {
  name = "successor-has-a-shorter-timeout",
  about = "A rollout that lowers raft_election_timeout does not make a new pod refuse its own volume.",
  cluster = { writers = 2, readers = 1,
    config = { raft_election_timeout = 3000, raft_heartbeat_timeout = 1000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:restart{ down = 0, config = { raft_election_timeout = 300 } }
    c:sleep("3s")
    local successor = reader:replace{ identity = "new", volume = "keep", grace = 0, start_delay = 0 }
    c:wait(function() return successor:ready() end, "30s", "the successor is ready")
  end,
}

-- Every answer takes longer than a starting node waits for an absent peer. The node still follows the leader.
return {
  name = "delay-outlasts-the-wait",
  about = "A node does not give up a file while its leader's answers are only late.",
  cluster = { writers = 2, readers = 1, limits = { absent_peer_s = 2 },
    config = { health_check_interval = 1, replication_fetch_timeout_ms = 1000,
      replication_retry_max_attempts = 2, raft_election_timeout = 3000,
      raft_heartbeat_timeout = 3000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:stop()
    local path = c:flush{ bytes = 100 }[1]
    c:sleep("1s")
    reader:start()
    assert(c:wait_event("pull-begin", { node = reader }))
    c.net:late(reader, "all", "8s")
    c:sleep("15s")
    c:check(not reader:has(path), "the file has arrived in spite of the delay")
  end,
}

-- A starting node takes its peers for absent, because their answers take longer than it waits.
return {
  name = "limit-delay-outlasts-the-wait",
  about = "A node gives a file up as lost if its links delay each answer for longer than `absent_peer_s`.",
  cluster = { writers = 2, readers = 1, limits = { absent_peer_s = 2 },
    config = { health_check_interval = 1, replication_fetch_timeout_ms = 1000,
      replication_retry_max_attempts = 2, raft_election_timeout = 3000,
      raft_heartbeat_timeout = 3000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:stop()
    c:flush{ bytes = 100 }
    c:sleep("1s")
    reader:start()
    c:wait_event("pull-begin", { node = reader })
    c.net:late(reader, "all", "8s")
    c:sleep("15s")
  end,
}

-- The entries that a follower lacks take several election timeouts to send. A leader that sent them again after each
-- timeout would queue them faster than the link carries them, and the follower would never hear of new entries.
return {
  name = "log-on-a-slow-link",
  about = "A follower catches up over a link that needs several election timeouts for its backlog.",
  cluster = { writers = 3, readers = 0, config = { raft_election_timeout = 300 } },
  closing = "short",
  run = function(c)
    local leader, follower = c:node("writer-1"), c:node("writer-3")
    follower:kill()
    leader:flush{ files = 60, bytes = 1 }
    c:sleep("1s")
    c.net:link(leader, follower, { bandwidth = "10kB/s", oneway = true })
    follower:start()
    c:sleep("15s")
    local path = leader:flush{ bytes = 1 }[1]
    c:wait(function() return follower:has(path) end, "3s", "a new file reaches the follower")
  end,
}

-- Closing consensus completes the read of a snapshot, and the library then sends it. That must not call the node, which
-- is freed already.
return {
  name = "kill-while-reading-a-snapshot",
  about = "A leader is killed while it reads the snapshot that a follower needs.",
  cluster = { readers = 2, config = { raft_trailing_logs = 1 } },
  closing = "short",
  run = function(c)
    local leader, follower = c:node("writer-1"), c:node("reader-1")
    follower:kill{ host = false }
    c:flush{ files = 5, every = "100ms" }
    c:truncate_log()
    leader:disk{ slow = "2s" }
    follower:start()
    c:sleep("1s")
    leader:kill{ host = false }
    leader:start()
  end,
}

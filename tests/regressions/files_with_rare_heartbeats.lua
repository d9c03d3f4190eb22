-- With long Raft timeouts, followers learn late that the preloaded files are committed. The set-up waits for that.
return {
  name = "files-with-rare-heartbeats",
  cluster = { writers = 3, readers = 2, release = "arc-26.09", files = { count = 2 },
    config = { raft_election_timeout = 30000, raft_heartbeat_timeout = 30000 } },
  closing = "short",

  run = function(c)
    for _, node in ipairs(c:nodes()) do c:check(node:holds_all(), "a node lacks a file") end
  end,
}

-- The log is so short that a new node must be sent a snapshot.
return {
  name = "ports-joins-by-snapshot",
  about = "A new reader gets the manifest from a snapshot, and then all files.",
  cluster = { writers = 1, readers = 2,
    config = { raft_snapshot_threshold = 24, raft_trailing_logs = 4, raft_snapshot_interval = 1 } },
  closing = "short",

  run = function(c)
    c:flush{ files = 30, bytes = 100, every = "100ms" }
    c:sleep("3s")
    local added = c:add{}
    c:wait(function() return added:ready() and added:holds_all() end, "30s", "the reader catches up")
  end,
}

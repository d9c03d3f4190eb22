-- The leader keeps two log entries behind a snapshot, and needs seconds to send one. The readers
-- that wait for it join again, which extends the log until they need another snapshot.
return {
  name = "limit-snapshot-outlasts-the-log",
  about = "On slow links, voters do not catch up with a leader that keeps very few log entries.",
  cluster = { writers = 1, readers = 4, leader = "writer-1", files = { count = 400, bytes = 1 },
    config = { raft_snapshot_threshold = 2, raft_snapshot_interval = 1 } },
  network = { bandwidth = "20kB/s" },
  closing = "short",
  run = function(c)
    c.net:isolate({ "reader-1", "reader-2" }, { for_ = "5s" })
    c:flush{ files = 10, bytes = 1, every = "1s" }
  end,
}

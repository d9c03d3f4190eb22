-- A reader that was cut off gets a snapshot instead of the log. Files that were deleted meanwhile are not in it, and
-- Arc triggers no deletion for them: they stay on the reader's disk, and its queries keep reading them.
return {
  name = "reference-deleted-by-snapshot",
  about = "In `arc`, a node that catches up from a snapshot keeps the files that were deleted while it was cut off.",
  params = {},
  cluster = {
    writers = 1, readers = 2,
    -- Arc keeps 10,240 log entries before a snapshot. This scenario scales that down to ten.
    config = { raft_snapshot_threshold = 10, raft_snapshot_interval = 1, raft_trailing_logs = 10 },
  },
  closing = "short",
  breaks = { arc = "no-resurrection", phase3 = "no-resurrection", phase2 = "no-resurrection" },

  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ files = 2 }[1]
    c:settle("1m")
    c.net:isolate(reader)
    c:delete(path)
    c:flush{ files = 60, every = "100ms" }
    c:sleep("30s")
    c.net:heal()
    c:sleep("1m")
    c:check(not reader:has(path), "the deleted file is still there")
  end,
}

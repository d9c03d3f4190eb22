-- A reader is down while a file is deleted. The entry is gone from the manifest when it comes back, and Arc never
-- compares the disk with the manifest, so the file stays forever.
return {
  name = "reference-delete-slept-through",
  about = "In `arc`, a node that was down during a deletion keeps the file, and queries read its rows. "
    .. "`current` remembers deletions.",
  params = {},
  cluster = {
    writers = 1, readers = 2,
    -- Arc keeps 10,240 log entries before a snapshot. This scenario scales that down to ten.
    config = { raft_snapshot_threshold = 10, raft_snapshot_interval = 1, raft_trailing_logs = 10 },
  },
  closing = "short",
  breaks = { arc = "no-resurrection" },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 3 }
    c:settle("1m")
    reader:stop{}
    c:delete(paths[2])
    c:flush{ files = 60, every = "100ms" }
    c:sleep("30s")
    reader:start{}
    c:sleep("2m")
    for _, path in ipairs(reader:files()) do
      c:check(path ~= paths[2], "the deleted file is still on the reader's disk")
    end
  end,
}

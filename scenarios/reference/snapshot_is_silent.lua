-- A running reader that was cut off for a while gets a snapshot instead of the log. Restoring it triggers no callback:
-- its new files are not announced to the puller, and the manifest is not walked again.
return {
  name = "reference-snapshot-is-silent",
  about = "In Arc, a snapshot does not announce its new files to a running node, so releases before 26.09.2 "
    .. "never fetch them. `current` fetches them at once.",
  params = { files = 60 },
  cluster = {
    writers = 1, readers = 2,
    -- Arc keeps 10,240 log entries before a snapshot. This scenario scales that down to ten.
    config = { raft_snapshot_threshold = 10, raft_snapshot_interval = 1, raft_trailing_logs = 10 },
  },
  closing = "short",
  breaks = { ["phase2..arc"] = "converges", ["arc-26.09.."] = "callback-order" },
  source = "Stays in 27.01: raft/fsm.go, Restore, announces only deletions.",

  run = function(c)
    local reader = c:node("reader-2")
    c:flush{ files = 3 }
    c:settle("1m")
    c.net:isolate(reader)
    c:flush{ files = c.params.files, every = "100ms" }
    c:sleep("30s")
    c.net:heal()
    c:sleep("1m")
  end,
}

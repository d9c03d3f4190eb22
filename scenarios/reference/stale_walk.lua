-- A reader was down while files were written, and restarts behind a slow link. Arc's barrier works only on the leader:
-- on a follower it fails at once, and the walk covers only the log entries received so far. The reader reports ready,
-- and its queries miss the files that it has not learned of.
return {
  name = "reference-stale-walk",
  about = "In `phase3` and `arc`, a lagging reader catches up with an outdated manifest and reports ready. "
    .. "`current` first asks the leader for the end of the log.",
  params = { files = 60 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "query-complete", phase3 = "query-complete" },

  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 5 }
    c:settle("1m")
    reader:stop{}
    c:flush{ files = c.params.files }
    c:settle("1m")
    c.net:link(reader, "all", { latency = "50ms" })
    reader:start{}
    c:wait(function() return reader:ready() end, "5m", "the reader is ready")
  end,
}

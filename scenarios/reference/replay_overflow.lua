-- A reader comes back without its disk, and receives the log over a slow link. Only the catch-up walk has backpressure,
-- and it ended on an almost empty manifest. The log replay then overflows the pull queue with files that are not
-- counted as catch-up, and the reader is ready with most files missing.
return {
  name = "reference-replay-overflow",
  about = "In `phase3` and `arc`, replaying the log overflows an empty reader's pull queue, and the dropped "
    .. "files are never fetched.",
  params = { files = 60 },
  cluster = { writers = 1, readers = 2,
              config = { replication_queue_size = 4, replication_pull_workers = 1 } },
  closing = "short",
  breaks = { arc = "converges", phase3 = "converges" },

  run = function(c)
    c:flush{ files = c.params.files, every = "500ms" }
    c:settle("2m")
    c.net:link("reader-1", "all", { latency = "80ms" })
    local reader = c:node("reader-1"):replace{ identity = "stable", volume = "lost", grace = "30s" }
    c:wait(function() return reader:ready() end, "5m", "the reader is ready")
    c:sleep("1m")
  end,
}

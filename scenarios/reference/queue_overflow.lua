-- A burst of registrations exceeds the pull queue. Files that do not fit are dropped, and are
-- only found again after a restart, because the catch-up walk ended long before. The reader
-- keeps reporting that it is ready.
return {
  name = "reference-queue-overflow",
  about = "In Arc before 26.09.2, files that overflow the pull queue are not fetched until a restart. "
    .. "`current` finds them with a rescan.",
  params = { files = 60 },
  cluster = function(params)
    return { writers = 1, readers = 1,
             config = { replication_queue_size = 4, replication_pull_workers = 1 } }
  end,
  closing = "short",
  breaks = { arc = "converges", phase3 = "converges", phase2 = "converges" },

  run = function(c)
    c:flush{ files = c.params.files }
    c:sleep("1m")
    c:sometimes("announcements-dropped", c:node("reader-1"):stats().dropped > 0)
  end,
}

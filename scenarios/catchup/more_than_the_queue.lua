-- A burst of files exceeds the queue. Those that do not fit are dropped, and found again by a rescan of the manifest.
-- The rescan must not wait for its regular turn a minute later while the workers are idle.
return {
  name = "catchup-more-than-the-queue",
  about = "A burst of files overflows the pull queue. The reader fetches the dropped files as soon as the "
    .. "queue has room.",
  phase = 3,
  params = { queue = 100, files = 300, seconds = 10 },
  cluster = function(p)
    return { writers = 1, readers = 1, config = { replication_queue_size = p.queue } }
  end,
  closing = "short",
  limit = "1h",

  run = function(c)
    -- Real writers flush no faster than readers pull, so the answers are delayed until the burst is complete.
    c.net:late("writer-1", "reader-1", "1s")
    c:flush{ files = c.params.files, bytes = "1KiB" }
    c.net:heal()
    local flushed = c:now()
    c:settle("10m")
    c:check(c:node("reader-1"):stats().dropped > 0, "the queue took the whole burst, so the run proves nothing")
    c:check(c:now() - flushed < c.params.seconds, "the burst took " .. c:now() - flushed .. " s")
  end,
}

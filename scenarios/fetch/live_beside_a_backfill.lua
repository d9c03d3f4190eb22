-- An import of large files occupies all workers of the reader for a minute, and overflows its queue. Small files have a
-- queue of their own, displace a large file if there is no room, and get a spare worker.
return {
  name = "fetch-live-beside-a-backfill",
  about = "Small files of live ingest arrive within seconds during a bulk import.",
  params = { workers = 4, queue = 128, files = 160, bulk = "4MiB", live = "32KiB", within = 1 },
  cluster = function(p)
    return { writers = 1, readers = 1,
      config = { replication_pull_workers = p.workers, replication_queue_size = p.queue } }
  end,
  network = { bandwidth = "10MiB/s" },
  closing = "short",
  limit = "2h",

  run = function(c)
    local p, reader = c.params, c:node("reader-1")
    c:flush{ database = "history", files = p.files, bytes = p.bulk, rate = "1000/s" }
    local slowest_s, count = 0, 0
    repeat
      local path = c:flush{ database = "live", bytes = p.live }[1]
      local flushed_s = c:now()
      c:wait(function() return reader:has(path) end, "1h", "a live file arrives")
      slowest_s, count = math.max(slowest_s, c:now() - flushed_s), count + 1
      c:sleep("500ms")
    until reader:holds_all()
    c:metric("slowest live file, s", slowest_s)
    c:check(slowest_s < p.within, ("a live file took %.1f s"):format(slowest_s))
    c:check(count > 10, "the import ended too early to prove anything")
  end,
}

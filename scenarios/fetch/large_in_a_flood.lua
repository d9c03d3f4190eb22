-- Small files are written faster than the distant reader can fetch them, so its queue is never empty. A strict
-- preference for small files would postpone the large one until the flood ends.
return {
  name = "fetch-large-in-a-flood",
  about = "A large file gets a worker at once, although small files keep all workers busy.",
  params = { workers = 2 },
  cluster = function(p)
    return { writers = 1, readers = 1, config = { replication_pull_workers = p.workers } }
  end,
  network = { latency = "20ms" },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    c:go(function() c:flush{ files = 400, bytes = "1KiB", rate = "100/s" } end)
    c:sleep("2s")
    local large, flushed_s = c:flush{ bytes = "2MiB" }[1], c:now()
    c:wait(function() return reader:has(large) end, "1m", "the large file arrives")
    c:check(c:now() - flushed_s < 2, ("the large file took %.1f s"):format(c:now() - flushed_s))
    c:check(reader:stats().queue_depth > 50, "the flood ended too early to prove anything")
    c:settle("5m")
  end,
}

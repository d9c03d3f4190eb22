-- A reader loses a merged file, and a partition interrupts its downloads of the sources. It then gets the merged file.
return {
  name = "partial-stand-in-after-its-merged-file",
  about = "The partial downloads of sources are discarded when their merged file arrives.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  run = function(c)
    local writer, holder, reader = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    c:flush{ files = 2, bytes = "100kB" }
    c:settle()
    holder:disk{ sync_error = 1 } -- This reader keeps the sources.
    local output = assert(c:compact{ inputs = 2 })
    c:sleep("3s")
    writer:hostile{ kind = "not-found-lie" }
    holder:disk{}
    c.net:link(holder, reader, { bandwidth = "20kB/s" })
    reader:remove(output)
    c:go(function() reader:scrub() end)
    c:sleep("2s")
    c.net:isolate(reader)
    c:sleep("90s")
    writer:hostile(nil)
    c.net:heal()
    c:wait(function() return reader:has(output) end, "10m", "the merged file arrives")
  end,
}

-- A writer has pulled most of a large file when the only holder goes down. The partial download waits on the nearly
-- full disk for the next pull, however long that takes. Data that can be fetched again must not block data that exists
-- nowhere else: the partial download is removed, and the flush is stored.
return {
  name = "storage-beginnings-make-room",
  about = "A partial download fills a writer's disk. The writer removes it to make room for its own flush.",
  phase = 3,
  cluster = { writers = 2, readers = 1, consensus = { kind = "ideal", delay = "5ms..50ms" } },
  storage = { capacity = "20MB" },
  closing = "short",
  limit = "1h",

  run = function(c)
    local holder, writer = c:node("writer-1"), c:node("writer-2")
    for _, node in ipairs{ writer, c:node("reader-1") } do
      c.net:link(holder, node, { bandwidth = "300kbit/s" }) -- more than five minutes for the file
    end
    holder:flush{ files = 1, bytes = "12MB" }
    c:sleep("4m")
    holder:kill()
    c:sleep("5m")
    c:check(writer:stats().body_bytes > 7000000, "too little was downloaded, so the run proves nothing")
    local stored = writer:flush{ files = 1, bytes = "14MB" }
    c:check(#stored == 1, "a partial download kept a writer from flushing")
    c:delete(stored[1]) -- the disks have no room for both
    holder:start()
    c:settle("20m")
  end,
}

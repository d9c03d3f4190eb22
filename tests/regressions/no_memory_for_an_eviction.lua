-- A full reader must remove its outdated copy of a file to store the new version. Some of its allocations fail just as
-- it has verified the writer's copy.
return {
  name = "no-memory-for-an-eviction",
  about = "A node that has no memory to become unready keeps the copy that is in the way.",
  cluster = { writers = 1, readers = 1, config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    for count = 1, 12 do
      local path = c:flush{ bytes = 2000 }[1]
      c:settle()
      reader:disk{ free = 10 }
      c:go(function() c:flush{ path = path, bytes = 1000 } end)
      c:check(c:wait_event("pull-end", { node = reader }), "the pull does not end")
      c:check(c:wait_event("serve-end", { node = writer }), "the reader does not verify the writer's copy")
      reader:memory{ fail = 0.2, for_ = "10ms" }
      c:sleep("20ms")
      c:check(#reader:files() == count or not reader:ready(), "the reader is ready without its copy")
      reader:disk{}
      c:wait(function() return reader:has(path) end, "5m", "the new version arrives")
    end
  end,
}

-- A full reader decides to remove its outdated copy of a file. Another program removes it while the reader verifies the
-- writer's copy.
return {
  name = "copy-vanishes-before-its-eviction",
  about = "A node may become unready to make room, although the copy in the way has just vanished.",
  cluster = { writers = 1, readers = 1, config = { replication_retry_max_attempts = 1 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = c:flush{ bytes = 2000 }[1]
    c:settle()
    reader:disk{ free = 10 }
    writer:disk{ slow = "50ms" }
    c:go(function() c:flush{ path = path, bytes = 1000 } end)
    c:check(c:wait_event("pull-end", { node = reader }), "the pull does not end")
    c:sleep("10ms")
    reader:remove(path)
    c:wait(function() return not reader:ready() end, "1m", "the reader makes room")
  end,
}

-- A starting writer is hashing a large file when a flush replaces it. The writer has no memory to
-- record the new version, and must still notice that the hash is of the former one.
return {
  name = "unrecorded-flush",
  about = "A node without memory does not report a file as present that its flush has replaced.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ bytes = "8MiB" }[1]
    c:settle()
    writer:kill()
    writer:disk{ slow = "100ms" }
    writer:start()
    assert(c:wait_event("pull-begin", { node = writer }))
    c:sleep("1s")
    c:go(function() writer:flush{ path = path, bytes = 100 } end)
    c:sleep("350ms") -- The flush is about to publish its file.
    writer:memory{ fail = 1, for_ = "3s" }
    c:sleep("10s")
  end,
}

-- A writer is cut off, and rewrites an empty file, which leaves its bytes unchanged. The file is
-- merged after many deletions. The restarted writer sees that its bytes were merged, and drops it.
return {
  name = "regression-forgotten-equal-rewrite",
  about = "A rewrite that has changed nothing need not be registered after its file was merged.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", limits = { deletion_memory = 8 },
    config = { shutdown_timeout = 1 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 0 }[1]
    c:settle()
    c.net:isolate(writer)
    c:go(function() c:check(not writer:rewrite(path), "the rewrite is not acknowledged") end)
    assert(c:wait_event("flush-queued", { node = writer }))
    for _, other in ipairs(c:flush{ files = 9, bytes = 100 }) do c:delete(other) end
    assert(c:compact{ inputs = 1 })
    writer:stop()
    c.net:heal()
    writer:start()
    c:wait(function() return not writer:sha256(path) end, "5m", "the writer drops its rewrite")
  end,
}

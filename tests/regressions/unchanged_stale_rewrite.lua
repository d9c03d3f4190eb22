-- A writer misses a rewrite of an empty file, and is asked to rewrite its old copy twice. The first
-- rewrite leaves the file empty, so it has the bytes of the original flush.
return {
  name = "regression-unchanged-stale-rewrite",
  about = "A refused rewrite that has changed nothing is not taken for a new flush.",
  cluster = { writers = 2, readers = 1, leader = "writer-2" },
  closing = "short",
  run = function(c)
    local behind, leader = c:node("writer-1"), c:node("writer-2")
    local path = leader:flush{ bytes = 0 }[1]
    c:settle()
    c.net:isolate("writer-1", { for_ = "2s" })
    assert(leader:rewrite(path, { bytes = 1 }))
    c:sleep("100ms")
    c:go(function()
      c:check(not behind:rewrite(path, { bytes = 0 }), "the stale rewrite is refused")
    end)
    assert(c:wait_event("flush-queued", { node = behind }))
    behind:rewrite(path, { bytes = 2 }) -- It is refused too, unless the writer has caught up.
    c:sleep("10s")
  end,
}

-- A writer misses a rewrite of an empty file, and rewrites its old copy twice. The first rewrite
-- leaves the file empty. The run passes if the file has rows, since each rewrite then changes it.
return {
  name = "limit-unchanged-stale-rewrite",
  about = "The checker reports a rewrite as lost although the node rightly refused it.",
  cluster = { writers = 2, readers = 1, leader = "writer-2" },
  closing = "short",
  run = function(c)
    local behind, leader = c:node("writer-1"), c:node("writer-2")
    local path = leader:flush{ bytes = 0 }[1]
    c:settle()
    c.net:isolate("writer-1", { for_ = "2s" })
    assert(leader:rewrite(path, { bytes = 1 }))
    c:sleep("100ms")
    for _, bytes in ipairs{ 0, 2 } do assert(behind:rewrite(path, { bytes = bytes })) end
    c:sleep("10s")
  end,
}

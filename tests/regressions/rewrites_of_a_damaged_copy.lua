-- A paused writer misses the deletion of a file, and then rewrites its damaged copy twice. The
-- deletion wins over both rewrites.
return {
  name = "regression-rewrites-of-a-damaged-copy",
  about = "The refused rewrite of a deleted file is not a lost write.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c:go(function() writer:pause("2s") end)
    c:sleep("100ms")
    for _ = 1, 2 do c:go(function() writer:rewrite(path) end) end
    c:sleep("100ms")
    assert(c:delete(path))
    assert(writer:corrupt(path))
    c:sleep("10s")
  end,
}

-- A reader misses a merge, and so many deletions that the snapshot which it then receives has no
-- record of that merge.
return {
  name = "regression-forgotten-source",
  about = "A node is unready until it has the output of a forgotten merge.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    c:flush{ bytes = 100 }
    c:settle()
    c.net:isolate("reader-2")
    assert(c:compact{ inputs = 1 })
    for _, path in ipairs(c:flush{ files = 8, bytes = 100 }) do c:delete(path) end
    c:truncate_log()
    c.net:heal()
    c.net:refuse{ "writer-1", "reader-1" } -- This delays the merged file.
    c:sleep("20s")
  end,
}

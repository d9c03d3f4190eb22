-- A reader misses a merge, and all copies of the merged file are then lost. The reader still has the sources, but
-- later deletions make the manifest forget which file they stand in for.
return {
  name = "limit-forgotten-merge",
  about = "No query reads the sources of a lost merged file once the manifest has forgotten the merge.",
  cluster = { writers = 1, readers = 2, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    c:flush{ files = 2, bytes = 100 }
    c:settle()
    c.net:isolate("reader-2")
    local merged = assert(c:compact{ inputs = 2 })
    c:sleep("5s")
    for _, id in ipairs{ "writer-1", "reader-1" } do assert(c:node(id):remove(merged)) end
    for _, path in ipairs(c:flush{ files = 8, bytes = 100 }) do c:delete(path) end
    c.net:heal()
  end,
}

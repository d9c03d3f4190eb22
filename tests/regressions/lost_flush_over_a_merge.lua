-- A reader keeps the source of a merged file that it never receives. A flush overwrites the merged
-- file, and is lost.
return {
  name = "regression-lost-flush-over-a-merge",
  about = "The sources of a merged file do not stand in for a flush to its path.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    c:flush{ bytes = 100 }
    c:settle()
    c.net:isolate("reader-2")
    local merged = assert(c:compact{ inputs = 1 })
    c:flush{ path = merged, bytes = 50 }
    c:sleep("2s")
    for _, id in ipairs{ "writer-1", "reader-1" } do assert(c:node(id):remove(merged)) end
  end,
}

-- A reader keeps the source of merged file A, which it never receives. A flush overwrites A, and is
-- merged into B, which is lost.
return {
  name = "regression-overwritten-merge",
  about = "Overwritten rows do not stand in for a later merged file.",
  cluster = { writers = 1, readers = 2, leader = "writer-1" },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    c:flush{ bytes = 100 }
    c:settle()
    c.net:isolate("reader-2")
    c:flush{ path = assert(c:compact{ inputs = 1 }), bytes = 50 }
    c:sleep("1s")
    local merged = assert(c:compact{ inputs = 1 })
    c:sleep("2s")
    for _, id in ipairs{ "writer-1", "reader-1" } do assert(c:node(id):remove(merged)) end
  end,
}

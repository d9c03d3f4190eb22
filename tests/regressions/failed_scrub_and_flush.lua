-- A scrub cannot read a file, so the writer no longer counts it as present. A flush is about to
-- replace the file, but fails and leaves it intact.
return {
  name = "regression-failed-scrub-and-flush",
  about = "A node checks a file again after a scrub and a flush of it both fail.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    writer:disk{ slow = "200ms", stat_error = 1, sync_error = 1 }
    writer:scrub()
    c:sleep("100ms")
    assert(#writer:flush{ path = path, bytes = 50 } == 0)
  end,
}

-- A scrub cannot read a file, so the writer no longer counts it as present. It does not check
-- again, because a flush is about to replace the file. That flush fails, and leaves the intact file
-- in place.
return {
  name = "limit-failed-scrub-and-flush",
  about = "A node reports an intact file as missing after a scrub and a flush of it both fail.",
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

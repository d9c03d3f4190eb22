-- A disk ignores the sync of two flush notes, but not that of their files, and then loses power. Without its note,
-- one file looks like the copy of a deleted one, and the other has a path that recovery cannot register.
return {
  name = "flush-note-lost-by-a-lying-disk",
  about = "A flush whose note a disk has lost is reported by a warning, and does not count against the node.",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  closing = "short",
  expect = { lost = 2 },
  run = function(c)
    local writer = c:node("writer-1")
    local reused = writer:flush{ bytes = 100 }[1]
    c:settle()
    c:delete(reused)
    c:sleep("2s")
    c.net:isolate(writer)
    for _, path in ipairs{ reused, "db/other.parquet" } do
      writer:disk{ lie_about_sync = true, slow = "100ms" }
      c:go(function() writer:flush{ path = path, bytes = 200 } end)
      c:sleep("350ms")
      writer:disk{ lie_about_sync = false }
      c:sleep("2s")
    end
    writer:kill{ host = true }
    writer:disk{}
    c.net:heal()
    writer:start()
    c:sleep("10s")
    c:check(#c:manifest() == 0, "a note has survived")
  end,
}

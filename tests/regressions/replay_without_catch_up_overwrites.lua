-- A writer without catch-up starts from an old snapshot. Its disk has the only copy of a newer version of a file.
return {
  name = "replay-without-catch-up-overwrites",
  about = "A pull replaces no file before the node has replayed its log.",
  cluster = { writers = 2, readers = 2, leader = "writer-1", config = { replication_catchup_enabled = false } },
  closing = "short",
  expect = { lost = 0 },
  run = function(c)
    local writer, laggard = c:node("writer-2"), c:node("reader-1")
    local others = { "writer-1", "reader-2" }
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c:snapshot(writer)
    c.net:partition(laggard, { "writer-1", "writer-2", "reader-2" })
    writer:hostile{ kind = "not-found-lie" }
    writer:flush{ path = path, bytes = 200 }
    c:sleep("1s")
    writer:kill()
    writer:hostile(nil)
    c.net:heal()
    c.net:partition({ writer, laggard }, others, { for_ = "10s" })
    writer:start()
    c:sleep("15s")
  end,
}

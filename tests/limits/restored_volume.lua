-- Two of three voters commit a file. One of them is restored while the other is down, and forms a majority with the
-- voter that missed the file.
return {
  name = "limit-restored-volume",
  about = "Restoring one voter while the others have no leader loses a committed file.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, holder, laggard = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    writer:snapshot_volume("before")
    laggard:kill()
    writer:flush{ bytes = 100 }
    c:settle()
    holder:kill()
    writer:kill()
    assert(writer:restore_volume("before"))
    writer:start()
    laggard:start()
    c:sleep("20s")
    holder:start()
  end,
}

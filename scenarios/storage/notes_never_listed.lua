-- A restarted writer publishes no pulls until it has read its notes of unregistered files, since one may name a newer
-- version. Here every listing of its disk fails. It waits ten minutes, since a mount may come back, and then continues
-- without the notes; otherwise it would never get a new file.
return {
  name = "storage-notes-never-listed",
  about = "A restarted writer cannot read its notes of unregistered files. It delays its pulls for ten minutes, and then continues.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    writer:stop{}
    writer:disk{ list_error = 1 }
    writer:start()
    local path = c:node("writer-1"):flush{ bytes = 100 }[1]
    c:sleep("9m50s")
    c:check(not writer:has(path), "a pull was published while notes may still be read")
    c:sleep("4m20s") -- until the next rescan
    c:check(writer:has(path), "the file is still held back")
  end,
}

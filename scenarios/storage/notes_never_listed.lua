-- A writer publishes no pulls until it has read the notes of its last life: one of them may name a newer version. Its
-- disk never lists anything again. It waits for ten minutes, since a mount may come back, and then goes on without the
-- notes, or it would lack every new file for good.
return {
  name = "storage-notes-never-listed",
  about = "A writer that cannot read its notes holds pulls back for ten minutes, and no longer.",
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

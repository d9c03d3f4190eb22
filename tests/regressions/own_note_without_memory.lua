-- A writer has no memory to record that it has written a flush note. It then reads the notes of its previous process,
-- and finds that note while the file is still being stored.
return {
  name = "own-note-without-memory",
  about = "A writer keeps the note of a flush under way, although an allocation has failed.",
  cluster = { writers = 2, readers = 1 },
  storage = { write = "1MiB/s" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    writer:kill{ host = false }
    writer:disk{ list_error = 1 }
    writer:start()
    c:sleep("10s")
    c:at(c:now() + 0.00001, function() writer:memory{ fail = 1, for_ = "100ms" } end)
    c:at(c:now() + 1, function() writer:disk{} end)
    writer:flush{ path = path, bytes = "3MiB" }
    c:settle("2m")
  end,
}

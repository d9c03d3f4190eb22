-- A reader has no memory when it learns that the name of a deleted file is used again. Its queries must not take the
-- old copy for the new file.
return {
  name = "reused-name-without-memory",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local path = c:flush{ files = 1, bytes = "1KiB" }[1]
    c:settle("1m")
    c:node("reader-2"):memory{ fail = 1, for_ = "2s" }
    c:delete(path)
    c:flush{ path = path, bytes = "2KiB" }
    c:sleep("3s")
    c:settle("10m")
  end,
}

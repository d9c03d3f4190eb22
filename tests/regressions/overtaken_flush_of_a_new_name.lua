-- A large flush of a new name needs no note when it begins. A small flush of that name overtakes it and is registered, and
-- the writer is killed before the large one is. Without a note, the next process takes that file for a damaged copy.
return {
  name = "overtaken-flush-of-a-new-name",
  about = "A flush that overwrites a later flush of the same new name survives a crash.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ bytes = 100 }[1]:gsub("[^/]*$", "contested.parquet")
    local is_stored = false
    c:go(function() is_stored = writer:flush{ path = path, bytes = "200MiB" }[1] == path end)
    c:sleep("1ms")
    writer:flush{ path = path, bytes = 100 }
    local small = writer:sha256(path)
    c:wait(function() return c:node("reader-1"):sha256(path) == small end)
    c:check(not is_stored, "the small flush has not overtaken the large one")
    c.net:isolate(writer, { for_ = "20s" })
    c:wait(function() return is_stored end)
    local large = writer:sha256(path)
    c:sleep("15s")
    writer:kill()
    writer:start()
    c:sleep("2m")
    c:check(c:node("reader-1"):sha256(path) == large, "the large flush is lost")
  end,
}

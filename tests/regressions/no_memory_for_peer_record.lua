-- A node that had no memory to register a peer must not conclude that nobody has a file.
return {
  name = "regression-no-memory-for-peer-record",
  about = "A starting node waits for a file whose only holder is missing from its registry.",
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  run = function(c)
    local reader, holder = c:node("reader-1"), c:node("writer-3")
    reader:stop()
    c:sleep("1s")
    local path = holder:flush{}[1]
    c:sleep("1s")
    c:node("writer-1"):remove(path)
    c:node("writer-2"):remove(path)
    c:truncate_log()
    for _ = 1, 8 do
      reader:start()
      reader:memory{ fail = 0.05, for_ = "20ms" }
      c:sleep("3s")
      reader:kill()
      if reader:sha256(path) then reader:remove(path) end
    end
    reader:start()
  end,
}

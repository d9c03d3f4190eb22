-- A writer without a leader stores the same bytes twice over a registered file, and is killed. Both flushes have the
-- same note, which must outlive the first one.
return {
  name = "same-bytes-flushed-twice",
  about = "A repeated request keeps the note of its flush.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c.net:isolate(writer, { for_ = "20s" })
    for _ = 1, 2 do
      writer:flush{ path = path, request_id = 1, bytes = 1000 }
      c:sleep("8s")
    end
    local sha256 = writer:sha256(path)
    writer:kill()
    writer:start()
    c:sleep("40s")
    c:check(c:node("reader-1"):sha256(path) == sha256, "the flush is lost")
  end,
}

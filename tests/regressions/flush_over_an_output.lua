-- A flush takes the name of the writer's own merge output, which is stored but not yet in its manifest, and the writer is
-- killed. Without a note, the next process takes the flush for that output and removes it.
return {
  name = "flush-over-an-output",
  about = "A flush under the name of a merge's output survives a crash.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ files = 2, bytes = 100 }
    c:settle()
    c:go(function() c:compact{ inputs = 2, timeout = "1m" } end)
    local _, path = c:wait_event("file-stored", { node = writer })
    c:check(path, "the writer stores no output")
    c.net:isolate(writer, { for_ = "1s" })
    c:sleep("200ms")
    writer:flush{ path = path, bytes = 1000 }
    local sha256 = writer:sha256(path)
    writer:kill()
    writer:start()
    c:sleep("2m")
    c:check(c:node("reader-1"):sha256(path) == sha256, "the flush is lost")
  end,
}

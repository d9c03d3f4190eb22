-- A flush replaces the merged file before the full reader has it. The reader's sources then wait for that flush.
return {
  name = "room-for-an-overwritten-merge",
  about = "A node may become unready to make room for a file that has overwritten a merged file.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    reader:disk{ free = 500 }
    c.net:isolate(reader, { for_ = "5s" })
    local output = assert(c:compact{ inputs = 2 })
    c:flush{ path = output, bytes = 1500 }
    c:wait(function() return reader:has(output) end, "5m", "the file arrives")
  end,
}

-- A file is rewritten while the reader publishes it, and the reader has no memory to queue the new version. The
-- publication cannot be interrupted, and is still running when the reader rescans its manifest.
return {
  name = "no-memory-for-a-newer-version",
  about = "A node pulls a dropped newer version when the publication of the older one has ended.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", config = { max_staleness = "4s" } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    for _ = 1, 8 do
      reader:disk{ uninterruptible = "3s" }
      local path = c:flush{ bytes = 100 }[1]
      c:check(c:wait_event("download-verified", { node = reader }), "the reader does not download the file")
      reader:memory{ fail = 0.3, for_ = "100ms" }
      c:flush{ path = path, bytes = 200 }
      c:sleep("100ms")
      reader:disk{}
      c:wait(function() return reader:has(path) end, "2m", "the new version arrives")
    end
  end,
}

-- The disk fills up during a download. It has no injected delay, but removing the staged file takes as long as any other
-- call, and the backoff begins only then.
return {
  name = "backoff-after-a-slow-clean-up",
  about = "The wait for the disk at the end of an attempt does not violate retry-budget.",
  cluster = { writers = 1, readers = 1 },
  storage = { latency = "800ms" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ free = "300KiB" }
    local path = c:flush{ bytes = "600KiB" }[1]
    c:sleep("20s")
    reader:disk{}
    c:wait(function() return reader:has(path) end, "5m", "the file arrives")
  end,
}

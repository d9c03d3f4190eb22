-- A merge's output is lost, and a starting reader hashes the merge's source files on a slow disk. Meanwhile a small
-- file replaces the output, so the reader removes the sources. The running hash checks must not report them as present.
return {
  name = "stand-in-removed-under-a-check",
  about = "A stand-in that is removed while it is being hashed does not count as present.",
  cluster = { writers = 1, compactors = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local source = writer:flush{ files = 2, bytes = "16MiB" }[1]
    c:settle("1m")
    reader:stop()
    local merged = c:compact{ inputs = 2 }
    c:sleep("5s")
    writer:remove(merged)
    c:node("compactor-1"):remove(merged)
    reader:start()
    c:sleep("1s")
    reader:disk{ slow = "200ms" }
    c:sleep("6s")
    writer:flush{ path = merged, bytes = "1KiB" }
    c:wait(function() return not reader:has(source) end, "1m", "the source is removed")
    c:sleep("1m")
  end,
}

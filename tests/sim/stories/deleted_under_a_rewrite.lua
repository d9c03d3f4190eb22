-- A file is deleted while its writer rewrites it, and the rewrite fails. The removal from disk was deferred for the
-- rewrite, and is never requested again, so it must stay queued until the rewrite ends.
return {
  name = "deleted-under-a-rewrite",
  about = "A deleted copy goes though a rewrite of it was under way, when that rewrite fails.",
  cluster = { writers = 3, readers = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ files = 1, bytes = "64KiB" }[1]
    c:settle("1m")
    writer:disk{ slow = "1s", write_error = 1 }
    c:go(function() writer:flush{ path = path, bytes = "64KiB" } end)
    c:sleep("10ms")
    c:delete(path)
    c:sleep("6s")
    c:check(writer:has(path), "it went before the rewrite had failed: nothing is shown")
    writer:disk{}
    c:sleep("2s")
    c:check(not writer:has(path), "a deleted file is still there")
  end,
}

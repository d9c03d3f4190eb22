-- The fetch timeout expires while one reader publishes a file, and during the last write of another reader.
-- Neither may fetch the file again.
return {
  name = "publish-at-the-deadline",
  about = "A file whose last byte arrives shortly before the fetch timeout is published.",
  cluster = { writers = 1, readers = 2, config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local first, second = c:node("reader-1"), c:node("reader-2")
    first:disk{ slow = "400ms" } -- Opening, writing and publishing take 1.2 s together.
    second:disk{ uninterruptible = "600ms" } -- The write ends after the deadline.
    local path = c:flush{ bytes = 100 }[1]
    c:wait(function() return first:has(path) and second:has(path) end, "10s", "the file is published")
    c:check(second:stats().body_bytes == 100, "the file was received more than once")
  end,
}

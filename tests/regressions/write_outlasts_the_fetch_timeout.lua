-- One reader's disk takes 1.5 s for every call, so that each write and the publication outlast the fetch timeout.
return {
  name = "write-outlasts-the-fetch-timeout",
  about = "A file arrives although each call of the disk takes longer than a fetch may.",
  cluster = { writers = 1, readers = 1, config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ slow = "1500ms" }
    local path = c:flush{ bytes = "600KiB" }[1]
    c:wait(function() return reader:has(path) end, "5m", "the file arrives")
    reader:disk{}
  end,
}

-- A reader starts with files that its journal does not know, as after the upgrade to Arc 27.01. Here it lacks the
-- journal because catch-up was off. The pull workers hash every file, and a new file waits in their queue, while
-- /ready already succeeds. `current` hashes at every start, but is not ready meanwhile.
return {
  name = "reference-first-start-hashes-all",
  about = "In Arc 27.01, the first start hashes every local file, and new files wait behind that.",
  params = {},
  cluster = {
    writers = 1, readers = 1, files = { count = 100, bytes = "256KiB" },
    configs = { ["reader-1"] = { replication_catchup_enabled = false } },
  },
  storage = { read = "512KiB/s" },
  closing = "short",
  breaks = { ["arc-27.01.."] = "liveness" },
  source = "New in 27.01: filereplication/catchup.go, walkManifest, queues each unknown copy.",

  run = function(c)
    local reader = c:node("reader-1")
    reader:restart{ config = { replication_catchup_enabled = true } }
    c:sleep("10s")
    if reader.release == "current" then
      c:wait(function() return reader:ready() end, "2m", "the reader is ready")
    end
    local path = c:flush{ files = 1 }[1]
    c:wait(function() return reader:has(path) end, "10s", "the reader has the new file")
  end,
}

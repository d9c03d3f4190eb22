-- Pods are updated while retention deletes old files, and Arc deadlocks. It holds a lock from its leave notice until
-- consensus has shut down; consensus waits for the callback of the last deletion, which needs that lock.
local signal_stop = require "_stop"

return {
  name = "reference-stop-during-retention",
  about = "In `arc`, a deletion during shutdown causes a deadlock, and the pod is killed at the end of its grace period.",
  params = { files = 3000 },
  cluster = function(params)
    return { writers = 1, readers = 3, files = { count = params.files, bytes = "10KiB" } }
  end,
  closing = "short",
  breaks = { arc = "stops-in-time" },

  run = function(c)
    local reader = c:node("reader-1")
    signal_stop(c, reader, 1)
    c:go(function()
      for _, file in ipairs(c:manifest()) do c:delete(file.path) end
    end)
    c:wait(function() return not reader:up() end, "1m", "the reader has stopped")
    reader:start{}
    c:sleep("1m")
  end,
}

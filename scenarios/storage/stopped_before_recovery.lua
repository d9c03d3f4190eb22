-- A writer is killed with a file that it has not registered. Its container restarts, and the pod is deleted a moment
-- later, before the new process has looked at its disk. The volume goes with the pod.
return {
  name = "storage-stopped-before-recovery",
  about = "A writer is stopped right after it restarts from a crash. It first registers and hands over the file that its previous process left.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local writer = c:node("writer-2")
    c.net:isolate(writer, { for_ = "3s" })
    local path = writer:flush{ bytes = "16KiB" }[1]
    writer:kill()
    writer:start()
    c:wait(function() return writer:up() end, "10s", "the writer runs again")
    writer:stop{ volume = "lost" }
    c:wait(function() return c:node("reader-1"):has(path) end, "1m", "the reader has the file")
  end,
}

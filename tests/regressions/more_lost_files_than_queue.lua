-- A node asks whether a file is lost only after its last attempt. Each rescan used to displace the same files between
-- two attempts, so with more lost files than places in the queue the node never became ready.
return {
  name = "more-lost-files-than-queue",
  about = "A node becomes ready although more files are lost than its queue holds.",
  cluster = { readers = 2, config = { replication_queue_size = 4 } },
  closing = "short",
  expect = { lost = 20 },
  run = function(c)
    local paths, reader = c:flush{ files = 20, bytes = 100 }, c:node("reader-1")
    c:settle()
    for _, node in ipairs(c:nodes()) do
      for _, path in ipairs(paths) do node:remove(path) end
    end
    reader:restart()
    c:wait(function() return reader:ready() end, "5m", "the reader becomes ready")
  end,
}

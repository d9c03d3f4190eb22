-- The sources of a lost merged file push the retries of other lost files out of a full queue.
return {
  name = "lost-sources-displace-a-retry",
  about = "A new reader gives up lost files without waiting for a rescan, even if its queue has dropped some of them.",
  cluster = { writers = 1, readers = 2, files = { count = 12, bytes = 100 } },
  closing = "short",
  expect = { lost = 12 },
  run = function(c)
    c:compact{ inputs = 4 }
    c:settle()
    for _, node in ipairs(c:nodes()) do
      for _, file in ipairs(c:manifest()) do node:remove(file.path) end
    end
    local reader = c:add{ role = "reader", config = { replication_queue_size = 2 } }
    c:wait(function() return reader:ready() end, "45s", "the reader is ready")
  end,
}

-- A merged file is lost, and has more sources than fit into the queue of a new reader.
return {
  name = "more-sources-than-the-queue-holds",
  about = "A new reader tries each source of a lost merged file once, and then becomes ready.",
  cluster = { writers = 1, readers = 2, files = { count = 24, bytes = 100 } },
  closing = "short",
  expect = { lost = 24 },
  run = function(c)
    c:compact{ inputs = 12 }
    c:settle()
    for _, node in ipairs(c:nodes()) do
      for _, file in ipairs(c:manifest()) do node:remove(file.path) end
    end
    local reader = c:add{ role = "reader", config = { replication_queue_size = 1 } }
    c:wait(function() return reader:ready() end, "45s", "the reader is ready")
  end,
}

-- A new file that nobody can serve pushes the retry of a lost file out of its place.
return {
  name = "new-file-displaces-a-retry",
  about = "A new reader gives up lost files without a rescan, even if one of them was dropped.",
  cluster = { writers = 1, readers = 2, files = { count = 6, bytes = 100 } },
  closing = "short",
  expect = { lost = 7 },
  run = function(c)
    for _, node in ipairs(c:nodes()) do
      for _, file in ipairs(c:manifest()) do node:remove(file.path) end
    end
    local writer = c:node("writer-1")
    local reader = c:add{ role = "reader", config = { replication_queue_size = 2 } }
    c:wait(function() return reader:up() and reader:stats().enqueued >= 6 end, "10s")
    c:sleep("200ms")
    writer:remove(writer:flush{ bytes = 100 }[1])
    c:wait(function() return reader:ready() end, "25s", "the reader is ready")
  end,
}

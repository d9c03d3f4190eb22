-- The pulls of a lost merged file's sources displace other lost files from a small queue, whose attempts begin again.
return {
  name = "lost-files-displace-each-other",
  about = "A starting node gets time to repeat the attempts that a full queue has interrupted.",
  cluster = {
    writers = 1, readers = 1, limits = { absent_peer_s = 5 },
    config = { replication_queue_size = 3, replication_retry_max_attempts = 8 },
  },
  closing = "short",
  expect = { lost = 7 },
  run = function(c)
    c:flush{ files = 2, bytes = 100 }
    c:settle()
    local output = c:compact{ inputs = 2 }
    local paths = c:flush{ files = 5, bytes = 100 }
    c:sleep("5s")
    c:settle()
    table.insert(paths, output)
    for _, node in ipairs(c:nodes()) do
      for _, path in ipairs(paths) do node:remove(path) end
    end
    c:node("reader-1"):restart()
    c:sleep("20s")
  end,
}

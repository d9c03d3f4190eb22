-- Each rescan makes a starting node wait for the sources of a lost merged file, which ends its search for lost files.
return {
  name = "lost-merges-and-short-staleness",
  about = "A short max_staleness does not keep a new reader from giving up lost files.",
  cluster = { writers = 1, readers = 2, files = { count = 30, bytes = 100 },
    config = { max_staleness = 2, replication_pull_workers = 64 } },
  closing = "short",
  expect = { lost = 30 },
  run = function(c)
    c:compact{ inputs = 2 }
    c:settle()
    local peers = c:nodes()
    for _, node in ipairs(peers) do
      for _, file in ipairs(c:manifest()) do node:remove(file.path) end
    end
    local reader = c:add{ role = "reader" }
    c.net:link(reader, peers, { latency = "30ms" })
    c:wait(function() return reader:ready() end, "2m", "the reader is ready")
  end,
}

-- A starting node has recorded that it verified a file. The file rots, and a peer reports that. The node finds the
-- damage but no intact copy, and is killed. Its next process must not rely on the record.
return {
  name = "reported-damage-outlives-start",
  about = "Damage that a peer reports to a starting node is not forgotten when the node is killed.",
  cluster = { writers = 1, readers = 2, config = { replication_pull_workers = 2 } },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local reader, peer = c:node("reader-2"), c:node("reader-1")
    local path = c:flush{ files = 3, bytes = "1KiB" }[2]
    c:settle("1m")
    reader:kill{ host = false }
    c:flush{ bytes = "20MiB" }
    c.net:link(reader, "all", { bandwidth = "500kbit/s" })
    reader:start()
    c:sleep("20s")
    reader:corrupt(path)
    c:node("writer-1"):remove(path)
    peer:remove(path)
    peer:scrub()
    c:sleep("30s")
    reader:kill{ host = false }
    reader:start()
    c:sleep("10s")
  end,
}

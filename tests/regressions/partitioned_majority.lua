-- A reader misses a file. One of the three voters then stops, and the other two cannot reach each
-- other. The reader can reach a copy of the file, but no leader can send it the entry.
return {
  name = "regression-partitioned-majority",
  about = "A node need not learn of a file while a partition prevents elections.",
  cluster = { writers = 3, readers = 1, voters = 3, leader = "writer-1",
    limits = { names_s = 10, rescan_s = 10 } },
  closing = "short",
  run = function(c)
    c.net:partition("writer-1", "reader-1")
    c:node("writer-1"):flush{ bytes = 100 }
    c:sleep("1s")
    c:node("writer-3"):kill()
    c.net:isolate("writer-1")
    c:sleep("15m")
  end,
}

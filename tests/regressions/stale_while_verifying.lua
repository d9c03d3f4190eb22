-- Without catch-up a node is ready at once, and counts a copy as missing until it has verified it.
return {
  name = "stale-while-verifying",
  about = "stays-ready lets a node without catch-up become stale while it reads a large file.",
  cluster = { readers = 1, config = { replication_catchup_enabled = false } },
  storage = { read = "4MB/s" },
  closing = "short",
  run = function(c)
    c:flush{ bytes = "100MB" }
    c:settle("10m")
    c:node("reader-1"):restart{ config = { max_staleness = 20 } }
    c:sleep("1m")
  end,
}

-- Fetches from the writer time out, and the reader can keep only one partial file. So it skips the
-- writer, and its next candidate is the peer that has sent a wrong hash.
return {
  name = "limit-skipped-slow-peer",
  about = "The checker overlooks that a node has skipped a slow peer before it asks a lying one.",
  cluster = { writers = 1, readers = 2, leader = "reader-1", limits = { partial_files = 1 },
    config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local liar = c:node("reader-1")
    c.net:link("writer-1", "reader-2", { bandwidth = "20kB/s" })
    liar:hostile{ kind = "wrong-hash" }
    c:flush{ bytes = "500kB" }
    c:sleep("500ms")
    liar:disk{ free = 0 } -- Only the writer has the next files, which compete for the one place.
    c:flush{ files = 2, bytes = "500kB" }
    c:sleep("10s")
  end,
}

-- A new reader runs so many downloads on a slow link that each gets its ack, but times out before
-- the first bytes of the file.
return {
  name = "starved-downloads",
  about = "A node runs fewer fetches at once after they have timed out without a byte.",
  cluster = {
    writers = 1,
    readers = 0,
    config = { replication_pull_workers = 128, replication_fetch_timeout_ms = 1000 },
  },
  network = { bandwidth = 64000, latency = "1ms" },
  closing = "short",
  run = function(c)
    c:flush{ files = 64, bytes = 4000 }
    c:settle()
    c:add{ role = "reader" }
  end,
}

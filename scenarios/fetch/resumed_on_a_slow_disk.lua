-- The reader's disk is so slow that each attempt times out while a write is in progress. The next attempt resumes after
-- the last staged byte, so that write must have finished or failed before the staged bytes are counted.
return {
  name = "fetch-resumed-on-a-slow-disk",
  about = "A fetch times out during a disk write. The next attempt resumes exactly after the bytes that reached the disk.",
  cluster = { writers = 1, readers = 1, config = { replication_fetch_timeout_ms = 2000 } },
  closing = "short",

  run = function(c)
    local reader, size = c:node("reader-1"), 3 * 1024 * 1024
    reader:disk{ slow = "300ms" }
    local path = c:flush{ bytes = size }[1]
    c:wait(function() return reader:has(path) end, "2m", "the reader has the file")
    c:settle("1m")
    local stats = reader:stats()
    c:check(stats.resumed > 0, "one attempt was enough, so the run proves nothing")
    c:check(stats.checksum_mismatch == 0 and stats.body_bytes == size, "bytes were staged twice, or not counted")
  end,
}

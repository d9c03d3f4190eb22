-- A download from the writer outlasts the fetch timeout. The other reader answers promptly, but cannot store files.
return {
  name = "only-holder-is-slow",
  about = "Each attempt asks a slow peer, so its files do not wait for the last attempt.",
  cluster = {
    writers = 1,
    readers = 2,
    config = { replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 8 },
  },
  closing = "short",
  run = function(c)
    local reader, other = c:node("reader-1"), c:node("reader-2")
    other:disk{ full = true }
    c.net:link("writer-1", reader, { bandwidth = "200KiB/s" })
    local large = c:flush{ bytes = "500KiB" }[1]
    c:wait(function() return reader:has(large) end, "20s", "the large file arrives")
    local small = c:flush{ bytes = 100 }[1]
    c:wait(function() return reader:has(small) end, "5s", "the small file arrives")
    other:disk{}
  end,
}

-- Each download outlasts the fetch timeout: the first because all links are slow, the second because the reader's own
-- disk is. No other holder would finish sooner.
return {
  name = "slow-download-without-a-faster-holder",
  about = "Sampling other holders discards no progress unless one of them would finish sooner.",
  cluster = { writers = 1, readers = 2, config = { replication_fetch_timeout_ms = 15000 } },
  network = { bandwidth = "10MiB/s" },
  closing = "short",
  run = function(c)
    local reader, holders = c:node("reader-1"), { "writer-1", "reader-2" }
    c.net:link(holders, reader, { bandwidth = "200KiB/s" })
    local first = c:flush{ bytes = "4MiB" }[1]
    c:wait(function() return reader:has(first) end, "25s", "the first file arrives")
    c.net:link(holders, reader, { bandwidth = "10MiB/s" })
    reader:disk{ slow = "500ms" }
    local second = c:flush{ bytes = "8MiB" }[1]
    c:wait(function() return reader:has(second) end, "2m", "the second file arrives")
    reader:disk{}
    c:check(reader:stats().body_bytes == 12 << 20, "progress was discarded")
  end,
}

-- A slow download resumes only at the same peer. Each holder in turn refuses requests before the file is complete.
return {
  name = "holders-refuse-in-turn",
  about = "transfer-budget does not count the bytes that were lost because their sender refused to go on.",
  cluster = { writers = 1, readers = 2, config = { replication_fetch_timeout_ms = 1000,
    replication_retry_max_attempts = 2 }, limits = { rescan_s = 1 } },
  closing = "short",
  run = function(c)
    local reader, holders = c:node("reader-2"), { c:node("writer-1"), c:node("reader-1") }
    for _, holder in ipairs(holders) do c.net:link(holder, reader, { bandwidth = "100KB/s" }) end
    local path = c:flush{ bytes = "600KB" }[1]
    for turn = 1, 14 do
      local holder = holders[turn % 2 + 1]
      holder:disk{ read_error = 1 }
      for _ = 1, 3 do
        c:sleep("900ms")
        c:check(c:wait_event("download-begin", { node = reader, timeout = "30s" }), "the reader asks no holder")
      end
      holder:disk{}
    end
    c:wait(function() return reader:has(path) end, "5m", "the file arrives")
  end,
}

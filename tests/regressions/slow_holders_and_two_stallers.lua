-- Each file needs more than one fetch timeout even from a healthy peer, so all peers have timed out recently.
return {
  name = "slow-holders-and-two-stallers",
  about = "A download leaves a stalling peer for one that is only slow.",
  cluster = { writers = 1, readers = 3, files = { count = 4, bytes = "800KiB" },
    config = { replication_fetch_timeout_ms = 5000 } },
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  run = function(c)
    c:node("writer-1"):hostile{ kind = "stall", after_bytes = "1KiB" }
    c:node("reader-2"):hostile{ kind = "stall", after_bytes = "1KiB" }
    local reader = c:add{ role = "reader" }
    c:wait(function() return reader:holds_all() end, "2m", "the reader has every file")
  end,
}

-- The pull fails on a full disk, and only the next rescan, five minutes after the start, repeats it.
return {
  name = "rescan-after-short-fetch-timeouts",
  about = "The final checks wait for Arc's next rescan, however short the fetch timeout is.",
  cluster = { writers = 1, readers = 1, release = "arc-27.01", config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:disk{ free = "1KiB" }
    local path = c:flush{ bytes = "100KiB" }[1]
    c:sleep("10s")
    c:check(not reader:has(path), "the pull has not failed")
    reader:disk{}
  end,
}

-- Each file outlasts a pull, and only one partial file can be kept. The others must not use the link meanwhile.
return {
  name = "slow-files-wait-for-a-place",
  about = "A node does not begin slow downloads whose bytes it could not keep.",
  cluster = { writers = 1, readers = 1, limits = { partial_files = 1 }, config = {
    replication_fetch_timeout_ms = 1000, replication_retry_max_attempts = 1, replication_pull_workers = 2 } },
  network = { bandwidth = "200KB/s" },
  closing = "short",
  run = function(c)
    c:flush{ files = 16, bytes = "500KB" }
    c:wait(function() return c:node("reader-1"):holds_all() end, "3m", "the files arrive")
  end,
}

-- A reader has no memory to track a new file, but queues its pull. That pull has many attempts, and each of them fails.
return {
  name = "stale-during-an-untracked-pull",
  about = "A file that the node could not track counts towards max_staleness while its pull is still running.",
  cluster = { writers = 1, readers = 2, config = { max_staleness = "3s", replication_retry_max_attempts = 8 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    for _ = 1, 20 do
      reader:disk{ write_error = 1 }
      reader:memory{ fail = 0.2, for_ = "200ms" }
      c:flush{ bytes = 100 }
      c:sleep("8s")
      c:check(not reader:ready(), "the reader is ready without the file")
      reader:disk{}
      c:wait(function() return reader:ready() end, "2m", "the reader has the file")
    end
  end,
}

-- A new reader has a worker for every file. Its link cannot carry all the requests within the fetch timeout.
return {
  name = "requests-congest-a-slow-link",
  about = "A node runs fewer fetches at once after its requests have timed out without an ack.",
  cluster = { writers = 1, readers = 2, leader = "writer-1",
    config = { replication_pull_workers = 256, replication_fetch_timeout_ms = 1000 } },
  network = { bandwidth = "30kB/s" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    reader:kill{ host = false }
    c:flush{ files = 200, bytes = 100 }
    c:wait(function() return #c:manifest() == 200 end, "1m", "the files are registered")
    reader:start()
    c:wait(function() return reader:stats().pulled == 200 end, "3m", "all files arrive")
  end,
}

-- A starting node asks its peers whether files are lost only after all of its pulls have failed.
-- Each pull has eight attempts, and the queue has one place.
return {
  name = "regression-lost-files-at-a-start",
  about = "Many lost files and a small pull queue do not keep a new node unready.",
  cluster = { writers = 2, readers = 1, leader = "writer-2",
    config = { replication_queue_size = 1, replication_pull_workers = 1,
      replication_retry_max_attempts = 8, replication_fetch_timeout_ms = 2000 } },
  closing = "short",
  expect = { lost = 50 },
  run = function(c)
    local origin = c:node("writer-1")
    origin:disk{ read_error = 1 }
    origin:flush{ files = 50, bytes = 100 }
    c:sleep("2s")
    origin:replace{ identity = "new", volume = "lost", grace = 0 }
  end,
}

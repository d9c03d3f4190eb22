-- Each pull of a lost file takes a minute for its eight attempts, and a rescan waits for a free
-- place in a small queue.
return {
  name = "regression-queue-of-lost-files",
  about = "Pulls between two attempts do not delay a file that a peer has.",
  cluster = { writers = 2, readers = 1, leader = "writer-2",
    config = { replication_queue_size = 2, replication_retry_max_attempts = 8,
      replication_fetch_timeout_ms = 2000 } },
  closing = "short",
  expect = { at_most = { never_visible = 30 } },
  run = function(c)
    local origin, holder = c:node("writer-1"), c:node("writer-2")
    origin:disk{ read_error = 1 }
    origin:flush{ files = 30, bytes = 100 }
    c:sleep("2s")
    origin:kill()
    holder:flush{ files = 30, bytes = 100 }
    c:sleep("2s")
  end,
}

-- The only holder cannot read its files, and the reader's queue is short, so a rescan takes half a minute. A peer restarts
-- after the first files have failed again. It may have them, but the rescan has passed them, so another must follow.
return {
  name = "catchup-peer-arrives-during-a-rescan",
  about = "If a peer arrives while a node rescans, the node rescans again at once for the files that have failed meanwhile.",
  cluster = { writers = 1, readers = 2, config = { replication_queue_size = 2, replication_pull_workers = 1 } },
  network = { latency = "50ms" },
  closing = "short",

  run = function(c)
    local writer, reader, peer = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    writer:disk{ read_error = 1 }
    writer:flush{ files = 40, bytes = 100 }
    c:sleep("1m")
    local count = reader:stats().rescans
    c:wait(function() return reader:stats().rescans > count end, "5m", "a rescan has begun")
    c:sleep("5s")
    peer:kill()
    peer:start()
    c:sleep("3m") -- The property `converges` demands the second rescan.
    writer:disk{}
  end,
}

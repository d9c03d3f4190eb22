-- A restarted writer applies the registration, the deletion and another registration of one path in
-- one step. The other writer's file then displaces that path from the full queue.
return {
  name = "limit-uncounted-drop",
  about = "The counter catchup_dropped misses a file whose path was deleted and used again.",
  cluster = { writers = 2, readers = 1, leader = "reader-1",
    config = { replication_queue_size = 4, replication_pull_workers = 2 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ files = 6, bytes = 100 }[6]
    c:settle()
    c:delete(path)
    writer:flush{ path = path, bytes = 200 }
    assert(c:wait_event("file-registered", { node = "reader-1" }))
    writer:kill()
    c:node("writer-2"):flush{ bytes = 100 }
    c:sleep("1s")
    writer:start()
    c:sleep("10s")
  end,
}

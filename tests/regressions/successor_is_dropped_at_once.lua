-- A restarted writer applies one batch of the log, in which a queued pull is replaced and its successor is displaced
-- from the full queue. The writer's own flush of that path is not registered yet.
return {
  name = "successor-is-dropped-at-once",
  about = "Catch-up counts a pull as dropped even if it has replaced another one in the same step.",
  cluster = {
    writers = 3,
    readers = 0,
    leader = "writer-1",
    config = { replication_queue_size = 2, replication_pull_workers = 1 },
  },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    leader:flush{ files = 2, bytes = 100 }
    c:settle()
    local path = leader:flush{ bytes = 100 }[1]
    c:settle()
    leader:flush{ path = path, bytes = 200 }
    leader:flush{ bytes = "100KiB" }
    c:settle()
    c.net:isolate(writer, { for_ = "3s" })
    writer:flush{ path = path, bytes = 300 }
    writer:kill()
    writer:start()
    c:sleep("10s")
  end,
}

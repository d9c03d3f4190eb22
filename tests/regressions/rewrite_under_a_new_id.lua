-- A writer is killed before it sees its registration. A pod with a new node id recovers the flush
-- from the volume, and rewrites it before it has caught up. Meanwhile a client deletes the file.
return {
  name = "regression-rewrite-under-a-new-id",
  about = "A rewrite of a flush that was recovered under a new node id undoes no deletion.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local leader, former = c:node("writer-1"), c:node("writer-2")
    local path = former:flush{ bytes = 100 }[1]
    assert(c:wait_event("file-registered", { node = leader }))
    former:kill()
    local writer = former:replace{ identity = "new", volume = "keep" }
    c.net:isolate(writer)
    c:sleep("2s")
    c:go(function() pcall(writer.rewrite, writer, path) end) -- The node may refuse it.
    c:sleep("1s")
    leader:propose{ type = "DeleteFile", path = path }
    c.net:heal()
    c:sleep("30s")
  end,
}

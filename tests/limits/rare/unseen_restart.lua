-- A voter gives up its vote and restarts, but cannot reach the other two nodes. These stop too, and
-- conclude that the whole cluster is stopping. So both leave, and one log is lost with its volume.
return {
  name = "limit-unseen-restart",
  about = "Both voters leave, because they have not heard that a stopped node runs again.",
  cluster = { writers = 2, readers = 1, voters = 2, leader = "writer-1",
    files = { count = 1 } },
  closing = "short",
  run = function(c)
    local first, second, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    second:stop()
    c.net:isolate(second)
    second:start()
    c:go(function() reader:stop{ volume = "lost" } end)
    c:sleep("300ms") -- The reader hands over its files, and then waits for permission to leave.
    first:restart{ grace = "1s" }
  end,
}

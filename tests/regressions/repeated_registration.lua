-- A writer crashes while the leader holds back its registration and a deletion of the file. The
-- barrier of its next process enters the log ahead of both. So that process takes the file for
-- unregistered, and proposes it again.
return {
  name = "repeated-registration",
  about = "A registration that is repeated after a crash does not undo a deletion.",
  cluster = { writers = 2, readers = 0, leader = "writer-1" },
  storage = { sync = "100ms" }, -- The barrier is committed well before the next entry.
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    leader:disk{ slow = "500ms" } -- This delays all commits.
    -- A command whose sender has gone makes the leader hold back the next ones for a while.
    c:go(function() writer:propose{ type = "DeleteFile", path = "db/absent.parquet" } end)
    c:sleep("100ms")
    writer:kill{ host = false }
    writer:start()
    c:sleep("10s")

    local path = writer:flush{ bytes = 100 }[1]
    c:sleep("100ms")
    c:go(function() leader:propose{ type = "DeleteFile", path = path } end)
    writer:kill()
    writer:start()
    c:sleep("10s")
  end,
}

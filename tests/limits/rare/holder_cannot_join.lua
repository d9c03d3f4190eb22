-- A starting reader waits for the absent writer, which has the only copy of a file. That volume
-- returns under a new node id, which cannot join while there is no leader.
return {
  name = "limit-holder-cannot-join",
  about = "A node becomes ready without a file whose only holder runs, but is not a member yet.",
  cluster = { writers = 1, readers = 3, leader = "reader-1" },
  closing = "short",
  run = function(c)
    local writer, leader, reader = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    writer:flush{ bytes = 100 }
    writer:disk{ read_error = 1 }
    c:sleep("5s")
    writer:kill()
    writer:disk{}
    reader:kill()
    reader:start()
    c:sleep("30s")
    leader:kill()
    c:node("reader-3"):kill()
    writer:replace{ volume = "keep" }
    c:sleep("6m")
    leader:start()
  end,
}

-- A starting reader waits for the absent writer, which has the only copy of a file. That volume
-- returns under a new node id, which cannot join while there is no leader.
return {
  name = "regression-holder-cannot-join",
  about = "A starting node gives up no file while there is no leader.",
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

-- A reader's host loses power, so no leave notice is sent. Its peers can only detect its silence, and while they
-- consider it healthy, pulls may wait for it. When it is back, its first heartbeats make it healthy again; so do
-- those of a node that was only cut off, and does not join again. Neither an earlier leave notice nor an earlier
-- silence counts in the next outage.
return {
  name = "rotation-lost-without-a-word",
  about = "A silent node is marked unhealthy and then dead. It is marked healthy again when its heartbeats resume.",
  cluster = { writers = 1, readers = 4, config = { health_check_interval = 2, unhealthy_threshold = 5 } },
  closing = "short",

  run = function(c)
    local writer, lost, cut_off = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local function count_as(state)
      return function() return writer:members()[lost.id] == state and writer:members()[cut_off.id] == state end
    end
    c:flush{}
    lost:restart()
    for _ = 1, 2 do
      c:sleep("10s")
      lost:kill{ host = true }
      c.net:isolate(cut_off)
      c:sleep("11900ms") -- the last heartbeat counts for three intervals, then five checks have to fail
      c:check(count_as("healthy")(), "a node is marked unhealthy too soon")
      c:wait(count_as("unhealthy"), "5s", "both nodes are marked unhealthy")
      c:wait(count_as("dead"), "11s", "both nodes are marked dead")
      c.net:heal()
      lost:start{}
      c:wait(count_as("healthy"), "20s", "both nodes are marked healthy again")
    end
  end,
}

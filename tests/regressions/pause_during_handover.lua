-- A node is frozen for a part of its handover. That time counts towards shutdown_timeout, so the node does not violate
-- last-copy when it exits at its deadline.
return {
  name = "pause-during-handover",
  cluster = { writers = 1, readers = 0 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    writer:flush{ files = 1 }
    c:settle("1m")
    c:go(function() writer:stop() end)
    c:sleep("1s")
    writer:pause("2s")
    c:sleep("1m")
    writer:start()
    c:settle("1m")
  end,
}

-- A forced cluster undoes the registration of a file. One writer's copy is damaged, and its search
-- takes that for an unregistered flush. The other writer registers the intact copy first.
return {
  name = "limit-damaged-forced-search",
  about = "A node rightly replaces a damaged file that it meant to register.",
  cluster = { writers = 3, readers = 0, leader = "writer-2" },
  closing = "short",
  run = function(c)
    local survivor, damaged, intact = c:node("writer-1"), c:node("writer-2"), c:node("writer-3")
    survivor:kill()
    local path = damaged:flush{ bytes = 100 }[1]
    c:sleep("5s")
    damaged:kill()
    intact:kill()
    damaged:corrupt(path)
    survivor:start{ force_new_cluster = true }
    c:wait(function() return survivor:ready() end)
    damaged:start()
    assert(c:wait_event("flush-queued", { node = damaged }))
    c.net:isolate(damaged)
    intact:start()
    c:wait(function() return survivor:has(path) end)
    damaged:stop()
    c.net:heal()
    damaged:start()
  end,
}

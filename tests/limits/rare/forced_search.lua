-- A writer is away while a file is deleted and a new cluster is forced. The manifest forgets
-- the deletion before the writer returns and searches its disk for unregistered files.
return {
  name = "limit-forced-search",
  about = "After a forced new cluster, a writer registers a file whose deletion is forgotten.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local survivor, writer = c:node("writer-1"), c:node("writer-2")
    local paths = survivor:flush{ files = 9, bytes = 100 }
    c:settle()
    writer:kill()
    for index = 1, 8 do c:delete(paths[index]) end
    c:node("writer-3"):kill()
    survivor:kill()
    survivor:start{ force_new_cluster = true }
    c:wait(function() return survivor:ready() end)
    c:delete(paths[9])
    writer:start()
  end,
}

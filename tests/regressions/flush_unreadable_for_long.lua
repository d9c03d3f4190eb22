-- A restarted writer can read its flush notes, but cannot look up their files for more than ten minutes.
return {
  name = "flush-unreadable-for-long",
  about = "Flushes are registered when the disk recovers, however long that takes.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local paths = writer:flush{ files = 3, bytes = 100 }
    c:settle()
    c.net:isolate(writer)
    for _, path in ipairs(paths) do writer:flush{ path = path, bytes = 200 } end
    writer:kill{ host = true }
    writer:disk{ stat_error = 1 }
    c.net:heal()
    writer:start()
    c:sleep("16m")
    writer:disk{}
    c:sleep("30s")
    for _, entry in ipairs(c:manifest()) do c:check(entry.size_bytes == 200, "a flush is not registered") end
  end,
}

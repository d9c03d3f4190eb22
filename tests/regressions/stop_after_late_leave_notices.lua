-- A voter is paused while the other two restart, and receives their leave notices when it resumes.
-- It then hears from their new processes, so it must not conclude that the whole cluster stops.
---@type replisim.Scenario
return {
  name = "stop-after-late-leave-notices",
  about = "A stopping voter asks for permission if its peers have restarted during its pause.",
  cluster = { writers = 2, readers = 1, compactors = 1, config = { shutdown_timeout = 18 } },
  closing = "short",
  run = function(c)
    local writer, reader, paused = c:node("writer-1"), c:node("reader-1"), c:node("writer-2")
    c.net:partition(writer, reader, { oneway = true })
    c:sleep("8s")
    c:node("compactor-1"):replace{ identity = "stable", volume = "keep", start_delay = "5m" }
    c:sleep("18s")
    paused:pause("72s")
    c:sleep("10s")
    writer:restart{ down = "1s" }
    c:sleep("20s")
    reader:restart{ down = "1s" }
    c:sleep("8s")
    paused:restart{ down = "1s" }
  end,
}

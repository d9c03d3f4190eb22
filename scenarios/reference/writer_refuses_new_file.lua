-- A writer receives the log later than a reader does, and another reader's host has just lost power. The writer refuses
-- its new file, because its own manifest does not list it yet. The reader turns to the dead peer, and waits ten seconds
-- for a connection.
return {
  name = "reference-writer-refuses-new-file",
  about = "In Arc, a writer refuses to serve its new file until it has applied the registration. `current` waits "
    .. "for that.",
  params = {},
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { ["arc.."] = "scenario-check" },
  source = "Stays in 27.01: coordinator.go, handleFetchFile.",

  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    c:sleep("5s")
    c.net:link(writer, "writer-1", { latency = "50ms" })
    c:node("reader-2"):kill{ host = true }
    local path = writer:flush{ files = 1 }[1]
    c:sleep("3s")
    c:check(reader:has(path), "the reader lacks the file after three seconds")
  end,
}

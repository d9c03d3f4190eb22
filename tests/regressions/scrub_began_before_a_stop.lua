-- The reader's copy is damaged in a part that its scrub has already read. The scrub ends during the
-- writer's stop and finds the right hash, which says nothing about the copy as it is now.
---@type replisim.Scenario
return {
  name = "scrub-began-before-a-stop",
  about = "A hash that began before a peer's stop does not count as a verification for it.",
  cluster = { writers = 1, readers = 1, consensus = "ideal" },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = "12MiB" }[1]
    c:settle("1m")
    reader:disk{ slow = "50ms" }
    reader:scrub()
    c:sleep("2530ms") -- Only the last piece is still unread.
    assert(reader:corrupt(path))
    writer:stop()
    c:check(reader:sha256(path) == writer:sha256(path), "the writer left with the last intact copy")
    writer:start()
  end,
}

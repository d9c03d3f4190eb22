-- The only peer has verified its copy, which is damaged while the stopping node waits for permission to leave. The peer
-- notices that, but no node is at fault.
return {
  name = "damage-after-the-last-answer",
  about = "last-copy does not blame a stop for damage that followed the verification.",
  cluster = { writers = 1, readers = 1 },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    c:go(function() writer:stop() end)
    c:check(c:wait_event("handover-end", { node = writer }) ~= nil, "the handover has not ended")
    reader:corrupt(path)
    reader:scrub()
    c:wait(function() return not writer:up() end, "1m", "the writer has stopped")
    writer:start()
  end,
}

-- Another program overwrites the copy that the only peer has just verified. No node is at fault.
return {
  name = "copy-overwritten-during-handover",
  about = "last-copy does not blame a stop for a copy that was overwritten after its verification.",
  cluster = { writers = 1, readers = 1 },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    c:go(function() writer:stop() end)
    c:check(c:wait_event("handover-end", { node = writer }) ~= nil, "the handover has not ended")
    reader:put(path, 100)
    c:wait(function() return not writer:up() end, "1m", "the writer has stopped")
    writer:start()
    reader:scrub()
  end,
}

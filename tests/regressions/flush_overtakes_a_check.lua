-- A restarted writer flushes a path again while it hashes the previous version. If it is paused during the last read,
-- the disk also renames the new file before the node sees either answer. Each round pauses a little later.
return {
  name = "flush-overtakes-a-check",
  about = "A verdict on a file that the node's own flush has just replaced is not a violation.",
  cluster = { writers = 1, readers = 2 },
  storage = { latency = "1ms", sync = "20ms", read = "5MB/s" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    for delay_ms = 60, 180, 20 do
      c:flush{ path = "db/replaced", bytes = "768KiB" }
      c:sleep("2s")
      writer:kill{ host = false }
      c:go(function() writer:start() end)
      c:check(c:wait_event("pull-begin", { node = writer }), "the writer does not check its file")
      c:go(function() writer:flush{ path = "db/replaced", bytes = 100 } end)
      c:sleep(delay_ms / 1000)
      writer:pause("200ms")
      c:sleep("2s")
    end
  end,
}

-- A writer with a write-ahead log acknowledges a write, and is killed before it flushes its buffer. Before 26.09.1,
-- recovery at start deletes the log file that the new process has just opened, so nothing brings the rows back.
return {
  name = "reference-wal-deleted-at-start",
  about = "In Arc before 26.09.1, a crash loses the write buffer although the write-ahead log is on. Try --set "
    .. "release=26.06.3.",
  params = {},
  cluster = { writers = 1, readers = 1, config = { ["wal.enabled"] = true } },
  closing = "short",
  expect = { lost = 0 },
  breaks = { ["phase2..phase3"] = "scenario-check" },

  run = function(c)
    local writer, clients = c:node("writer-1"), c:clients{ rate = 1 }
    clients:stop()
    clients:write()
    c:sleep("50ms") -- Arc's image flushes after 100 ms.
    writer:kill{ host = false }
    writer:start{}
    c:sleep("1m")
  end,
}

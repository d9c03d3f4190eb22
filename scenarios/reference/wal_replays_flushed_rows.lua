-- A writer with a write-ahead log flushes some rows, and is killed. In 26.09.1 and 26.09.2 the next process replays the
-- whole active log file, and stores those rows in a second file.
return {
  name = "reference-wal-replays-flushed-rows",
  about = "In Arc before 26.09.3, recovery from the write-ahead log doubles rows that were already flushed.",
  params = {},
  cluster = { writers = 1, readers = 1, config = { ["wal.enabled"] = true } },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local writer, clients = c:node("writer-1"), c:clients{ rate = 1 }
    clients:stop()
    clients:write()
    c:sleep("10s")
    writer:kill{ host = false }
    writer:start{}
    c:sleep("1m")
    c:check(#writer:files() == 1, "the writer stores the rows twice")
  end,
}

-- A writer acknowledges a write, and is killed before it flushes its buffer. Arc's write-ahead log is off by default, so
-- no disk has those rows.
return {
  name = "reference-wal-off",
  about = "With its default settings, a writer of Arc that crashes loses the acknowledged rows in its buffer.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase2.."] = "kept" },
  source = "Stays in 27.01: wal.enabled is off by default. Arc's chart turns it on for writers.",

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

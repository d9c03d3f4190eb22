-- A writer and a reader both have a write-ahead log. Before 27.01 the writer streams its log to the reader, which stores
-- those rows in a file of its own, and also pulls the writer's file.
return {
  name = "reference-reader-wal-doubles-rows",
  about = "In Arc before 27.01, a reader with a write-ahead log counts the rows of a writer twice.",
  params = {},
  cluster = { writers = 1, readers = 1, config = { ["wal.enabled"] = true } },
  closing = "short",
  breaks = { ["phase2..arc-26.09"] = "readable" },
  source = "Fixed in 27.01, which has no stream of the write-ahead log (issue 888).",

  run = function(c)
    local clients = c:clients{ rate = 1 }
    clients:stop()
    clients:write()
    c:sleep("1m")
  end,
}

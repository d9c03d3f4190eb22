-- A writer with a write-ahead log acknowledges a write, and its disk is full when the buffer is flushed. Before 27.01,
-- the periodic recovery skips the log file that has the rows, and a graceful stop deletes that file.
return {
  name = "reference-failed-flush-not-replayed",
  about = "In Arc before 27.01, a graceful stop deletes the logged rows of a flush that had failed.",
  params = {},
  cluster = { writers = 1, readers = 1, config = { ["wal.enabled"] = true } },
  closing = "short",
  expect = { lost = 0, may_have_no_effect = { "n:disk" } }, -- `current` has flushed by then.
  breaks = { ["phase2..arc-26.09"] = "scenario-check" },
  source = "Fixed in 27.01: the recovery first rotates the log (Arc's pull request 1118).",

  run = function(c)
    local writer, clients = c:node("writer-1"), c:clients{ rate = 1 }
    clients:stop()
    clients:write()
    c:sleep("50ms") -- Arc's image flushes after 100 ms.
    writer:disk{ full = true, for_ = "6s" }
    c:sleep("6m")
    writer:restart()
    c:sleep("1m")
  end,
}

-- A reader is cut off while 60 files are registered, and then learns of them at once. Its pull queue holds 16. Arc
-- drops the others, and finds them at its next rescan or restart. `current` looks for them as soon as there is room.
---@type replisim.Scenario
return {
  name = "reference-burst-overflows-queue",
  about = "In Arc, files that do not fit into the pull queue are missing for minutes.",
  params = {},
  cluster = { writers = 3, readers = 1, config = { replication_queue_size = 16 } },
  closing = "short",
  breaks = { ["phase2.."] = "liveness" },
  source = "filereplication/puller.go, Enqueue, drops the entry if the channel is full.",

  run = function(c)
    local reader = c:node("reader-1")
    c.net:isolate(reader)
    c:flush{ files = 60 }
    c:sleep("20s")
    c.net:heal()
    c:wait(function() return reader:holds_all() end, "1m", "the reader has all files")
  end,
}

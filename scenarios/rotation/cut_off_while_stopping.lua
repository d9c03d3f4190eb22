-- A writer on a scratch volume is cut off, takes more files, and is stopped. Some files are registered and not yet copied,
-- the others are not even registered. The partition outlasts the health checks, but not the grace period.
return {
  name = "rotation-cut-off-while-stopping",
  about = "A node is stopped during a partition. It waits for the partition to heal, registers its files, and hands them over.",
  params = { outage = "5s..80s" },
  cluster = { writers = 2, readers = 2 },
  network = { bandwidth = "1Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local writer, reader = c:node("writer-2"), c:node("reader-1")
    writer:flush{ files = 6, bytes = "64KiB" }
    c.net:isolate(writer)
    writer:flush{ files = 2, bytes = "4KiB" }
    c:go(function()
      c:sleep(c.params.outage)
      c.net:heal()
    end)
    c:sleep("0s..4s")
    writer:stop{ grace = "150s", volume = "lost" }
    c:wait(function() return #reader:files() == 8 end, "2m", "the reader has all files")
  end,
}

-- A reader with a slow disk begins to fetch two files of a stopping writer, and would just miss the deadline. A faster
-- reader must take these files over.
return {
  name = "slow-receiver-in-a-handover",
  cluster = { writers = 1, readers = 3 },
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    c:node("reader-1"):disk{ slow = "200ms" }
    c:flush{ files = 6, bytes = "32MiB" }
    c:node("writer-1"):stop{ volume = "lost" }
  end,
}

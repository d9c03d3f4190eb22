-- Two readers with slow disks begin to fetch eight files of a stopping writer, whose link then idles. The faster
-- readers lack the time to take these files over one by one.
return {
  name = "slow-receivers-hold-most-files",
  cluster = { writers = 1, readers = 4 },
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    c:node("reader-1"):disk{ slow = "400ms" }
    c:node("reader-2"):disk{ slow = "400ms" }
    c:flush{ files = 12, bytes = "16MiB" }
    c:node("writer-1"):stop{ volume = "lost" }
  end,
}

-- Two of three readers freeze while they receive the first copies of a stopping writer's files. The third was refused
-- these files, and asks the frozen readers for them. It must not wait there for its timeouts.
return {
  name = "rotation-handover-to-frozen-readers",
  about = "A reader takes over the files that frozen readers were fetching from a stopping writer.",
  cluster = { writers = 1, readers = 3 },
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    c:flush{ files = 12, bytes = "12MiB" }
    c:go(function()
      c:sleep("2s")
      c:node("reader-1"):pause("30s")
      c:node("reader-2"):pause("30s")
    end)
    c:node("writer-1"):stop{ volume = "lost" }
  end,
}

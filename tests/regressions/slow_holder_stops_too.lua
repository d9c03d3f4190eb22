-- Two writers hold the only copies of the same files, and stop together. One has slow links to the readers, so the
-- other must not leave any files to it.
return {
  name = "slow-holder-stops-too",
  cluster = {
    writers = 2,
    readers = 3,
    zones = {
      ["writer-1"] = "a", ["writer-2"] = "a",
      ["reader-1"] = "b", ["reader-2"] = "b", ["reader-3"] = "b",
    },
  },
  network = { zone_bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local slow = c:node("writer-1")
    for _, reader in ipairs(c:readers()) do
      c.net:link(slow, reader, { bandwidth = "2Mbit/s" })
    end
    slow:flush{ files = 28, bytes = "8MiB" }
    c:sleep("1s")
    for _, writer in ipairs(c:writers()) do
      c:go(function() writer:stop{ volume = "lost" } end)
    end
    c:sleep("40s")
  end,
}

-- Three writers hold the only copies of the same files, and stop together behind one zone link. The link can carry each
-- file once, but not twice, so the writers must divide the files among themselves.
return {
  name = "holders-stop-together",
  cluster = {
    writers = 3,
    readers = 4,
    zones = {
      ["writer-1"] = "a", ["writer-2"] = "a", ["writer-3"] = "a",
      ["reader-1"] = "b", ["reader-2"] = "b", ["reader-3"] = "b", ["reader-4"] = "b",
    },
  },
  network = { zone_bandwidth = "50Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    c:node("writer-1"):flush{ files = 20, bytes = "4MiB" }
    c:sleep("1s")
    for _, writer in ipairs(c:writers()) do
      c:go(function() writer:stop{ volume = "lost" } end)
    end
    c:sleep("40s")
  end,
}

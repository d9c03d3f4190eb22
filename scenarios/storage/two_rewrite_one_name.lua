-- Two writers rewrite the same file, one of them while it is cut off. That one stops before it can register its version.
-- After a restart the writer finds its rewrite, learns that the version it read was replaced, and fetches the current one.
return {
  name = "two-rewrite-one-name",
  about = "A writer that restarts with an unregistered rewrite drops it if another writer has rewritten the file since.",
  params = { other = "30KiB" },
  cluster = { writers = 2, readers = 3, voters = 5 },
  closing = "short",
  expect = { lost = 1 }, -- the stale rewrite

  run = function(c)
    local writer, other = c:node("writer-2"), c:node("writer-1")
    local path = other:flush{ bytes = "10KiB" }[1]
    c:settle("1m")
    c.net:isolate(writer)
    writer:rewrite(path, { bytes = "20KiB" })
    other:rewrite(path, { bytes = c.params.other })
    local current = other:sha256(path)
    c:sleep("5s")
    writer:stop()
    c.net:heal()
    writer:start()
    c:sleep("10s")
    for _, node in ipairs(c:nodes{}) do
      c:check(node:sha256(path) == current, node.id .. " does not have the version that was registered first")
    end
  end,
}

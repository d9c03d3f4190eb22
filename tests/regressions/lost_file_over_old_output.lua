-- A flush takes the name of a merge's output, which a reader has already copied, and is then lost. The reader restarts
-- from a snapshot and becomes ready without that file. Its queries must not read the old output beside the sources.
return {
  name = "lost-file-over-old-output",
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local writer, reader, compactor = c:node("writer-1"), c:node("reader-1"), c:node("compactor-1")
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    c:go(function() c:compact{ inputs = 2 } end)
    local _, output = c:wait_event("merge-committed")
    c:check(output, "the merge is not committed")
    c:wait(function() return reader:sha256(output) ~= nil end, "10s", "the copy of the output")
    compactor:kill()
    for _, node in ipairs(c:readers()) do c.net:link(writer, node, { bandwidth = "1Mbit/s" }) end
    writer:flush{ path = output, bytes = "5MB" }
    c:sleep("1s")
    writer:kill()
    writer:remove(output)
    writer:start()
    compactor:start()
    c:sleep("1m")
    c:snapshot(reader)
    reader:restart{}
    c:sleep("10m")
    c:check(reader:ready(), "the reader is not ready")
    c:compact{ inputs = 2, timeout = "1m" } -- The checker counts the rows again when their files change.
  end,
}

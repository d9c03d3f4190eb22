-- A merged file is lost, so all nodes fetch the sources that stand in for it. A writer that is cut off from the leader
-- then flushes new data under the name of a source. It still reaches a peer with that source, and tries to fetch it
-- with each rescan. The new file is not registered yet and has no other copy, so the source must not replace it.
return {
  name = "compaction-flush-over-a-stand-in",
  about = "A merged file is lost, so nodes fetch its sources again. A fetched source does not overwrite an unregistered flush of the same path.",
  cluster = { writers = 1, compactors = 1, readers = 1 },
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local writer, leader, reader = c:node("writer-1"), c:node("compactor-1"), c:node("reader-1")
    local source = writer:flush{ files = 2, bytes = "1KiB" }[1]
    c:settle("1m")
    c:transfer_leader(leader)
    reader:stop()
    local merged = c:compact{ inputs = 2 }
    c:sleep("5s")
    writer:remove(merged)
    leader:remove(merged)
    reader:start()
    c:wait(function() return writer:has(source) end, "15m", "the writer has fetched the source")

    c.net:partition(writer, leader)
    writer:flush{ path = source, bytes = "2KiB" }
    local flushed = writer:sha256(source)
    c:sleep("5m")
    c.net:heal()
    c:wait(function() return reader:sha256(source) == flushed end, "2m", "the reader has the new file")
  end,
}

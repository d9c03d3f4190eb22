-- A merged file is lost, so the writer fetches its sources over a slow link. A flush then replaces
-- the merged file. The manifest then unlinks the sources, without a callback for each.
return {
  name = "merge-overwritten-while-sources-arrive",
  about = "A node stops downloading the sources of a merged file that is overwritten.",
  cluster = { writers = 1, compactors = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local sources = writer:flush{ files = 12, bytes = "100KiB" }
    c:settle("1m")
    reader:stop()
    local merged = c:compact{ inputs = #sources }
    c:sleep("5s")
    writer:remove(merged)
    c:node("compactor-1"):remove(merged)
    c.net:link(reader, "all", { bandwidth = "1Mbit/s" })
    reader:start()
    c:wait(function() return writer:has(sources[1]) end, "15m", "the writer has fetched a source")

    writer:flush{ path = merged, bytes = "2KiB" }
    c:sleep("1m")
    for _, node in ipairs(c:nodes{}) do
      c:check(#node:files() == 1, "an obsolete source is still on a disk")
    end
  end,
}

-- A reader that was cut off has the old version of a file. It learns in one step that the file was rewritten and then
-- merged. The merged file takes seconds to arrive, and until then queries on the reader keep reading the old copy.
return {
  name = "compaction-old-copy-stands-in",
  about = "A reader misses a rewrite and a merge. Its queries read the old copy until the merged file arrives.",
  cluster = { writers = 1, readers = 2, compactors = 1 },

  run = function(c)
    local reader = c:node("reader-2")
    local paths = c:flush{ files = 3, bytes = "100KiB" }
    c:settle("1m")
    c.net:isolate(reader)
    c:node("writer-1"):rewrite(paths[2])
    c:sleep("2s")
    c:compact{ inputs = 3 }
    c.net:heal()
    c.net:link(reader, "all", { bandwidth = "1Mbit/s" })
    c:wait(function() return #c:manifest() == 1 and reader:query{}.missing == 0 end, "1m", "the reader has all rows")
    c:settle("2m")
  end,
}

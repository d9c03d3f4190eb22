-- A reader has room for a merged file only in place of its sources, and every copy of that file is damaged. The
-- sources on the reader are the last copy of their rows, so it must keep them, whatever the holders believe.
return {
  name = "compaction-no-room-and-a-damaged-merge",
  about = "A reader has no room for both a merged file and its sources, and every copy of that file is damaged. The reader keeps the sources.",
  cluster = { writers = 1, compactors = 1, readers = 1, capacities = { ["reader-1"] = "1MiB" } },

  run = function(c)
    local reader, holders = c:node("reader-1"), { c:node("writer-1"), c:node("compactor-1") }
    local paths = c:flush{ files = 7, bytes = "100KiB" }
    c:settle("1m")
    c.net:isolate(reader)
    local output = c:compact{ inputs = 7 }
    c:wait(function() return not holders[1]:has(paths[7]) and not holders[2]:has(paths[7]) end, "1m")
    for _, holder in ipairs(holders) do
      holder:corrupt(output)
    end
    c.net:heal()
    c:sleep("2m")
    c:check(reader:ready() and reader:query{}.missing == 0, "the reader has lost rows")
  end,
}

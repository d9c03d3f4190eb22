-- The volumes of the readers have room for a merged file or for its sources, but not for both. Each reader verifies a
-- peer's copy of the merged file, becomes unready, removes the sources, and pulls the file. Files that were flushed
-- meanwhile follow. A damaged copy makes room for its repair in the same way.
return {
  name = "compaction-no-room-beside-the-sources",
  about = "Readers have no room for both a merged file and its sources. Each removes the sources, fetches the file, and is unready meanwhile.",
  cluster = {
    writers = 1, compactors = 1, readers = 2,
    capacities = { ["reader-1"] = "1MiB", ["reader-2"] = "1MiB" },
  },

  run = function(c)
    local readers = c:readers()
    local function is_done(output)
      return readers[1]:has(output) and readers[2]:has(output) and readers[1]:ready() and readers[2]:ready()
    end
    c:flush{ files = 7, bytes = "100KiB" }
    c:settle("1m")
    local output = c:compact{ inputs = 7 }
    c:flush{ files = 2, bytes = "100KiB" }
    c:wait(function() return is_done(output) end, "3m", "both readers are ready with the merged file")
    c:settle("3m")

    readers[1]:corrupt(output)
    readers[1]:scrub()
    c:wait(function() return is_done(output) end, "3m", "the damaged copy is repaired")
  end,
}

-- An operator starts a scrub while the cluster keeps writing. The new files sort before the missing one, so the
-- list grows ahead of the scrub. A scrub that ended after the initial number of files would stop before the end
-- of the list, and find nothing.
return {
  name = "storage-scrub-while-files-come",
  about = "New files are registered during a scrub. The scrub still reaches the end of the manifest and finds a missing file.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local first, second, reader = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    first:flush{ files = 40, bytes = "256KiB" }
    local last = second:flush{ files = 3, bytes = "4KiB" }[3]
    c:settle("1m")
    reader:remove(last)
    c:go(function() first:flush{ files = 20, bytes = "4KiB", every = "2ms" } end)
    reader:scrub()
    c:sleep("10s")
    c:check(#c:manifest() == 63, "the new files came too late, so the run proves nothing")
    c:check(reader:has(last), "the scrub has read every file, and " .. last .. " is still missing")
  end,
}

-- The merged file is removed from a reader's disk just before its sources are. The reader cannot know that.
return {
  name = "merged-file-removed-by-hand",
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    local sources = c:flush{ files = 3, bytes = "10KiB" }
    c:settle("1m")
    c:go(function() c:compact{ inputs = 3 } end)
    c:wait(function() return #c:manifest() == 1 and reader:has(c:manifest()[1].path) end, "1m", "the merge")
    c:sleep("200ms")
    c:check(reader:sha256(sources[1]) ~= nil, "the sources are gone already: nothing is shown")
    reader:remove(c:manifest()[1].path)
    c:sleep("2s")
    c:check(reader:sha256(sources[1]) == nil, "the sources have stayed: nothing is shown")
    reader:scrub()
    c:settle("5m")
  end,
}

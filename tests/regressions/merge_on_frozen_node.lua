-- A merge that is requested from a frozen compactor begins only when the process thaws.
return {
  name = "merge-on-frozen-node",
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",

  run = function(c)
    local compactor = c:node("compactor-1")
    local sources = c:flush{ files = 3, bytes = "1KiB" }
    c:settle("1m")
    c:go(function() compactor:pause("5s") end)
    c:sleep("1s")
    c:go(function() c:compact{ inputs = 2 } end)
    c:sleep("1s")
    compactor:remove(sources[1])
    c:sleep("30s")
    local files = c:manifest()
    c:check(#files == 2 and files[2].path == sources[1], "a frozen process has read the sources")
    compactor:scrub()
    c:settle("5m")
  end,
}

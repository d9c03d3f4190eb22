-- A compactor has written its output and is cut off before it can register it. By then Arc has removed the sources from
-- its own disk, although the manifest still lists them: its queries miss rows, and peers ask it for files that it no
-- longer has. `current` removes its copies only when the log deletes them.
return {
  name = "compaction-sources-before-the-log",
  about = "A compactor is cut off before it registers its output. It keeps the inputs until the manifest "
    .. "drops them; `arc` removes them first, and queries miss rows.",
  params = { inputs = 3 },
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "no-wrong-delete" },
  source = "Fixed in 27.01: the compactor keeps its inputs until the commit "
    .. "(internal/compaction/watcher_staged.go, commitStaged).",

  run = function(c)
    local compactor = c:node("compactor-1")
    c:flush{ files = c.params.inputs }
    c:settle("2m")
    c.net:isolate(compactor)
    c:sleep("6s")
    c:go(function() c:compact{ inputs = c.params.inputs } end)
    c:sleep("10s")
    c:sometimes("sources-missing", not compactor:query{}.complete)
    c.net:heal()
    c:sleep("30s")
    c:settle("10m")
  end,
}

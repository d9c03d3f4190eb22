-- A merge that is small enough for `sweep --each-step`. No query may read rows twice or miss them while the output
-- replaces its sources.
return {
  name = "steps-merge",
  about = "A compactor merges two files, and all nodes replace them with the output. No query misses rows or reads them twice.",
  breaks = { ["arc..arc-26.09"] = "rows-stay" },
  source = "Fixed in 27.01 if the output arrives within 5 s (compaction_staged.go, waitStagedAdoption).",
  cluster = { writers = 1, readers = 1, compactors = 1, files = { count = 2, bytes = "4KiB" } },

  run = function(c)
    c:every("1s", function() c:node("reader-1"):query{} end)
    c:compact{ inputs = 2 }
    c:settle()
  end,
}

-- Three files are merged into one. Older releases answer queries from all files in the folder, which briefly holds both
-- the merged file and its sources: sums are too high and counts are doubled, without any warning. Arc 27.01 passes that
-- merge, but not the second, whose output takes ten seconds to reach one reader.
return {
  name = "reference-merge-beside-its-sources",
  about = "In Arc, queries read rows twice or miss them while a merged file replaces its sources. `current` reads only "
    .. "what its manifest lists.",
  params = {},
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",
  breaks = { ["phase2.."] = "rows-stay" },
  source = "Changed in 27.01: no row is read twice (open_compactions.go), but a node misses rows if it "
    .. "lacks the output 5 s after the commit (compaction_staged.go, waitStagedAdoption).",

  run = function(c)
    c:flush{ files = 3, bytes = "100KiB" }
    c:settle("1m")
    c:compact{ inputs = 3 }
    c:sleep("1m")
    c:flush{ files = 2, bytes = "100KiB" }
    c:settle("1m")
    c.net:link("reader-2", "all", { bandwidth = "300kbit/s" })
    c:compact{ inputs = 3 }
    c:sleep("1m")
  end,
}

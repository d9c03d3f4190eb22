-- A reader is cut off while six files are merged into two, and these two into one. When it reconnects, it learns of
-- both merges at once. It has the six files, never had the two, and fetches the last one over a slow link. Queries read
-- the six files until the merged file arrives; then the six are removed.
return {
  name = "compaction-merged-twice-meanwhile",
  about = "A reader misses two consecutive merges. Its queries read the old files until the final merged file arrives.",
  params = { files = 6, bytes = "300KiB", bandwidth = "500kbit/s" },
  cluster = { writers = 1, readers = 2, compactors = 1 },
  closing = "short",
  breaks = { phase2 = "scenario-check", phase3 = "scenario-check", arc = "scenario-check" },

  run = function(c)
    local reader, half = c:node("reader-2"), c.params.files // 2
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("2m")
    c.net:isolate(reader)
    c:sleep("10s")
    c:compact{ inputs = half }
    c:compact{ inputs = half }
    local output = c:compact{ inputs = 2 }
    c:check(#c:manifest() == 1, "the merges are not over")
    c.net:heal()
    c.net:link(reader, "all", { bandwidth = c.params.bandwidth })
    local wrong = 0
    while not reader:has(output) do
      local seen = reader:query{}
      wrong = wrong + ((seen.gated or seen.complete and seen.duplicated == 0) and 0 or 1)
      c:sleep("250ms")
    end
    c:check(wrong == 0, wrong .. " answers lacked rows, or had them twice")
    c:settle("5m")
    c:sleep("5s")
    c:check(#reader:files() == 1, "old files remain after the merge")
  end,
}

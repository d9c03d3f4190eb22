-- A faulty switch duplicates, delays and reorders consensus messages. Consensus must tolerate that: an
-- answer that is counted twice could make a false majority, and an old append that is mistaken for a
-- new one would truncate the log.
return {
  name = "consensus-doubled-and-reordered",
  about = "With all consensus messages duplicated and half of them reordered, all nodes commit the same log.",
  phase = 3,
  params = { duplicate = 1, reorder = 0.5, files = 100 },
  cluster = { writers = 2, readers = 3 },
  breaks = { arc = "registers-all", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    c.net:link("all", "all", { duplicate = c.params.duplicate, reorder = c.params.reorder, jitter = "0ms..5ms" })
    local paths
    c:go(function() paths = c:flush{ files = c.params.files, bytes = "4KiB", every = "20ms" } end)
    for _ = 1, 5 do
      c:sleep("300ms..600ms")
      c:force_election()
    end
    c:wait(function() return paths ~= nil end, "2m", "the flush ends")
    c:settle("2m")
    c:check(#c:manifest() == c.params.files, ("%d files are registered"):format(#c:manifest()))
  end,
}

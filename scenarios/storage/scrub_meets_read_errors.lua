-- The scrub reaches a damaged file while the disk has temporary read errors, so it cannot verify the file.
-- Skipping it would leave the damage for another day. An unreadable file therefore counts as damaged, and is
-- pulled again as soon as that is possible.
return {
  name = "storage-scrub-meets-read-errors",
  about = "A damaged file that the scrub could not read at first is fetched again without waiting for the next "
    .. "scrub.",
  phase = 4,
  cluster = { writers = 1, readers = 2 },
  breaks = { arc = "scenario-check" },

  run = function(c)
    local reader = c:node("reader-1")
    local paths = c:flush{ files = 5, bytes = "64KiB" }
    c:settle("1m")
    reader:corrupt(paths[2], { kind = "zero" })
    reader:disk{ read_error = 1.0 }
    reader:scrub()
    c:sleep("3s")
    reader:disk{}
    c:sleep("2m")
    c:check(reader:has(paths[2]), "the damage is still there")
    c:settle("2m")
  end,
}

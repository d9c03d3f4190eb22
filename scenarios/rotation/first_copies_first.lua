-- A writer on a scratch volume is stopped while its readers are fetching its last files. Its link can carry each file
-- once before `shutdown_timeout`, but not once for each reader. Two readers are too slow to save a file, and one has a
-- full disk, so the writer must not wait for them.
return {
  name = "rotation-first-copies-first",
  about = "A handover makes one copy of every file before any second copy, "
    .. "so more readers do not cause a loss.",
  params = { readers = 8, files = 8, bytes = "12MiB" },
  cluster = function(p) return { writers = 1, readers = p.readers } end,
  network = { bandwidth = "100Mbit/s" },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local writer = c:node("writer-1")
    c.net:link(writer, { "reader-1", "reader-2" }, { bandwidth = "2Mbit/s" })
    c:node("reader-3"):disk{ full = true }
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    writer:stop{ volume = "lost" }
    c:node("reader-3"):disk{}
    c:wait(function() return c:node("reader-1"):holds_all() end, "50s",
      "a refused reader gets the files from others")
  end,
}

-- The same path is announced twice in quick succession. Phase 2 does not track its pulls in progress: two workers fetch
-- the path at once, and write to the same file.
return {
  name = "reference-two-pulls-of-one-path",
  about = "In `phase2`, a path that is announced twice is fetched by two workers at once, and both write "
    .. "to the same file.",
  params = { bytes = "4MiB" },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { phase2 = "single-flight" },

  run = function(c)
    local path = "db/cpu/2026/04/11/16/again.parquet"
    c.net:link("writer-1", "reader-1", { bandwidth = "10Mbit/s" })
    c:flush{ path = path, bytes = c.params.bytes }
    c:sleep("1s")
    c:flush{ path = path, bytes = "1MiB" }
    c:sleep("1m")
  end,
}

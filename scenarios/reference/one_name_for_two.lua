-- Two paths are registered, a..b and a_b. Arc's store replaces every ".." by "_" before it opens a file, so both paths
-- map to one file, which has the content that was written last.
return {
  name = "reference-one-name-for-two",
  about = "In Arc before 26.09.2, two different paths can map to one file on disk and overwrite "
    .. "each other.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "intact-bytes", phase2 = "intact-bytes", phase3 = "intact-bytes" },

  run = function(c)
    c:flush{ path = "db/cpu/a..b.parquet" }
    c:flush{ path = "db/cpu/a_b.parquet" }
    c:sleep("30s")
  end,
}

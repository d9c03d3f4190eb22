-- The manifest accepts a path that is not in canonical form, and the origin refuses to serve such a path. The file
-- stays registered and is never replicated.
return {
  name = "reference-never-replicable",
  about = "In Arc before 26.09.2, the manifest accepts paths that a fetch refuses, so those files are "
    .. "never replicated. `current` refuses to register them.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "converges", phase2 = "converges", phase3 = "converges" },

  run = function(c)
    c:flush{ path = "db/cpu//twice.parquet" }
    c:flush{ files = 1 }
    c:sleep("30s")
  end,
}

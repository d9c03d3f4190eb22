-- The manifest forgets deletions one by one, so it may remember only some of the sources of a merge.
return {
  name = "regression-merge-with-forgotten-source",
  about = "A merged file counts as missing if the node has only those of its sources that the manifest remembers.",
  cluster = { writers = 1, readers = 2, compactors = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local reader, folder = c:node("reader-1"), "db/cpu/2026/01/01/00/"
    for _, name in ipairs{ "b", "c", "d" } do c:flush{ path = folder .. name .. ".parquet", bytes = 1000 } end
    c:settle()
    reader:disk{ free = 0 }
    c:flush{ path = folder .. "a.parquet", bytes = 1000 }
    c:sleep("1s")
    c:compact{ inputs = 4 }
    for _, path in ipairs(c:flush{ files = 5, bytes = 1000 }) do
      c:sleep("100ms")
      c:delete(path)
    end
    c:sleep("100ms")
    reader:query() -- query-complete judges the node's count of missing files
  end,
}

-- A writer misses a merge, and flushes to the merged file's path. It then learns of the merge from
-- a snapshot. The run passes if the names of the sources sort after that of the merged file.
return {
  name = "limit-source-first-in-a-snapshot",
  about = "The checker reports rows as missing although a client's flush replaces them.",
  cluster = { writers = 2, compactors = 1, readers = 0, leader = "writer-2" },
  closing = "short",
  run = function(c)
    for _, name in ipairs{ "a", "b" } do
      c:node("writer-2"):flush{ path = "db/cpu/2026/04/11/16/" .. name .. ".parquet", bytes = 100 }
    end
    c:settle()
    c.net:isolate("writer-1")
    local merged = assert(c:compact{ inputs = 2 })
    c:truncate_log()
    c:node("writer-1"):flush{ path = merged, bytes = 100 }
    c.net:heal()
    c:sleep("10s")
  end,
}

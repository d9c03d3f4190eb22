-- The reader pulls the new file before the removal of the old one is due.
return {
  name = "relisted-file-is-verified",
  about = "arc-27.01 hashes its copy of a path that was deleted and registered again, and keeps a correct one.",
  cluster = { writers = 1, readers = 1, release = "arc-27.01" },
  closing = "short",
  run = function(c)
    local path = "db/cpu/2026/01/01/00/a.parquet"
    c:flush{ path = path, bytes = 1000 }
    c:settle("1m")
    c:delete(path)
    c:flush{ path = path, bytes = 2000 }
    c:sleep("10s")
    c:check(c:node("reader-1"):stats().pulled == 2, "the reader does not pull each version once")
  end,
}

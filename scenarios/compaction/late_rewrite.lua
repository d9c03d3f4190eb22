-- A writer that is cut off rewrites two files. Meanwhile the others merge one of them and delete the other. The new
-- versions come too late: they would bring back deleted rows, or duplicate those of the merged file. The writer finds
-- that out when it reconnects, or when it restarts after a crash.
return {
  name = "compaction-late-rewrite",
  about = "An isolated writer rewrites files that others merge or delete. The late rewrites are refused, "
    .. "so no row is duplicated or restored.",
  params = { dies = false },
  cluster = { writers = 2, readers = 1, compactors = 1 },
  expect = { lost = 1 }, -- the rewrite of the merged file

  run = function(c)
    local late = c:node("writer-2")
    local deleted = late:flush{ files = 1, measurement = "mem" }[1]
    local merged = late:flush{ files = 3, measurement = "cpu" }
    c:settle("1m")
    c.net:isolate("writer-2")
    late:rewrite(deleted, { bytes = "90KiB" })
    late:rewrite(merged[2], { bytes = "90KiB" })
    c:delete(deleted)
    c:compact{ inputs = 3 }
    if c.params.dies then
      late:kill{ host = false }
      late:start()
    end
    c.net:heal()
    c:sleep("1m")
    c:check(#c:manifest() == 1, "the manifest has " .. #c:manifest() .. " files instead of only the merged one")
    c:check(not late:has(deleted) and not late:has(merged[2]), "a late version is still on the disk")
  end,
}

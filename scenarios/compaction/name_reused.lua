-- One file is merged and another is deleted, and new data is flushed under both names at once. The readers still have the
-- old copies then: one gets the new files over a slow link, and the other was cut off and learns everything from a
-- snapshot. Neither may read an old copy beside the merged file, or show the deleted rows again.
return {
  name = "compaction-name-reused",
  about = "The paths of a merged and a deleted file are reused for new files. Queries never read the old copies again.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer, slow, absent = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local merged = writer:flush{ files = 2, bytes = "1KiB" }[1]
    local deleted = writer:flush{ bytes = "1KiB", measurement = "mem" }[1]
    c:settle("1m")
    c.net:isolate(absent)
    c:compact{ inputs = 2 }
    c.net:link(slow, "all", { bandwidth = "8Mbit/s" })
    c:delete(deleted)
    for _, path in ipairs{ merged, deleted } do writer:flush{ path = path, bytes = "1MiB" } end
    c:sleep("10s")
    writer:rewrite(merged)
    c:sleep("5s")
    c:truncate_log()
    c.net:heal()
    c:settle("1m")
    for _, reader in ipairs{ slow, absent } do
      c:check(reader:query{}.missing == 0, reader.id .. " lacks a file")
    end
  end,
}

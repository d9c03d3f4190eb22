-- A writer is down while retention deletes one of its files and the log is truncated. Right after its start it writes
-- that file again. Then the snapshot arrives, with the deletion of the old version. If that were applied to the new
-- version, the registration would be cancelled and the only copy of the new rows removed.
return {
  name = "storage-written-after-a-deletion-unheard-of",
  about = "A restarted writer flushes a path before it learns that the old version was deleted. The new "
    .. "file is kept and registered.",
  cluster = { writers = 2, readers = 2 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-2")
    local path = "db/cpu/2026/04/11/16/again.parquet"
    c:flush{ files = 3, bytes = "10KiB" }
    writer:flush{ path = path, bytes = "64KiB" }
    c:settle("1m")
    writer:kill{}
    c:delete(path)
    c:sleep("5s")
    c:truncate_log()
    c.net:isolate(writer) -- the snapshot must not come first
    writer:start()
    writer:flush{ path = path, bytes = "32KiB" }
    c:sleep("1s")
    c.net:heal()
    c:settle("3m")
    c:sleep("1m") -- longer than the grace period before deleted files are removed
    c:check(writer:has(path), "the writer removed what it wrote after the deletion")
    c:check(c:node("reader-1"):has(path), "the new version was never registered")
  end,
}

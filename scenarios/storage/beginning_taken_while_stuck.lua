-- A reader has partial downloads of two large files when its disk hangs and one of the files is deleted. That frees the
-- worker for the other file, which is deleted too while its holder does not answer. So a second removal starts while
-- the first is still pending. A node that treated this as an internal error would crash.
return {
  name = "storage-beginning-taken-while-stuck",
  about = "Two files with partial downloads are deleted while the reader's disk hangs. The overlapping "
    .. "removals do not crash the node.",
  phase = 3,
  cluster = {
    writers = 1,
    readers = 1,
    consensus = { kind = "ideal", delay = "5ms..50ms" },
    config = { replication_pull_workers = 1, replication_fetch_timeout_ms = 20000 },
  },
  closing = "short",
  limit = "1h",

  run = function(c)
    local reader, writer = c:node("reader-1"), c:node("writer-1")
    c.net:link(writer, reader, { bandwidth = "300kbit/s" }) -- four minutes for a file, and a pull has one
    local kept = c:flush{ files = 1, bytes = "8MB" }[1]
    c:sleep("50s")
    local held = c:flush{ files = 1, bytes = "8MB" }[1]
    c:wait(function() return reader:stats().failed == 1 end, "2m", "the first pull runs out of attempts")
    c:sleep("18s")
    reader:disk{ stuck = "5m" }
    c:sleep("1s")
    c:delete(held)
    c.net:blackhole(writer)
    c:sleep("24s") -- the disk check of the first file times out, and its holder is dialled
    c:delete(kept)
    c:sleep("10s")
    c:check(reader:up(), "the reader crashed")
    c:check(reader:stats().obsolete == 2, "the pulls of the deleted files did not end")
    c.net:heal()
    reader:disk{}
    c:settle("5m")
  end,
}

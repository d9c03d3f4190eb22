-- A pull fails after a part of its file has arrived, and keeps that part for the next pull. Before that starts, the
-- file is rewritten with a larger size. The peer and the path are the same, but the content is not.
return {
  name = "fetch-rewritten-between-two-pulls",
  about = "A file is rewritten after a pull has left a partial download. The next pull does not resume from the old version's data.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    writer:hostile{ kind = "short-body", after_bytes = "100KiB" }
    local path = writer:flush{ bytes = "1MiB" }[1]
    c:wait(function() return reader:stats().failed > 0 end, "30s", "the pull uses up its attempts")
    c.net:refuse(writer) -- A pull that has made progress is repeated at once, and this one must make none.
    c:wait(function() return reader:stats().failed > 1 end, "30s", "the next pull fails too")
    c.net:refuse(writer, false)
    local before = reader:stats()
    c:check(before.resumed > 0, "no part was kept, so the run proves nothing")
    writer:hostile(nil)
    writer:rewrite(path, { bytes = "2MiB" })
    c:settle("1m")
    local after = reader:stats()
    c:check(after.resumed == before.resumed, "the new version resumed a partial download of the old one")
    c:check(after.checksum_mismatch == 0, "an honest peer's data was counted as a checksum mismatch")
  end,
}

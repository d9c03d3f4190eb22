-- The transfer of a large file breaks off while the reader receives no log entries for a few seconds. Meanwhile the
-- writer rewrites the file, much smaller. The reader resumes at an offset beyond the new end of the file. The
-- server must report that instead of sending data. The reader must discard the bytes of the old version, and fetch
-- the new one when the log arrives.
return {
  name = "fetch-shrunk-while-fetched",
  about = "A file shrinks while its transfer is interrupted. The attempt to resume beyond its end is refused, "
    .. "and the new version arrives intact.",
  phase = 3,
  params = { bytes = "2MiB", break_at = "1MiB" },
  cluster = { writers = 1, readers = 2, config = { raft_election_timeout = 10000 } },
  closing = "short",
  breaks = { arc = "converges", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c.net:refuse("reader-2") -- nobody else to ask
    local path = writer:flush{ files = 1, bytes = c.params.bytes }[1]
    writer:hostile{ kind = "close-early", after_bytes = c.params.break_at, for_ = "1s" }
    c:wait(function() return reader:stats().body_bytes > 0 end, "10s", "a transfer has begun")
    local deaf = c:attacker{ on_path = { writer, reader } }
    deaf:drop{ type = "AppendEntries", to = reader, for_ = "5s" }
    writer:rewrite(path, { bytes = "1KiB" })
    c:sleep("5s")
    local stats = reader:stats()
    c:check(stats.bad_offset_server > 0, "no attempt resumed beyond the end of the new version, so the run proves nothing")
    c:check(stats.checksum_mismatch == 0, "data of the old version was mixed with the new one")
    c:check(reader:sha256(path) == nil, "a part of the replaced version is visible")
    c.net:heal()
    c:settle("3m")
    c:check(reader:sha256(path) == writer:sha256(path), "the new version did not arrive")
  end,
}

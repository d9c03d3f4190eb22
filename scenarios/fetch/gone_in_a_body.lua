-- One file is deleted and another is rewritten during their slow transfer to a reader that receives no log entries. The
-- reader would download them to the end, so the server has to stop sending.
return {
  name = "fetch-gone-in-a-body",
  about = "Files are deleted or rewritten during their transfer. The server stops sending them, even though the reader has not learned of the change.",
  cluster = { writers = 1, readers = 2, config = { raft_election_timeout = 20000 } },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local size = 2 * 1024 * 1024
    c.net:link(writer, reader, { bandwidth = "500KiB/s" })
    local paths = writer:flush{ files = 2, bytes = size }
    c:sleep("1s")
    c:attacker{ on_path = { writer, reader } }:drop{ type = "AppendEntries", to = reader, for_ = "10s" }
    c:delete(paths[1])
    writer:rewrite(paths[2], { bytes = "1KiB" })
    c:sleep("10s")
    c:check(reader:stats().body_bytes > 0, "no transfer was in progress, so the run proves nothing")
    c:check(reader:stats().pulled == 0, "a version was sent to its end after it had left the manifest")
    c:settle("2m")
  end,
}

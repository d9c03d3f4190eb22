-- A file that is larger than any socket buffer goes to two slow readers, and one of them is killed meanwhile. The writer
-- must continue to send whenever the socket has room, and must survive writing to the closed connection.
return {
  name = "ports-slow-receivers",
  about = "A large file is sent to two slow readers, and one is killed during the transfer. The other receives it at the link's rate.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer, slow, dying = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    c.net:link(writer, { slow, dying }, { bandwidth = "4MiB/s" })
    local path = writer:flush{ bytes = "24MiB" }[1]
    c:sleep("2s")
    dying:kill{ host = false }
    c:wait(function() return slow:has(path) end, "10s", "the slow reader gets the file")
    dying:start()
  end,
}

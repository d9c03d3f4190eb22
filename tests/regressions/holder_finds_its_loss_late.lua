-- Both readers have silently lost a file, and their disks stall. One notices the loss just after
-- it has answered the stopping writer, and the answer of the other is still on its way.
return {
  name = "holder-finds-its-loss-late",
  about = "A stopping node does not rely on two unverified copies while a peer fetches the file.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, near, far = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local path = writer:flush{ bytes = "500KiB" }[1]
    c:settle()
    c.net:link(writer, near, { bandwidth = "200kB/s" })
    c.net:link(writer, far, { latency = "200ms" })
    near:remove(path)
    far:remove(path)
    near:disk{ stuck = "2850ms" }
    far:disk{ stuck = "20s" }
    writer:stop{}
    c:check(near:has(path), "the writer has stopped with the only copy")
    writer:start()
  end,
}

-- A writer stops while it sends a large file over a slow link. Another node has the file, so no handover is needed: the
-- transfer is cut, and the reader asks that node. Continuing it would keep a connection open beyond the stop.
return {
  name = "fetch-stopped-in-a-body",
  about = "A node stops while it serves a large file. It aborts the transfer, and the reader asks another peer at once.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer, slow, quick = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    c.net:link(writer, slow, { bandwidth = "100kB/s" })
    local path = writer:flush{ bytes = "4MiB" }[1]
    c:sleep("2s")
    c:check(quick:has(path) and not slow:has(path), "no transfer is in progress, so the run proves nothing")
    writer:stop{}
    c:wait(function() return slow:has(path) end, "5s", "the reader has the file from the other reader")
    writer:start()
  end,
}

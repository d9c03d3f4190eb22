-- A leader commits its rewrite of a file and is cut off before the reader learns of that. It restarts from a snapshot
-- that lists the former version. Its disk has the only copy of the rewrite, and fails to look the file up.
return {
  name = "stat-fails-before-the-barrier",
  about = "Before its barrier a node does not pull a file that it failed to look up.",
  cluster = { readers = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c:transfer_leader(writer)
    local path = writer:flush{ bytes = "10KiB" }[1]
    c:settle()
    c:snapshot(writer)
    c:check(writer:rewrite(path, { bytes = "20KiB" }), "the rewrite is not committed")
    c.net:isolate(writer)
    c:sleep("2s") -- the note of the flush is removed
    writer:kill{}
    c.net:heal()
    writer:disk{ stat_error = 1 }
    writer:start()
    c:sleep("3s")
    writer:disk{}
  end,
}

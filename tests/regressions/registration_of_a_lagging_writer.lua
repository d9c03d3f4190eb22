-- A writer cannot store the leader's snapshot, so it does not see its registration and keeps
-- repeating it. The leader confirms each repetition, and a client deletes the file meanwhile.
return {
  name = "registration-of-a-lagging-writer",
  about = "A writer that lags behind the log does not register a deleted file as a new one.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    c.net:isolate(writer)
    local path = writer:flush{ bytes = 100 }[1]
    writer:disk{ full = true }
    leader:flush{ files = 3, bytes = 100 }
    c:sleep("1s")
    c:truncate_log()
    c.net:heal()
    assert(c:wait_event("file-registered", { node = leader }))
    leader:propose{ type = "DeleteFile", path = path }
    c:sleep("2m")
  end,
}

-- A writer whose disk has no timestamps dies after its flush is committed, but before it has removed the note. The
-- file is deleted while the writer is down.
return {
  name = "flush-recovered-without-timestamps",
  about = "A restart does not register a deleted flush again on a disk without timestamps.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    writer:disk{ no_timestamps = true }
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c:go(function() writer:flush{ path = path, bytes = 200 } end)
    c:wait(function() return c:manifest()[1].size_bytes == 200 end)
    writer:kill()
    c:node("writer-1"):propose{ type = "DeleteFile", path = path }
    c:truncate_log()
    writer:start()
    c:sleep("15s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}

-- A writer dies after its rewrite is committed, but before it has removed the note. The file is deleted, and a pod
-- with another name takes over the volume.
return {
  name = "flush-recovered-under-another-name",
  about = "A node does not register a flush again that the former owner of its volume has registered.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c:go(function() writer:flush{ path = path, bytes = 200 } end)
    c:wait(function() return c:manifest()[1].size_bytes == 200 end)
    writer:kill()
    c:node("writer-1"):propose{ type = "DeleteFile", path = path }
    c:truncate_log()
    writer:replace{ volume = "keep" }
    c:sleep("30s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}

-- A writer whose disk has no timestamps begins to rewrite a flush that it has not proposed yet. That flush is
-- registered and deleted while the rewrite is being stored.
return {
  name = "rewrite-without-timestamps",
  about = "A rewrite of a deleted flush is refused on a disk without timestamps.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { registrar_window = 1 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    writer:disk{ no_timestamps = true }
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c.net:isolate(writer, { for_ = "500ms" })
    writer:flush{ bytes = 100 } -- this one fills the registrar's window
    writer:flush{ path = path, bytes = 200 }
    writer:disk{ slow = "500ms" }
    c:go(function() writer:rewrite(path) end)
    c:wait(function() return c:manifest()[1].size_bytes == 200 end)
    c:node("writer-1"):propose{ type = "DeleteFile", path = path }
    writer:disk{ slow = false }
    c:sleep("15s")
    c:check(#c:manifest() == 1, "the rewrite of the deleted file is registered")
  end,
}

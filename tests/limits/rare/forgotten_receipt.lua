-- A writer is killed before it learns that its flush is registered, and a client deletes the file.
-- The manifest then forgets the deletion, and 64 other origins displace the writer's receipts.
return {
  name = "limit-forgotten-receipt",
  about = "A returning writer registers a deleted file that the manifest has forgotten.",
  cluster = { writers = 3, readers = 0, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer, other = c:node("writer-2"), c:node("writer-3")
    local path = writer:flush{ bytes = 100 }[1]
    assert(c:wait_event("file-registered", { node = "writer-1" }))
    writer:kill()
    c:delete(path)
    for _ = 1, 65 do
      c:delete(other:flush{ bytes = 100 }[1])
      other = other:replace{ volume = "keep", grace = 0 }
      c:wait(function() return other:ready() end)
    end
    c:truncate_log()
    writer:start()
  end,
}

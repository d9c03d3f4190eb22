-- A writer is killed before it can remove the note of a registered file, which is then deleted and forgotten. The next
-- process has applied all of that by the time it can read the note.
return {
  name = "note-outlives-its-registration",
  about = "A leftover flush note does not bring back a file whose registration is in the log.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:check(c:wait_event("file-registered", { node = c:node("writer-1") }), "the flush is not registered")
    writer:kill()
    local others = c:node("writer-1"):flush{ files = 12, bytes = 100 }
    c:sleep("2s")
    c:delete(path)
    for _, other in ipairs(others) do c:delete(other) end
    writer:disk{ list_error = 1 }
    writer:start()
    c:sleep("10s")
    writer:disk{}
    c:sleep("10s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}

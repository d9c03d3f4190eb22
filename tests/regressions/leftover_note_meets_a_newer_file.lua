-- A writer is killed before it learns that its flush is registered. Another writer then replaces the file so often that
-- the snapshot from which the first one recovers has forgotten that registration.
return {
  name = "leftover-note-meets-a-newer-file",
  about = "A leftover flush note does not replace a newer file.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:check(c:wait_event("file-registered", { node = leader }), "the flush is not registered")
    writer:kill()
    for size = 1, 12 do
      leader:flush{ path = path, bytes = size }
      c:sleep("1s")
    end
    c:truncate_log()
    writer:start()
    c:sleep("20s")
    c:check(c:manifest()[1].size_bytes == 12, "the old version is registered again")
  end,
}

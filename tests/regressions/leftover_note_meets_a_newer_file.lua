-- A writer is killed before it learns that its flush is registered. So many other writers then replace the file that
-- the snapshot from which the first one recovers has neither a record nor a receipt of that registration.
local VERSIONS = 66 -- The manifest keeps the receipts of 64 origins.

return {
  name = "leftover-note-meets-a-newer-file",
  about = "A leftover flush note does not replace a newer file.",
  cluster = { writers = 3, readers = 2, leader = "writer-1",
    limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:check(c:wait_event("file-registered", { node = leader }), "the flush is not registered")
    writer:kill()
    local other = c:node("writer-3")
    for size = 1, VERSIONS do
      other:flush{ path = path, bytes = size }
      c:sleep("1s")
      other = other:replace{}
      repeat c:sleep("1s") until other:ready()
    end
    c:truncate_log()
    writer:start()
    c:sleep("20s")
    c:check(c:manifest()[1].size_bytes == VERSIONS, "the old version is registered again")
  end,
}

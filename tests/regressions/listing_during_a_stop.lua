-- A writer without catch-up lists its disk while it stops. It still has the copy of a file whose deletion is
-- forgotten.
return {
  name = "listing-during-a-stop",
  about = "A stopping node does not record that its disk has no copy of a deleted file while it has one.",
  cluster = {
    writers = 2,
    readers = 1,
    leader = "writer-1",
    limits = { deletion_memory = 8 },
    config = { replication_catchup_enabled = false },
  },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local leader = c:node("writer-1")
    local kept = c:flush{ bytes = 100 }[1]
    c:settle()
    writer:disk{ sync_error = 1 }
    local deletions = {}
    for index, path in ipairs(c:flush{ files = 8, bytes = 100 }) do
      deletions[index] = { type = "DeleteFile", path = path }
    end
    c:sleep("100ms")
    leader:propose{ type = "DeleteFile", path = kept }
    leader:propose{ type = "BatchFileOps", ops = deletions }
    c:sleep("100ms")
    writer:disk{}
    c.net:isolate(writer, { for_ = "2s" })
    c:go(function() writer:stop() end)
    c:sleep("1900ms")
    writer:kill{ host = false }
    local later = leader:flush{ bytes = 100 }[1]
    c:sleep("1s")
    c:delete(later)
    c:truncate_log()
    writer:start()
    c:sleep("20s")
    c:check(#c:manifest() == 0, "a deleted file is registered again")
  end,
}

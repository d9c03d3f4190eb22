-- A writer rewrites its flush as soon as that is registered. The rewrite reaches the leader while a
-- deletion of the file is in the log, but not applied. So many deletions follow that only a receipt
-- of the flush remains.
return {
  name = "rewrite-behind-a-large-deletion",
  about = "A rewrite of a new file does not undo a deletion that precedes it.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local paths = leader:flush{ files = 8, bytes = 100 }
    c:settle()
    local rewritten = writer:flush{ bytes = 100 }[1]
    local is_refused
    c:go(function() is_refused = not writer:rewrite(rewritten) end)
    local deletions = {}
    for index, path in ipairs(paths) do deletions[index] = { type = "DeleteFile", path = path } end
    assert(c:wait_event("file-registered", { node = writer }))
    c:go(function() leader:propose{ type = "DeleteFile", path = rewritten } end)
    c:sleep("1ms")
    leader:propose{ type = "BatchFileOps", ops = deletions }
    c:sleep("15s")
    c:check(is_refused and #c:manifest() == 0, "the rewrite has undone the deletion")
  end,
}

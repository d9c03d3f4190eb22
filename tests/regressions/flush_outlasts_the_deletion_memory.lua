-- While a writer with unregistered flushes is down, the cluster deletes more files than its manifest remembers.
return {
  name = "flush-outlasts-the-deletion-memory",
  about = "A flush is registered however many deletions its writer has missed, and the deleted files are not.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local expired = writer:flush{ files = 20, bytes = 100 }
    c:settle()
    c.net:isolate(writer)
    local paths = writer:flush{ files = 2, bytes = 200 }
    writer:flush{ path = paths[2], bytes = 300 }
    paths[3] = writer:flush{ path = "db/cpu/2026/01/01/00/signed.parquet", bytes = 200, request_id = 1 }[1]
    writer:kill{ host = true }
    for _, path in ipairs(expired) do c:delete(path) end
    c:truncate_log()
    c.net:heal()
    writer:start()
    c:sleep("30s")
    for _, path in ipairs(paths) do c:check(c:node("reader-1"):has(path), "a flush is not replicated") end
    c:check(#c:manifest() == #paths, "a deleted file is registered again")
  end,
}

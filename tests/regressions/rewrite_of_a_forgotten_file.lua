-- A writer that is cut off rewrites a file, and later gets a snapshot that has forgotten the file's deletion. The
-- refused rewrite must not be recovered as a new file, neither by this process nor by the next.
return {
  name = "rewrite-of-a-forgotten-file",
  about = "A stale rewrite does not bring back a file whose deletion is forgotten.",
  cluster = { writers = 2, readers = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local paths = c:node("writer-1"):flush{ files = 20, bytes = 100 }
    c:settle()
    c.net:isolate(writer, { for_ = "15s" })
    writer:rewrite(paths[1])
    for _, path in ipairs(paths) do c:delete(path) end
    c:truncate_log()
    c:check(c:wait_event("snapshot-installed", { node = writer }), "the writer installs no snapshot")
    c:sleep("3s")
    writer:kill{ host = false }
    writer:start()
    c:sleep("30s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}

-- A writer installs a snapshot that has forgotten the deletions of its files, and is killed before it has judged them.
-- Its next process must not take the copies for unregistered flushes.
return {
  name = "killed-after-a-forgetful-snapshot",
  about = "A crash after a snapshot install does not bring back files whose deletions are forgotten.",
  cluster = { writers = 2, readers = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local paths = c:node("writer-1"):flush{ files = 20, bytes = 100 }
    c:settle()
    writer:kill()
    for _, path in ipairs(paths) do c:delete(path) end
    c:truncate_log()
    c:sleep("5s")
    writer:start()
    c:check(c:wait_event("snapshot-installed", { node = writer }), "the writer installs no snapshot")
    writer:kill{ host = false }
    writer:start()
    c:sleep("20s")
    c:check(#c:manifest() == 0, "deleted files are registered again")
  end,
}

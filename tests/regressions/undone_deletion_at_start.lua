-- A reader's snapshot holds the deletion of a path that was flushed again. A forced cluster undoes both the deletion and
-- the new registration, so the removal that the snapshot asks for at the start must not take the new file.
return {
  name = "undone-deletion-at-start",
  about = "A starting node drops a pending removal whose deletion a forced cluster has undone.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, survivor, reader = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    survivor:kill()
    local path = writer:flush{ bytes = 100 }[1]
    c:sleep(1)
    c:delete(path)
    c:sleep(1)
    c:snapshot(reader)
    c:sleep(1)
    writer:flush{ path = path, bytes = 200 }
    c:sleep(1)
    writer:kill()
    reader:kill()
    survivor:start{ force_new_cluster = true }
    c:sleep(3)
    reader:start()
    c:sleep(3)
    writer:start()
    c:wait(function() return survivor:has(path) end, "1m", "the file that was flushed again")
  end,
}

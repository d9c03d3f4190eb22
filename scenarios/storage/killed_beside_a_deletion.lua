-- A killed writer has two files on its disk. One was never registered. The other was, and retention deletes it while
-- the writer is down; then the log is truncated. On the disk they look the same: a file that the manifest does not
-- list. The first has to be registered, and the second must not come back.
return {
  name = "storage-killed-beside-a-deletion",
  about = "A killed writer has an unregistered file and one that is deleted while it is down. After its "
    .. "restart it registers only the first.",
  params = { down = "5m" },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { arc = "no-resurrection", phase3 = "nothing-forgotten", phase2 = "converges" },

  run = function(c)
    local writer = c:node("writer-2")
    local old = writer:flush{ bytes = "20KiB" }[1]
    c:settle("1m")
    c.net:isolate(writer)
    local new = writer:flush{ bytes = "30KiB" }[1]
    c:sleep("10ms") -- A message that is still on its way would arrive after the heal.
    writer:kill{ host = false }
    c.net:heal()
    c:delete(old)
    c:flush{ files = 3, bytes = "1KiB" }
    c:sleep(c.params.down)
    c:truncate_log()
    writer:start()
    c:settle("2m")
    c:sleep("1m")
    local is_listed = {}
    for _, entry in ipairs(c:manifest()) do is_listed[entry.path] = true end
    c:check(is_listed[new], "the file that was stored last is not registered")
    c:check(not is_listed[old], "the deleted file is registered again")
    c:check(c:node("reader-2"):has(new) and not writer:has(old), "the new file is missing from a disk, or the deleted one is still there")
  end,
}

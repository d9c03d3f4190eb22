-- A reader without catch-up is killed while it still has the sources of a merge, and its merged file is damaged. It
-- restarts from an old snapshot, is ready at once, and learns of the merge before it has verified that file.
return {
  name = "damaged-merge-without-catchup",
  about = "A node without catch-up replaces a merged file that was damaged before its start.",
  cluster = { writers = 1, readers = 2, leader = "writer-1",
    config = { replication_catchup_enabled = false } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    c:snapshot(reader)
    c:go(function() c:compact{ inputs = 2 } end)
    c:check(c:wait_event("download-published", { node = reader }), "the reader does not fetch the output")
    c:wait(function() return #c:manifest() == 1 end)
    local output = c:manifest()[1].path
    reader:corrupt(output)
    reader:kill()
    c:flush{ bytes = 100 }
    c:sleep("1s")
    c:truncate_log()
    reader:start()
    c:wait(function() return reader:has(output) end)
  end,
}

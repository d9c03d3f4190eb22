-- A reader applies a merge from the log, but cannot fetch the merged file. Later deletions make the
-- manifest forget the merge, so queries no longer read the source.
return {
  name = "regression-merge-forgotten-during-its-download",
  about = "A node is unready while it lacks the output of a merge that it has forgotten.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    c:flush{ bytes = "100kB" }
    c:settle()
    c.net:link({ "writer-1", "reader-1" }, reader, { bandwidth = "4kB/s" })
    local merged = assert(c:compact{ inputs = 1 })
    for _, path in ipairs(c:flush{ files = 9, bytes = 20 }) do c:delete(path) end
    c:wait(function() return not reader:ready() end, "20s", "the reader catches up again")
    c:wait(function() return reader:ready() end, "5m", "the reader is ready")
    c:check(reader:has(merged), "the ready reader lacks the merged file")
  end,
}

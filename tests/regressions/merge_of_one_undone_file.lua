-- A writer merges a single file, and joins a forced cluster whose log lacks that file. It gives the merge up, because
-- disk errors delay the new registration of the source.
return {
  name = "merge-of-one-undone-file",
  about = "A node may remove the output of a failed merge while it keeps the source.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, survivor = c:node("writer-1"), c:node("reader-1")
    survivor:kill{ host = false }
    local path = writer:flush{ bytes = 100 }[1]
    c:sleep("1s")
    c:node("reader-2"):kill{ host = false }
    c:go(function() c:compact{ inputs = 1 } end)
    c:check(c:wait_event("merge-progress", { node = writer }), "the merge does not begin")
    c:sleep("10ms")
    writer:disk{ read_error = 1, stat_error = 1 }
    survivor:start{ force_new_cluster = true }
    c:sleep("5s")
    writer:disk{}
    c:wait(function() return survivor:has(path) end, "2m", "the source is registered again")
  end,
}

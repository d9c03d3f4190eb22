-- Rewrites make the manifest forget former registrations, while it still remembers a merge. A
-- reader that lacks the merged file can read its source, until deletions displace the merge too.
---@type replisim.Scenario
return {
  name = "replacements-forgotten-before-a-merge",
  about = "A node without a merged file is ready for as long as it remembers the merge.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-2")
    c:flush{ bytes = "100kB" }
    c:settle()
    c.net:link({ writer, "reader-1" }, reader, { bandwidth = "4kB/s" })
    local merged = assert(c:compact{ inputs = 1 })
    local paths = c:flush{ files = 9, bytes = 20 }
    for _, path in ipairs(paths) do writer:rewrite(path, {}) end
    c:sleep("8s")
    c:check(not reader:has(merged), "the merged file has arrived too early for this test")
    c:check(reader:ready(), "the reader is unready, although it remembers the merge")
    for _, path in ipairs(paths) do c:delete(path) end
    c:wait(function() return not reader:ready() end, "20s", "the reader catches up again")
  end,
}

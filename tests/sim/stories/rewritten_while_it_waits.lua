-- An isolated writer rewrites its copy of a pending merge output. The other nodes complete the merge and delete the
-- output. While the writer later applies those two log entries, its rewritten copy is briefly readable. The path was
-- never reused, so the property `rows-stay` must not report that copy as outdated.
return {
  name = "rewritten-while-it-waits",
  about = "A lagging node may read its own rewrite of a merged file until it applies the deletion.",
  cluster = { writers = 2, compactors = 1, readers = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    c:transfer_leader(c:node("writer-1"))
    local output
    c:go(function() output = c:compact{ inputs = 2 } end)
    while #writer:files() < 3 do c:sleep("100us") end
    c.net:isolate(writer)
    c:wait(function() return output ~= nil end, "1m", "the merge is in force")
    writer:rewrite(output)
    c:delete(output)
    c.net:heal()
    c:wait(function() return not writer:has(output) end, "2m", "the rewrite is removed")
  end,
}

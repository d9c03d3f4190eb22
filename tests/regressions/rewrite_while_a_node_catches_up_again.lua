-- A reader catches up again, because its manifest has forgotten a merge. The merged file is
-- rewritten while the reader publishes it. The end of that pull must not end the reader's wait.
---@type replisim.Scenario
return {
  name = "rewrite-while-a-node-catches-up-again",
  about = "A node that catches up again waits for a version that replaces the one it has pulled.",
  cluster = { writers = 1, readers = 2, voters = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-2")
    c:flush{ bytes = "100kB" }
    c:settle()
    c.net:link({ "writer-1", "reader-1" }, reader, { bandwidth = "25kB/s" })
    local merged = assert(c:compact{ inputs = 1 })
    for _, path in ipairs(c:flush{ files = 9, bytes = 20 }) do c:delete(path) end
    c:wait(function() return not reader:ready() end, "20s", "the reader catches up again")
    c:sleep("500ms") -- Only the merged file is still being downloaded.
    reader:disk{ uninterruptible = "150ms" } -- The reader learns of a commit within 100 ms.
    assert(c:wait_event("download-verified", { node = reader }))
    writer:rewrite(merged, {})
    assert(c:wait_event("ready", { node = reader }))
    c:check(reader:has(merged), "the reader is ready with the replaced version")
  end,
}

-- A writer begins to remove the source of a merge while it has the merged file. Before its slow
-- disk has done so, its own rewrite replaces that file, and loses to another writer's rewrite.
-- `last-copy` must not take this removal for one that makes room for a missing merged file.
return {
  name = "rewrite-loses-during-a-removal",
  about = "A node may remove the source of a merged file that it is rewriting.",
  cluster = { writers = 2, readers = 1, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local winner, loser = c:node("writer-1"), c:node("writer-2")
    local source = c:flush{ bytes = 100 }[1]
    c:settle()
    c:go(function() c:compact{ inputs = 1 } end)
    local _, merged = assert(c:wait_event("merge-complete", { node = loser }))
    c.net:isolate(loser)
    c.net:refuse(winner) -- Only the winner will have its version.
    loser:disk{ slow = "100ms" }
    c:sleep("150ms") -- The rewrite takes 400 ms, and the removal begins 500 ms after the merge.
    c:go(function()
      assert(c:wait_event("file-removed", { node = loser }))
      c:sleep("10ms") -- The reader removes its copy of the source too.
      assert(winner:rewrite(merged, { bytes = 60 }))
    end)
    c:go(function() loser:rewrite(merged, { bytes = 50 }) end)
    assert(c:wait_event("flush-queued", { node = loser }))
    c:check(loser:has(source), "the removal has ended before the rewrite")
    c:wait(function() return not loser:has(source) end, "100ms", "the source is removed")
    c:sleep("1s") -- The reader tries to fetch the winner's version.
  end,
}

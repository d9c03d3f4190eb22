-- A writer is about to take over a reader's vote, and is cut off just before. The leader has not noticed yet, and the
-- reader helps to commit the promotion. If the reader lost its vote now, the majority would depend on a node that is
-- unreachable and does not even know that it votes.
return {
  name = "rotation-cut-off-before-its-vote",
  about = "A node is cut off just before it takes over a vote. The old voter keeps its vote meanwhile, so registrations continue.",
  cluster = { writers = 1, readers = 1, voters = 2 },
  closing = "short",

  run = function(c)
    local first, second = c:node("writer-1"), c:add{ role = "writer" }
    c:wait(function() return second:ready() end, "10s", "the second writer joins")
    c:sleep("9500ms") -- votes move after ten seconds without a change
    c.net:isolate(second)
    c:sleep("5s")
    first:flush{}
    c:wait(function() return #c:manifest() == 1 end, "5s", "a file is registered without the second writer")
    c.net:heal()
    c:wait(function() return #c:nodes{ role = "reader", votes = true } == 0 end, "30s", "the vote moves to the second writer")
  end,
}

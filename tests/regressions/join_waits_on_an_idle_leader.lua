-- After a long pause a node of Arc receives no log, and joins again and again. The leader tries to give it a vote, and
-- each join waits for that change.
return {
  name = "join-waits-on-an-idle-leader",
  about = "no-leaks does not take a pending join for a leaked request.",
  cluster = { writers = 3, readers = 1, releases = { ["reader-1"] = "arc" } },
  closing = "short",
  expect = { judge = "current" },
  run = function(c)
    c:node("reader-1"):pause("30s")
    c:sleep("111s") -- The final checks follow two minutes later, during such a join.
  end,
}

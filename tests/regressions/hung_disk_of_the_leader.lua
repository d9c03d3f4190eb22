-- The leader's own disk hangs, and a follower is replaced. The leader still commits through its two followers, but the
-- one that stays could commit nothing alone. A reader can take over a vote.
return {
  name = "hung-disk-of-the-leader",
  about = "A leader that stores nothing does not count itself when it lets a voter leave.",
  cluster = { writers = 3, readers = 1, voters = 3, leader = "writer-1" },
  closing = "short",
  expect = { at_most = { no_leader = "3s" } },
  run = function(c)
    c:settle()
    c:node("writer-1"):disk{ stuck = "100s" }
    c:node("writer-2"):stop()
    c:check(c:node("writer-3"):flush{ bytes = 100 }[1] ~= nil, "the remaining writer stores no file")
    c:wait(function() return #c:manifest() == 1 end, "10s", "the file is registered")
    c:sleep("100s")
    c:node("writer-2"):start()
  end,
}

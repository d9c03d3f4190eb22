-- A cluster of one grows, and the new pod is cut off in the moment in which the leader gives it a vote. The leader needs
-- that vote from then on, while the new pod's log does not say yet that it has one.
return {
  name = "rotation-second-pod-cut-off",
  about = "A second node is cut off just as it gets its vote. When it reconnects, the two nodes elect a leader.",
  cluster = { writers = 1, readers = 0 },
  closing = "short",

  run = function(c)
    local first, second = c:node("writer-1"), c:add{ role = "writer" }
    c:wait(function() return #c:nodes{ votes = true } == 2 end, "10s", "the leader gives the second node a vote")
    c.net:isolate(second, { for_ = "10s" })
    c:sleep("10s")
    c:wait(function() return second:ready() end, "1m", "the second node gets ready")
    first:flush{}
    c:settle("1m")
  end,
}

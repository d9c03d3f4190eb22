-- Two of three writers crash a minute apart, and each is replaced under a new name, as in a Deployment. Arc never takes a
-- vote from a silent node. After the second crash two of four voters run, so nobody leads, and nobody can join.
return {
  name = "reference-crashed-voter-keeps-its-vote",
  about = "In Arc a crashed node keeps its vote, so a cluster whose crashed pods return under new names loses its "
    .. "majority.",
  params = {},
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  breaks = { ["phase2.."] = "liveness" },
  source = "Stays in 27.01: coordinator.go removes a voter only in handleLeaveNotify and on an operator's request.",

  run = function(c)
    for _, id in ipairs{ "writer-3", "writer-2" } do
      c:node(id):replace{ identity = "new", volume = "lost", grace = 0, start_delay = "10s" }
      c:sleep("1m")
    end
    c:wait(function() return c:leader() ~= nil end, "2m", "the cluster has a leader")
  end,
}

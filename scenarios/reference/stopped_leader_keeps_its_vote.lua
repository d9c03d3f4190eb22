-- The leader of three writers is stopped gracefully and replaced under a new name, and then so is its successor. Only a
-- leader removes a node that leaves, so nobody removes the leader. After the second stop two of four voters run.
return {
  name = "reference-stopped-leader-keeps-its-vote",
  about = "In Arc a leader that stops gracefully keeps its vote, so a rollout under new names can end without a "
    .. "leader.",
  params = {},
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  breaks = { ["phase2.."] = "liveness" },
  source = "Stays in 27.01: coordinator.go, Stop and handleLeaveNotify.",

  run = function(c)
    for _ = 1, 2 do
      c:leader():replace{ identity = "new", volume = "lost", start_delay = "10s" }
      c:sleep("1m")
      c:wait(function() return c:leader() ~= nil end, "2m", "the cluster has a leader")
    end
  end,
}

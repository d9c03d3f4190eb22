-- One of three nodes is stopped gracefully, another loses its host, and the first comes back. In Arc the leave notice
-- removed a voter, so the quorum needs both remaining voters, and one of them is lost. There is no leader, although two
-- of three nodes are up with all their data.
return {
  name = "reference-leave-removes-voter",
  about = "In Arc, a graceful stop removes one of three voters, so one more failure costs the majority. "
    .. "`current` lets the returning node vote.",
  params = {},
  cluster = { writers = 3, readers = 0 },
  closing = "short",
  breaks = { ["arc.."] = "liveness" },
  source = "Stays in 27.01: coordinator.go, handleLeaveNotify.",

  run = function(c)
    local near, far = c:node("writer-2"), c:node("writer-3")
    c:flush{ files = 3 }
    c:settle("1m")
    near:stop{}
    c:sleep("10s")
    far:kill{ host = true }
    c:sleep("10s")
    near:start{}
    c:wait(function() return c:leader() ~= nil end, "2m", "the two running nodes elect a leader")
  end,
}

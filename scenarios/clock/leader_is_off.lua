-- The clock of the leader's host jumps by ten minutes. Consensus messages carry no timestamp, so no election starts.
-- But the leader refuses every join, registration and heartbeat as stale, and the others refuse its requests. The
-- cluster looks healthy while it accepts nothing. The leader has to notice that all peers refuse it and hand over
-- leadership, so that the wrong clock costs one pod, not the cluster.
return {
  name = "clock-leader-is-off",
  about = "The leader's clock jumps, so all peers refuse it. It hands over leadership within about 20 s, "
    .. "and joins and registrations continue.",
  phase = 3,
  params = { jump = "10m" },
  cluster = { writers = 2, readers = 3 },
  closing = "short",
  limit = "2h",

  run = function(c)
    c:flush{ files = 2 }
    c:settle("1m")
    local off, writer = c:leader(), c:node("writer-2")
    off:clock{ jump = c.params.jump }
    local path = writer:flush{ files = 1 }[1]
    local fresh = c:node("reader-3"):replace{ identity = "new", volume = "lost" }
    c:wait(function() return c:leader() and c:leader() ~= off end, "21s", "another node is the leader")
    c:wait(function() return c:node("reader-1"):has(path) end, "30s", "the other writer's file is replicated")
    c:wait(function() return fresh:ready() end, "2m", "the new pod is ready")
    local heir = c:leader()
    c:sleep("10m")
    c:check(c:leader() == heir, "leadership moved on without a reason")
    off:clock{}
    c:sleep("10s")
  end,
}

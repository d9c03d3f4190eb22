-- The clock of the leader's host jumps by ten minutes. Consensus messages carry no timestamp, so no election starts.
-- But the leader refuses every join, registration and heartbeat as stale, and the others refuse its requests. The
-- cluster looks healthy while it accepts nothing. The leader has to notice that all peers refuse it and hand over
-- leadership, so that the wrong clock costs one pod, not the cluster.
return {
  name = "clock-leader-is-off",
  about = "A leader whose clock is wrong is refused by all others and hands over within 20 s; joins and "
    .. "registrations go on.",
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
    c:wait(function() return c:leader() and c:leader() ~= off end, "21s", "all turn the leader away, and it leads on")
    c:wait(function() return c:node("reader-1"):has(path) end, "30s", "another writer's file is not registered")
    c:wait(function() return fresh:ready() end, "2m", "a new pod does not get in")
    local heir = c:leader()
    c:sleep("10m")
    c:check(c:leader() == heir, "leadership moved on without a reason")
    off:clock{}
    c:sleep("10s")
  end,
}

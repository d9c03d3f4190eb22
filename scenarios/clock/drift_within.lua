-- Every node's clock drifts at a different rate, up to ten times that of cheap hardware. The clocks
-- stay within the tolerance for the whole scenario, but the timers disagree: timeouts, backoffs,
-- heartbeats and elections drift by about a tenth of a second per minute. None of this may have a
-- visible effect on the cluster.
return {
  name = "clock-drift-within",
  about = "Every clock drifts by up to 2000 ppm. No peer becomes unhealthy, no election starts, and no pull fails.",
  phase = 3,
  params = { rounds = 20 },
  cluster = { writers = 2, readers = 3 },
  limit = "6h",

  run = function(c)
    local leader = c:leader()
    for _, node in ipairs(c:nodes()) do
      node:clock{ drift_ppm = c.rng:int(-2000, 2000), skew = c.rng:int(-60, 60) }
    end
    for _ = 1, c.params.rounds do
      c:flush{ files = 5, bytes = "1KiB..256KiB", every = "1s..10s" }
      c:sleep("1m..5m")
      c:settle("1m")
      for _, node in ipairs(c:nodes()) do
        for id, state in pairs(node:members()) do
          c:check(state == "healthy", node.id .. " lists " .. id .. " as " .. state)
        end
      end
    end
    c:check(c:leader() == leader, "an election happened because of a drifting clock")
    for _, node in ipairs(c:nodes()) do
      c:check(node:stats().failed == 0, node.id .. " failed to pull " .. node:stats().failed .. " files")
    end
  end,
}

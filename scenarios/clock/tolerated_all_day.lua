-- Two members' clocks are off by almost the tolerance, one ahead and one behind, so these two cannot authenticate each
-- other. Both work with all other nodes for hours, under load and across restarts on either side: a remembered nonce or
-- timestamp must never lock out an honest peer.
return {
  name = "clock-tolerated-all-day",
  about = "Two members have clocks that are 295 s ahead and behind. They replicate normally for hours and across restarts.",
  phase = 3,
  params = { hours = 3 },
  cluster = { writers = 1, readers = 4 },
  limit = "12h",

  run = function(c)
    local ahead, behind = c:node("reader-1"), c:node("reader-2")
    ahead:clock{ skew = "295s" }
    behind:clock{ skew = "-295s" }
    for hour = 1, c.params.hours do
      c:flush{ files = 4, bytes = "1KiB..64KiB", every = "3m" }
      c:settle("1m")
      local restarted = c.rng:pick{ ahead, behind, c:node("reader-3"), c:node("writer-1") }
      restarted:restart{ down = "1s..20s" }
      c:wait(function() return restarted:ready() end, "2m", restarted.id .. " is ready after its restart")
      c:flush{ files = 2 }
      c:settle("2m")
      c:sleep("45m")
    end
    for _, node in ipairs{ ahead, behind } do
      c:check(node:stats().failed == 0, node.id .. " counts " .. node:stats().failed .. " failed pulls")
    end
  end,
}

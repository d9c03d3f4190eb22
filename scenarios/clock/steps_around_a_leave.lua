-- Clocks are set back by less than the tolerance, so that timestamps have the opposite order of the events: between a
-- join and the leave notice, between the notice and the next join, and between the notice and a downgrade.
return {
  name = "clock-steps-around-a-leave",
  about = "Clocks are set back around leave notices. A notice ends exactly the process that sent it, and a downgrade still works.",
  params = { back = 100 },
  cluster = { writers = 2, readers = 3, release = "current" },
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local leader, step = c:leader(), { skew = -c.params.back }
    local leaving, returning, downgraded = c:node("reader-1"), c:node("reader-2"), c:node("reader-3")
    c:sleep("10s")
    leaving:clock(step)
    leaving:stop{}
    c:sleep("1s")
    c:check(leader:members()[leaving.id] == "leaving", "a leave notice that seems older than the join is ignored")

    local attacker, notice = c:attacker{ on_path = { returning, "writer-2" } }, nil
    c:go(function() notice = attacker:capture{ type = "LeaveNotify", from = returning } end)
    attacker:drop{ type = "LeaveNotify", from = returning }
    returning:stop{}
    returning:clock(step)
    returning:start()
    c:sleep("6s")
    leaving:clock{}
    leaving:start()
    c:wait(function() return leaving:ready() end, "1m", "reader-1 is ready again")
    attacker:stop()
    attacker:replay(notice)
    c:check(c:node("writer-2"):members()[returning.id] == "healthy",
      "a leave notice that seems newer than the next join is accepted")

    downgraded:stop{}
    downgraded:clock(step)
    downgraded:start{ release = "arc" }
    c:sleep("10s")
    local path = c:flush{ bytes = "1KiB" }[1]
    c:sleep("10s")
    c:check(downgraded:has(path), "a join that seems older than the leave notice is refused")
  end,
}

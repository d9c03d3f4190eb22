-- A heartbeat's MAC covers its sender and time, but neither the reported state nor a recipient. An attacker without the
-- secret taps the link between the primary writer and a reader, and relays each heartbeat to the leader with the state
-- "leaving". If the leader believes that, the writer loses its role, and readers stop asking it for files. A node that
-- really leaves sends a signed leave notice.
return {
  name = "security-heartbeat-reworded",
  about = "An attacker changes the state in the primary writer's heartbeats. The writer keeps its role; in "
    .. "`arc` it loses it.",
  phase = 4,
  params = { state = "leaving" },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:transfer_leader(c:nodes{ votes = true }[2]) -- the leader is neither end of the tapped link
    c:sleep("20s")
    local leader = c:leader()
    c:check(leader ~= writer and leader ~= reader, "the leader is on the tapped link, so the run proves nothing")
    local before = c:flush{ files = 1 }[1]
    c:settle("1m")
    local a = c:attacker{ on_path = { writer, reader } }
    local shown = 0
    c:go(function()
      while shown < 10 do
        local beat = a:capture{ type = "Heartbeat", from = writer, to = reader }
        c:sleep("20ms") -- just after the true one
        a:replay(beat, { to = leader, fields = { state = c.params.state } })
        shown = shown + 1
      end
    end)
    c:wait(function() return shown == 10 end, "2m", "ten heartbeats were relayed to the leader")
    local after = c:flush{ files = 1 }[1]
    c:check(before:match("writer%-%d") == after:match("writer%-%d"), "the role went from " .. before .. " to " .. after)
  end,
}

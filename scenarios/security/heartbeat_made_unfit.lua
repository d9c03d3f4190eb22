-- No MAC covers what a heartbeat says about its sender's disk and fitness. An attacker without the
-- secret taps the link between the primary writer and the leader. It holds back every second heartbeat, and
-- delivers it with a bad report before the next one arrives. So the leader's latest report is false half of the time.
return {
  name = "security-heartbeat-made-unfit",
  about = "An attacker relays heartbeats that call the primary writer unfit or unable to write. The writer keeps its role.",
  cluster = { writers = 2, readers = 2, leader = "reader-2" },
  closing = "short",

  run = function(c)
    c:sleep("20s")
    local writer, leader = c:primary(), c:leader()
    local attacker = c:attacker{ on_path = { writer, leader } }
    local heartbeats = { type = "Heartbeat", from = writer, to = leader }
    for _, fields in ipairs{ { unfit = 2 }, { unwritable = true } } do
      for _ = 1, 6 do
        local held
        c:go(function() held = attacker:capture(heartbeats) end)
        attacker:drop{ type = "Heartbeat", from = writer, to = leader, for_ = "5s" }
        c:wait(function() return held ~= nil end, "6s", "a heartbeat is held back")
        local reply = attacker:replay(held, { after = "20ms", fields = fields })
        c:check(reply ~= nil, "the leader refused the heartbeat, so the run proves nothing")
        c:sleep("5s")
      end
      c:check(c:primary() == writer, "relayed heartbeats with " .. next(fields) .. " moved the role")
    end
  end,
}

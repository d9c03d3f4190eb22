-- No MAC covers what a heartbeat says about its sender's disk and fitness. An attacker without the
-- secret taps the link between the primary writer and the leader. It holds a heartbeat back, and
-- delivers it with a bad report just after the next one. So the leader's latest report is false.
return {
  name = "security-heartbeat-made-unfit",
  about = "An attacker relays heartbeats that call the primary writer unfit or unable to write. The writer keeps its role.",
  cluster = { writers = 2, readers = 2, leader = "reader-2" },
  closing = "short",

  run = function(c)
    c:sleep("20s")
    local writer, leader = c:primary(), c:leader()
    local attacker, held = c:attacker{ on_path = { writer, leader } }, nil
    attacker:drop{ type = "Heartbeat", from = writer, to = leader, match = function(beat)
      held = held or beat
      return held == beat
    end }
    for _, fields in ipairs{ { unfit = 2 }, { unwritable = true } } do
      for _ = 1, 3 do
        held = nil
        attacker:capture{ type = "Heartbeat", from = writer, to = leader }
        c:sleep("20ms")
        local key, value = next(fields)
        held.type, held[key] = "Heartbeat", value
        local reply = attacker:send(leader, held)
        c:check(reply ~= nil, "the leader refused the heartbeat, so the run proves nothing")
        c:sleep("11s")
      end
      c:check(c:primary() == writer, "relayed heartbeats with " .. next(fields) .. " moved the role")
    end
  end,
}

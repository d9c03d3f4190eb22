-- No MAC covers what a heartbeat says about its sender's disk and fitness. An attacker without the
-- secret taps the link between the primary writer and the leader. It holds back all heartbeats, and delivers them
-- in pairs, the second with a bad report. So the leader's latest report is nearly always false.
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
    attacker:drop(heartbeats)
    for _, fields in ipairs{ { unfit = 2 }, { unwritable = true } } do
      for _ = 1, 6 do
        local held = {}
        for index = 1, 2 do held[index] = attacker:capture(heartbeats) end
        local is_served = attacker:replay(held[1]) and attacker:replay(held[2], { fields = fields })
        c:check(is_served ~= nil, "the leader refused a heartbeat, so the run proves nothing")
      end
      c:check(c:primary() == writer, "relayed heartbeats with " .. next(fields) .. " moved the role")
    end
    attacker:stop()
  end,
}

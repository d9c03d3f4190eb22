-- No MAC covers what a heartbeat says about its sender's disk and fitness. An attacker without the secret taps the link
-- between the primary writer and a reader, and relays each heartbeat to the leader with a bad report, just after the
-- true one. So the leader's latest report is nearly always the false one.
return {
  name = "security-heartbeat-made-unfit",
  about = "An attacker relays heartbeats that call the primary writer unfit or unable to write. The writer keeps its role.",
  cluster = { writers = 2, readers = 2, leader = "reader-2" },
  closing = "short",

  run = function(c)
    c:sleep("20s")
    local writer, reader = c:primary(), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    for _, fields in ipairs{ { unfit = 2 }, { unwritable = true } } do
      for _ = 1, 6 do
        local beat = attacker:capture{ type = "Heartbeat", from = writer, to = reader }
        local reply = attacker:replay(beat, { to = c:leader(), after = "20ms", fields = fields })
        c:check(reply ~= nil, "the leader refused the heartbeat, so the run proves nothing")
      end
      c:check(c:primary() == writer, "relayed heartbeats with " .. next(fields) .. " moved the role")
    end
  end,
}

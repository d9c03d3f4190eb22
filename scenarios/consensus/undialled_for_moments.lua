-- The leader's port is closed repeatedly, each time for at most two health checks. These must not add up to the three
-- consecutive failures that trigger a handover. A longer outage does trigger one, also in the node's next term.
return {
  name = "consensus-undialled-for-moments",
  about = "The leader's port is closed repeatedly. It keeps leadership through brief outages, and hands it over after each long one.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local leader = c:leader()
    for _ = 1, 4 do
      c.net:refuse(leader)
      c:sleep("9s")
      c.net:heal()
      c:sleep("11s")
      c:check(c:leader() == leader, "the leader stepped down after a brief outage")
    end
    for _ = 1, 2 do
      c.net:refuse(leader)
      c:wait(function() return c:leader() and c:leader() ~= leader end, "25s", "another node is the leader")
      c.net:heal()
      c:sleep("10s")
      c:transfer_leader(leader)
    end
  end,
}

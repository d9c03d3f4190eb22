-- An attacker without the secret withholds heartbeats of the primary writer, and delivers them after it has crashed.
-- The last one is newer than all that the leader got, so no node could tell it from a slow one.
local HELD_COUNT = 8

return {
  name = "withheld-heartbeats",
  about = "Heartbeats that later ones have overtaken do not delay a failover.",
  cluster = { writers = 2, readers = 2, leader = "reader-1" },
  closing = "short",
  expect = { at_most = { attacks = 0 } },
  run = function(c)
    c:wait(function() return c:primary() ~= nil end, "1m", "there is a primary writer")
    local primary, leader = c:primary(), c:leader()
    local attacker, held = c:attacker{ on_path = { primary, leader } }, {}
    for index = 1, HELD_COUNT do
      c:sleep("6s")
      c:go(function() held[index] = attacker:capture{ type = "Heartbeat", from = primary } end)
      attacker:drop{ type = "Heartbeat", from = primary, for_ = "5s" }
      c:wait(function() return held[index] ~= nil end, "6s", "a heartbeat is withheld")
      c:sleep(index < HELD_COUNT and "5s" or "10ms")
    end
    primary:kill()
    local crashed_s = c:now()
    c:go(function()
      for index = 1, HELD_COUNT - 1 do
        c:check(attacker:replay(held[index]) == nil, "an overtaken heartbeat is accepted")
        c:sleep("8s")
      end
    end)
    c:wait(function() return c:primary() ~= nil end, "40s", "another writer is the primary")
    c:sleep(crashed_s + 8 * HELD_COUNT - c:now())
    c:check(attacker:replay(held[HELD_COUNT]) ~= nil, "a late heartbeat is refused")
    primary:start()
  end,
}

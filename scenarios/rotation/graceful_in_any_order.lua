-- Nodes are restarted or replaced gracefully, at random and often within the same second, while some are cut off. Fewer
-- than half of them lose their volumes in one round, and all are back within the grace period. So the cluster must
-- have a leader after each round. A voter that stops although the majority needs its vote breaks that.
local GAPS = { "0s", "0ms..5ms", "5ms..600ms", "600ms..4s" }

local function operate(c, node, is_volume_lost)
  local down = c.rng:int(1, 12) .. "s"
  if is_volume_lost then
    node:replace{ identity = c.rng:pick{ "stable", "new" }, volume = "lost", start_delay = down, grace = "90s" }
  else
    node:restart{ down = down, grace = "90s" }
  end
end

local function round(c)
  local nodes, reachable = c:nodes{ up = true }, c:nodes{ up = true }
  for _ = 1, c.rng:int(1, #nodes // 2) do
    c.net:isolate(table.remove(reachable, c.rng:int(1, #reachable)), { for_ = c.rng:int(2, 45) })
  end
  c:sleep(c.rng:pick{ "0ms..3s", "3s..12s" })
  local targets = c.rng:chance(0.6) and reachable or nodes
  local losses_left = (#nodes - 1) // 2
  -- One node stays, since nobody can take over votes when the whole cluster stops.
  for _ = 1, math.min(#targets, c.rng:int(2, #nodes - 1)) do
    local node = table.remove(targets, c.rng:int(1, #targets))
    local is_volume_lost = losses_left > 0 and c.rng:chance(0.8)
    losses_left = losses_left - (is_volume_lost and 1 or 0)
    c:go(function() operate(c, node, is_volume_lost) end)
    c:sleep(c.rng:pick(GAPS))
  end
end

-- The leader stops together with other nodes, and its successor is cut off before it has allowed them all to leave.
local function round_with_lost_successor(c)
  local leader, nodes = c:leader(), c:nodes{ up = true }
  local losses_left = (#nodes - 1) // 2 - 1
  local others = {}
  for _, node in ipairs(nodes) do
    if node.id ~= leader.id then others[#others + 1] = node end
  end
  for index = 1, #nodes // 2 do
    local node = table.remove(others, c.rng:int(1, #others))
    c:go(function() operate(c, node, index <= losses_left) end)
  end
  c:go(function() operate(c, leader, losses_left >= 0) end)
  c:sleep("50ms..900ms")
  c.net:isolate(c:leader() or leader, { for_ = c.rng:int(5, 20) })
end

return {
  name = "rotation-graceful-in-any-order",
  about = "Graceful restarts and replacements overlap at random while nodes are cut off. The cluster has a leader after every round.",
  params = { writers = 2, readers = 3, voters = 5, rounds = 8 },
  cluster = function(p) return { writers = p.writers, readers = p.readers, voters = p.voters } end,
  closing = "short",

  run = function(c)
    local count = #c:nodes()
    for index = 1, c.params.rounds + c.params.rounds // 2 do
      if index <= c.params.rounds then round(c) else round_with_lost_successor(c) end
      c:sleep("100s")
      c:check(c:leader() ~= nil, "the cluster has no leader")
      c:wait(function() return #c:nodes{ up = true } == count end, "2m", "all nodes run")
      c:settle("5m")
    end
  end,
}

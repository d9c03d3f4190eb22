-- A cluster that is mostly idle, and then meets one fault. The test sim.idle runs each case with and without `shortcuts`.
-- The metric `seconds` is the time from the fault until the cluster has reacted.
local function other_than(c, leader)
  for _, node in ipairs(c:writers()) do
    if node ~= leader then return node end
  end
end

local function has_new_leader(c, leader)
  return function() return c:leader() and c:leader() ~= leader end
end

local function is_reader_unhealthy(c, leader)
  return function() return leader:members()[c:readers()[1].id] ~= "healthy" end
end

--- Each function injects a fault, and returns the condition that ends the measurement.
---@type table<string, fun(c: replisim.Cluster, leader: replisim.Node): fun(): any>
local FAULTS = {
  crash = function(c, leader)
    leader:kill()
    return has_new_leader(c, leader)
  end,
  pause = function(c, leader)
    leader:pause("20s")
    return has_new_leader(c, leader)
  end,
  partition = function(c, leader)
    c.net:isolate(leader)
    return has_new_leader(c, leader)
  end,
  majority_lost = function(c, leader)
    for _, node in ipairs(c:writers()) do
      if node ~= leader then node:kill() end
    end
    return function() return not c:leader() end
  end,
  reader_crash = function(c, leader)
    c:readers()[1]:kill()
    return is_reader_unhealthy(c, leader)
  end,
  reader_clock = function(c, leader)
    c:readers()[1]:clock{ skew = "1h" }
    return is_reader_unhealthy(c, leader)
  end,
  reader_partition = function(c, leader)
    c.net:partition({ c:readers()[1] }, { leader })
    return is_reader_unhealthy(c, leader)
  end,
  leader_refuses = function(c, leader)
    c.net:refuse(leader)
    return is_reader_unhealthy(c, leader)
  end,
  -- A sole leader must not step down while a new voter has yet to answer.
  second_voter = function(c, leader)
    local added = c:add{ role = "writer" }
    c:always("the leader stays", function() return c:leader() == leader end)
    return function() return added:ready() end
  end,
  transfer = function(c, leader)
    c:transfer_leader(other_than(c, leader))
    return has_new_leader(c, leader)
  end,
}

--- These conditions last for the whole run.
---@type table<string, fun(c: replisim.Cluster, leader: replisim.Node)>
local CONDITIONS = {
  healthy = function() end,
  follower_down = function(c) c:readers()[1]:kill() end,
  jitter = function(c) c.net:link(c:nodes(), c:nodes(), { jitter = "0ms..1ms" }) end,
  attacker = function(c) c:attacker{ on_path = "all" }:capture{} end,
}

return {
  name = "idle",
  about = "Skipped heartbeats do not change the reaction to a fault.",
  params = { fault = "crash", condition = "healthy" },
  cluster = { writers = 3, readers = 1, voters = 3 },
  closing = "short",
  expect = function(params)
    -- The follower that is down is the only reader.
    local at_most = params.condition == "follower_down" and { never_visible = 3 } or nil
    return { accept = { "arc.." }, at_most = at_most }
  end,
  run = function(c)
    local leader = assert(c:leader())
    CONDITIONS[c.params.condition](c, leader)
    c:go(function() c:flush{ files = 3, bytes = 1000, every = "7s" } end)
    c:sleep("20s..25s")
    local began = c:now()
    c:wait(FAULTS[c.params.fault](c, leader), "60s")
    c:metric("seconds", c:now() - began)
  end,
}

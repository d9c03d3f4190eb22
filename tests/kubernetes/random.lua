-- Applies random operations with random specs to controllers and Nodes. No process may ever run where it cannot, and
-- once all faults are repaired, every rollout must finish.
local MACHINES = { "a", "b", "c", "d" }

local function fields(rng, kind)
  local all = {
    machines = MACHINES, publishNotReadyAddresses = true, start_delay = rng:pick{ 0, "0s..3s" }, dns_delay = "0s..4s",
    terminationGracePeriodSeconds = rng:pick{ 0, 10, 30 }, preStop = rng:pick{ 0, 3 }, tolerationSeconds = rng:pick{ 0, 20 },
    minReadySeconds = rng:pick{ 0, 4 }, readinessProbe = rng:pick{ false, { periodSeconds = 2, path = rng:pick{ "/ready", "/readyz" } } },
    livenessProbe = rng:pick{ false, { path = "/healthz", periodSeconds = 2 } },
    podDisruptionBudget = rng:pick{ false, { maxUnavailable = 1 }, { { minAvailable = 1 }, { minAvailable = "50%" } } },
  }
  if kind == "statefulset" then
    all.podManagementPolicy = rng:pick{ "OrderedReady", "Parallel" }
    all.updateStrategy = rng:pick{
      { rollingUpdate = { maxUnavailable = rng:pick{ 1, 2, "50%" }, partition = rng:int(0, 1) } },
      { rollingUpdate = { partition = rng:int(0, 1) } },
      { type = "RollingUpdate" },
    }
    all.volumeClaimTemplates = rng:chance(0.7) and { pinned = rng:chance(0.5) } or nil
    all.persistentVolumeClaimRetentionPolicy = { whenScaled = rng:pick{ "Retain", "Delete" } }
  else
    all.strategy = rng:pick{ { type = "Recreate" }, { rollingUpdate = { maxSurge = rng:int(0, 2), maxUnavailable = "1%" } } }
  end
  all.name, all.role, all.replicas = kind, "reader", 2
  return all
end

local function order(c, set, machine, node)
  local rng, later = c.rng, { wait = false }
  rng:pick{
    function() set:rollout{ wait = false, crash_after = rng:pick{ false, false, 3 } } end,
    function() set:patch{ preStop = 1 } set:undo(later) end,
    function() set:scale("0..4", later) end,
    function() machine:drain{ wait = false, timeout = "5s..60s" } end,
    function() machine:uncordon() end,
    function() machine:power_off{ for_ = "1s..90s" } end,
    function() machine:disconnect{ for_ = "1s..90s", peers = rng:chance(0.5) } end,
    function() if machine.name == "d" then machine:destroy() end end,
    function() node:delete_pod{ force = rng:chance(0.5) } end,
    function() if node:up() then node:evict{ for_ = "0s..30s", grace = rng:pick{ 0, 5 } } end end,
    function() node:kill{ host = false } end,
    function() node:pause("1s..20s") end,
    function() -- only if ready: a second replace during the stop would create a node outside the pod
      if node:ready() then node:replace{ identity = rng:pick{ "new", "stable" }, volume = rng:pick{ "keep", "lost" } } end
    end,
    function() c:flush{ bytes = "1KiB" } end,
  }()
end

return {
  name = "kubernetes-random",
  about = "Controllers come through any series of orders and faults.",
  params = { orders = 30 },
  -- The writer has no controller, so the log and the files survive all operations.
  cluster = { writers = 1, readers = 4, consensus = "ideal" },
  closing = "short",
  limit = "2h",
  expect = { may_have_no_effect = true }, -- All operations and faults are drawn at random.
  run = function(c)
    local sets = { c:statefulset(fields(c.rng, "statefulset")), c:deployment(fields(c.rng, "deployment")) }
    c:always("only scheduled pods run", function()
      for _, node in ipairs(c:nodes{ role = "reader", up = true }) do
        if node:pod() == nil or node:pod().machine == nil then return false end
      end
      return true
    end, { every = "1s..2s" })
    for _ = 1, c.params.orders do
      local set = c.rng:pick(sets)
      if #set:pods() == 0 then set:scale(2, { wait = false }) end
      local pods = set:pods()
      if #pods > 0 then order(c, set, c:machine(c.rng:pick(MACHINES)), c.rng:pick(pods)) end
      c:sleep(c.rng:pick{ 0, "0s..20s" })
    end
    for _, name in ipairs(MACHINES) do
      c:machine(name):recover()
      c:machine(name):uncordon()
    end
    sets[1]:patch{ updateStrategy = { rollingUpdate = { partition = 0 } } }
    for _, set in ipairs(sets) do
      set:rollout{ crash_after = false, replicas = 3, wait = false }
      for _, node in ipairs(set:pods()) do
        if node:pod() then node:delete_pod() end
      end
      set:wait()
      c:check(set:status().updatedReplicas == 3, set.name .. " is not updated")
    end
    c:flush{ bytes = "1KiB" }
    c:settle()
  end,
}

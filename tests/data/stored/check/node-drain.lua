-- Written by `replisim check`. docs/calls.md describes the calls.
local c -- the cluster
local sets = {} -- its controllers by name
local is_connected, written = {}, 0

-- Returns the first result that `test` gives for a node and its pod.
local function find_pod(test)
  for _, set in pairs(sets) do
    for _, node in ipairs(set:pods()) do
      local found = test(node, node:pod())
      if found then return found end
    end
  end
end

-- Clients connect to ready writers through the Service, and stay connected while a pod terminates.
local function write_file()
  local writers = {}
  for _, node in ipairs(c:writers()) do
    local pod = node:up() and node:pod()
    is_connected[node] = pod and (pod.state == "Running" and pod.ready
      or pod.state == "Terminating" and is_connected[node])
    if is_connected[node] then writers[#writers + 1] = node end
  end
  if #writers == 0 then return end
  written = written + 1
  c.rng:pick(writers):flush{ bytes = c.params.bytes }
end

-- A step coincides with a write, and with a merge if a compactor is able to make one.
local function begin_step()
  c:go(write_file)
  c:at(c:now() + c.rng:duration("0s..20s"), function()
    local compactors = c:nodes{ role = "compactor", up = true }
    local can_merge = c.params.merge > 1 and #compactors > 0
    for _, node in ipairs(compactors) do
      can_merge = can_merge and node:ready() and #node:files() > 2 * c.params.merge
    end
    if can_merge then c:compact{ inputs = c.params.merge } end
  end)
  c:sleep("0s..2s")
end

-- Waits until `find_obstacle` returns nothing. The run fails after `patience` without progress:
-- no more pods are updated or available, and no pod copies files faster than they are written.
local function await(find_obstacle)
  local best, deadline = {}, c:now() + c.params.patience
  local function note(key, value)
    if best[key] and value <= best[key] then return end
    best[key], deadline = value, c:now() + c.params.patience
  end
  while find_obstacle() do
    for name, set in pairs(sets) do
      note(name .. " updated", set:status().updatedReplicas)
      note(name .. " available", set:status().availableReplicas)
      for _, node in ipairs(set:pods()) do note(node, node:stats().pulled - written) end
    end
    if c:now() >= deadline then c:wait(function() return false end, 0, find_obstacle()) end
    c:sleep(1)
  end
end

local function unready_pod()
  local obstacle = find_pod(function(_, pod)
    local state = pod.state == "Running" and "Running but not ready" or "in state " .. pod.state
    return (pod.state ~= "Running" or not pod.ready) and ("pod %s stays %s"):format(pod.name, state)
  end)
  for name, set in pairs(sets) do
    obstacle = obstacle or not set:status().complete and name .. " does not complete its rollout"
  end
  return obstacle and obstacle .. (c:leader() and "" or ", and there is no leader")
end

local function wrong_answer(node, pod)
  local answer = node.role ~= "compactor" and node:query() or {}
  return answer.gated and ("pod %s keeps refusing queries"):format(pod.name)
    or (answer.duplicated or 0) > 0 and ("pod %s keeps reading rows twice"):format(pod.name)
end

-- Waits until all pods are ready, have all files and answer correctly.
local function recover()
  c:sleep(1) -- Kubernetes notices what the step did.
  await(function() return unready_pod() or not c:leader() and "no pod becomes the leader" end)
  local is_settled = false
  c:go(function() is_settled = c:settle("30d") end)
  await(function()
    return not is_settled and (unready_pod() or find_pod(function(node, pod)
      return not node:holds_all() and ("pod %s does not get all files"):format(pod.name)
    end) or "the pods do not finish registering and copying files")
  end)
  await(function() return find_pod(wrong_answer) end)
end


return {
  name = "node-drain",
  about = "Each Node is drained as soon as the one before it is empty.",
  -- Clients write a file of `bytes` at the interval `every`. A merge has `merge` inputs.
  params = { every = 5, bytes = 1048576, merge = 0, patience = 421 },
  cluster = {
    writers = 3, readers = 0, compactors = 0,
    files = { count = 1, bytes = 1048576 },
    release = "current",
    env = { max_staleness = "5m" },
    seeds = { "writer-1", "writer-2", "writer-3" },
    advertise = "name",
  },
  -- Volumes are unlimited, since `replisim check` compares their sizes with the data itself.
  storage = { read = 125000000, write = 125000000, capacity = "1000TiB" },
  network = { bandwidth = 125000000 },
  closing = "short",
  limit = "30d",
  expect = {
    properties = "report", lag_tolerance = 10,
    at_most = { incomplete = "10s", no_leader = "10s", no_reader = "5s", avoidable_loss = 0, lost = 0, unregistered = 0 },
  },
  run = function(cluster)
    c = cluster
    sets["db"] = c:statefulset{
      name = "db",
      livenessProbe = { path = "/healthz" },
      machines = { "node-1", "node-2", "node-3" },
      nodes = { "writer-1", "writer-2", "writer-3" },
      podDisruptionBudget = { minAvailable = 3 },
      podManagementPolicy = "Parallel",
      publishNotReadyAddresses = true,
      readinessProbe = { path = "/readyz", periodSeconds = 5 },
      replicas = 3,
      role = "writer",
      terminationGracePeriodSeconds = 45,
      volumeClaimTemplates = {},
    }
    c:every(c.params.every, function() c:go(write_file) end)
    c:sleep("15s..20s")
    local began = c:now()
    begin_step()

    for _, set in pairs(sets) do set:patch{ machines = { "new-node-1", "new-node-2", "new-node-3" } } end
    for _, name in ipairs{ "node-1", "node-2", "node-3" } do
      c:machine(name):drain{ wait = false, timeout = 0 }
      await(function()
        local stays = find_pod(function(_, pod) return pod.machine == name and pod.name end)
        return stays and (unready_pod() or "a disruption budget forbids evicting pod " .. stays)
      end)
      -- A pod with a local volume waits while its Node reboots.
      if find_pod(function(_, pod) return pod.state == "Pending" end) then c:sleep(60) end
      c:machine(name):uncordon()
    end

    recover()
    c:metric("takes", c:now() - began)
    c:sleep(30) -- New files must reach all pods, too.
    recover()
  end,
}

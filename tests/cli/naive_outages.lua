-- Keeps a second account of the row `outages`, which knows nothing of the simulator's measurements. Each
-- second, it asks every pod that a Service would list. test_naive_account.sh compares the two.
local TOLERANCE_S, LOAD_S, TOTAL_S = 10, 120, 480

local function pick(items) return items[math.random(#items)] end

--- Without a controller, a node is listed if it passes its release's probe, which in Arc does not wait for catch-up.
local function is_listed(node, paused)
  local pod = node:pod()
  if pod then return pod.ready and pod.state ~= "Terminating" end
  return node:up() and not paused[node.id] and (node.release ~= "current" or node:ready())
end

--- Returns the files that every answer must have: those that are committed, overdue and on some disk.
local function due_files(c, files)
  local is_committed, due = {}, {}
  for _, entry in ipairs(c:manifest()) do is_committed[entry.path] = true end
  for _, file in ipairs(files) do
    local holders = {}
    for _, node in ipairs(c:nodes()) do holders[#holders + 1] = node:has(file.path) and node or nil end
    -- A file that had no time to be copied waits for its crashed writer.
    file.was_copied = file.was_copied or #holders > 1
    if not file.was_copied and holders[1] and not holders[1]:up() and c:now() < file.due_s then
      file.due_s = c:now() + TOLERANCE_S + 0.5
    end
    due[#due + 1] = is_committed[file.path] and holders[1] and c:now() >= file.due_s and file or nil
  end
  return due
end

local function poll(c, files, paused)
  local leader, due = c:leader(), due_files(c, files)
  local now = { no_reader = true, no_writer = true, no_leader = not leader or paused[leader.id] }
  for _, node in ipairs(c:nodes()) do
    paused[node.id] = node:up() and paused[node.id] or nil -- A new process is not paused.
    if is_listed(node, paused) then
      local is_alive = node:up() and not paused[node.id]
      local answer = is_alive and node:query() or { gated = true }
      local answers = not answer.gated
      now.dead_endpoint = now.dead_endpoint or not answers
      now.no_reader = now.no_reader and not (answers and node.role == "reader")
      now.no_writer = now.no_writer and not (is_alive and node.role == "writer")
      for _, file in ipairs(answers and answer.missing > 0 and due or {}) do
        now.incomplete = now.incomplete or node:query { prefix = file.path }.missing > 0
      end
    end
  end
  return now
end

local function pause(c, node, paused)
  local seconds = math.random(3, 40)
  if not node:up() then return end
  node:pause(seconds)
  paused[node.id] = true
  c:sleep(seconds)
  paused[node.id] = nil
end

local FAULTS_OF_NODES = {
  pause,
  function(c, node)
    node:kill { host = math.random(2) == 1 }
    c:sleep(math.random(2, 40))
    node:start()
  end,
  function(_, node)
    node:replace { identity = "stable", volume = "lost", grace = 0, start_delay = math.random(2, 20) }
  end,
}

local FAULTS_OF_PODS = {
  pause,
  function(c) pick(c:controllers()):rollout { wait = false } end,
  function(c, node) c:machine(node):power_off { for_ = math.random(20, 90) } end,
  function(c) pick(c:controllers()):patch { crash_after = math.random(15, 40) } end,
  function(c)
    pick(c:controllers()):patch { livenessProbe = { path = "/readyz", periodSeconds = 2 } }
  end,
}

local function create_controllers(c)
  for _, role in ipairs { "writer", "reader" } do
    c:statefulset { name = role .. "s", role = role, podManagementPolicy = "Parallel",
      readinessProbe = pick { {}, { periodSeconds = 2 }, { periodSeconds = 30 }, { path = "/health" } },
      volumeClaimTemplates = (role == "writer" or math.random(2) == 1) and { storage = "9Gi" } or nil }
  end
end

--- Flushes a file every few seconds. Returns a function that says whether a flush is waiting for a writer.
local function start_load(c, files, paused)
  local waiting = 0
  c:go(function()
    while c:now() < LOAD_S do
      c:sleep(math.random(2, 6))
      local writer = pick(c:nodes { role = "writer" })
      if writer:up() and not paused[writer.id] and is_listed(writer, paused) then
        c:go(function()
          waiting = waiting + 1
          local path = writer:flush { bytes = "4MiB" }[1]
          files[#files + 1] = path and { path = path, due_s = c:now() + TOLERANCE_S }
          waiting = waiting - 1
        end)
      end
    end
  end)
  return function() return waiting > 0 end
end

---@type replisim.Scenario
return {
  name = "naive-outages",
  closing = "short",
  network = { bandwidth = "50Mbit/s" },
  cluster = function()
    return { writers = pick { 1, 3 }, readers = math.random(2),
      config = { query_gate_on_catchup = math.random(2) == 1 } }
  end,
  run = function(c)
    local files, paused, has_controllers = {}, {}, math.random(3) > 1
    if has_controllers then create_controllers(c) end
    local is_flushing = start_load(c, files, paused)
    c:go(function()
      for _ = 1, math.random(3) do
        c:sleep(math.random(10, 40) + math.random())
        pick(has_controllers and FAULTS_OF_PODS or FAULTS_OF_NODES)(c, pick(c:nodes()), paused)
      end
    end)
    local counts, before = { flushing = 0 }, {}
    local function count(key) counts[key] = (counts[key] or 0) + 1 end
    c:sleep(0.5)
    for _ = 1, TOTAL_S do
      local now = poll(c, files, paused)
      for key, applies in pairs(now) do
        if applies then count(key) end
        if applies and not before[key] then count(key .. "_periods") end
      end
      if is_flushing() then count("flushing") end
      before = now
      c:sleep(1)
    end
    for key, value in pairs(counts) do c:metric(key, value) end
  end,
}

-- Keeps a second account of the rows `writes` and `visible`, which knows nothing of the simulator's ledger. It flushes
-- files itself, and asks every pod whether it has them: each second, and when a pod begins or ceases to get queries.
-- test_naive_account.sh compares the two.
local WRITE_COUNT, TOLERANCE_S = 30, 10
local FAULTS_END_S = 120 -- No pod is replaced after this time.

local SETTINGS = { {}, {}, {}, { replication_enabled = false },
  { replication_catchup_enabled = false },
  { replication_pull_workers = 1, replication_queue_size = 1 },
  { replication_retry_max_attempts = 1 },
  { raft_election_timeout = 8000, raft_heartbeat_timeout = 8000 } }

local function pick(items) return items[math.random(#items)] end

local replaced -- the node that a fault has asked to stop gracefully

local function is_running(node)
  return node:up() and node ~= replaced and (node:pod() or {}).state ~= "Terminating"
end

local function gets_queries(node)
  local pod = node:pod()
  if pod then return is_running(node) and pod.ready end
  return is_running(node) and (node.release ~= "current" or node:ready()) -- Arc does not wait.
end

local has_started = {} -- by node id

--- A write waits while no reader answers with it. Its wait begins again whenever a node that existed at the
--- acknowledgement answers, and has never had it.
local function poll(c, writes)
  local running = c:nodes { up = true }
  for _, node in ipairs(running) do has_started[node.id] = true end
  for _, write in ipairs(writes) do
    local is_answered, is_lacked = false, false
    for _, node in ipairs(running) do
      write.had[node.id] = write.had[node.id] or node:has(write.path)
      if gets_queries(node) then
        is_answered = is_answered or write.had[node.id] and node.role == "reader"
        is_lacked = is_lacked or write.existed[node.id] and not write.had[node.id]
      end
    end
    if is_lacked then
      write.wait_s = nil
    elseif is_answered and not write.wait_s then
      write.wait_s = c:now() - write.at_s
    end
  end
end

--- A pod that returns too early may lack a write for only some milliseconds.
local function poll_on_changes(c, writes)
  local known
  c:always("poll", function()
    if c:now() > FAULTS_END_S then return true end
    local queried = ""
    for _, node in ipairs(c:nodes { up = true }) do
      queried = queried .. node.id .. (gets_queries(node) and "+" or "-")
    end
    if queried ~= known then poll(c, writes) end
    known = queried
    return true
  end)
end

local function new_write(c, path)
  local write = { path = path, at_s = c:now(), had = {}, existed = {} }
  for id in pairs(has_started) do write.existed[id] = true end
  return write
end

local function roll(c, kind, role)
  local set = c[kind](c, { name = role .. "s", role = role, readinessProbe = { periodSeconds = 2 },
    volumeClaimTemplates = kind == "statefulset" and { storage = "1Gi" } or nil })
  set:rollout { wait = false }
end

local FAULTS = {
  function(c) roll(c, "statefulset", "writer") end,
  function(c) roll(c, "statefulset", "reader") end,
  function(c) roll(c, "deployment", "reader") end,
  function(_, node)
    replaced = node
    node:replace { start_delay = math.random(2, 20) }
  end,
  function(c, node)
    node:kill { host = false }
    c:sleep(math.random(2, 30))
    node:start()
  end,
  function(c, node)
    c.net:isolate(node)
    c:sleep(math.random(2, 40))
    c.net:heal()
  end,
  function(c, node)
    c.net:isolate(node)
    c:sleep(math.random(5, 15))
    node:replace { grace = 0, start_delay = 2 }
    c.net:heal()
  end,
  function(c, node)
    node:disk { slow = "2s" }
    c:sleep(20)
    node:disk {}
  end,
}

local function report(c, writes)
  local waits, counts = {}, { lost = 0, never_visible = 0, surely_late = 0, maybe_late = 0 }
  local function count(key, applies) counts[key] = counts[key] + (applies and 1 or 0) end
  for index, write in ipairs(writes) do
    local wait_s, is_stored = write.wait_s, false
    for _, node in ipairs(c:nodes()) do is_stored = is_stored or node:has(write.path) end
    waits[index] = wait_s or math.huge
    count("lost", not is_stored)
    count("never_visible", not wait_s)
    count("surely_late", wait_s and wait_s > TOLERANCE_S + 1)
    count("maybe_late", wait_s and wait_s > TOLERANCE_S)
  end
  table.sort(waits)
  for key, percent in pairs { p50_s = 50, p90_s = 90, p99_s = 99, max_s = 100 } do
    local wait_s = waits[math.ceil(#waits * percent / 100)]
    counts[key] = wait_s ~= math.huge and wait_s or nil
  end
  counts.acknowledged = #writes
  for key, value in pairs(counts) do c:metric(key, value) end
end

---@type replisim.Scenario
return {
  name = "naive-account",
  closing = "short",
  cluster = function()
    return { writers = 3, readers = math.random(2), config = pick(SETTINGS) }
  end,
  run = function(c)
    local writes, delayed = {}, 0
    poll_on_changes(c, writes)
    c:go(function()
      while true do
        c:sleep(1)
        poll(c, writes)
      end
    end)
    c:at(math.random(2, 20) + math.random(), function()
      poll(c, writes) -- Otherwise the fault could hide that a write was visible just before it.
      pick(FAULTS)(c, pick(c:nodes()))
    end)
    for _ = 1, WRITE_COUNT do
      c:sleep(3 * math.random())
      c:go(function()
        local sent_s = c:now()
        local path = pick(c:nodes { role = "writer", up = true }):flush { bytes = "1KiB" }[1]
        writes[#writes + 1] = path and new_write(c, path)
        -- n:flush retries a refused write, which the caller notices only by the delay.
        if not path or c:now() - sent_s > 0.05 then delayed = delayed + 1 end
      end)
    end
    c:sleep("11m") -- Arc repairs some gaps only every five minutes.
    c:metric("failed", WRITE_COUNT - #writes)
    c:metric("delayed", delayed)
    report(c, writes)
  end,
}

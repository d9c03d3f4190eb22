-- Keeps a second account of the rows `writes` and `visible`, which knows nothing of the simulator's ledger. It flushes
-- files itself, and asks every pod whether it has them: each second, and when a pod begins or ceases to get queries.
-- With `deletes`, that share of the writes rewrites or deletes an earlier file, and the account asks each pod for the
-- hash of its copy. test_naive_account.sh compares the two accounts.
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

local function find_entry(c, path)
  for _, entry in ipairs(c:manifest()) do
    if entry.path == path then return entry end
  end
end

local is_unlisted = {} -- by node id and path

--- `current` stops reading a deleted file when it learns of the deletion, and removes the file later.
local function watch_deletions(c)
  while true do
    local node, path = c:wait_event("file-deleted")
    if node then is_unlisted[node.id .. path] = true end
  end
end

local started_s = {} -- by node id

local function watch_starts(c)
  while true do
    local node = c:wait_event("started")
    if node then started_s[node.id] = c:now() end
  end
end

--- A process of `current` that starts after the deletion of a file learns of both at once.
local function knows_deletion(node, write)
  if write.new or node.release ~= "current" then return false end
  return is_unlisted[node.id .. write.path] or (started_s[node.id] or 0) > write.at_s
end

--- A deletion of rows waits for as long as any node answers with the old version of its file. The wait begins again
--- whenever one does.
local function poll_deletion(c, write, running)
  for _, node in ipairs(running) do
    local is_read = gets_queries(node) and not knows_deletion(node, write)
    if is_read and node:sha256(write.path) == write.old then
      write.wait_s = nil
      return
    end
  end
  write.wait_s = write.wait_s or c:now() - write.at_s
end

--- A write waits while no reader answers with it. Its wait begins again whenever a node that existed at the
--- acknowledgement answers, and has never had it.
local function poll_flush(c, write, running)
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

local function poll(c, writes)
  local running = c:nodes { up = true }
  for _, node in ipairs(running) do has_started[node.id] = true end
  for _, write in ipairs(writes) do
    local poll_write = write.old and poll_deletion or poll_flush
    poll_write(c, write, running)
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

--- Rewrites or deletes a file that the cluster began with, on any writer that has it. Returns the write if it was
--- acknowledged.
local function delete_rows(c, entry)
  local writer = pick(c:nodes { role = "writer", up = true })
  local write = { path = entry.path, old = entry.sha256 }
  if writer:sha256(entry.path) ~= entry.sha256 then return nil end
  if math.random(3) == 1 then
    -- c:delete would retry after a failure, and not report when that is acknowledged.
    if writer:propose { type = "DeleteFile", path = entry.path }.status ~= "ok" then return nil end
  else
    if not writer:rewrite(entry.path, { bytes = pick { 512, entry.size_bytes } }) then return nil end
    write.new = writer:sha256(entry.path)
  end
  write.at_s = c:now()
  return write
end

local function is_lost(c, write)
  for _, node in ipairs(c:nodes()) do
    if not write.old and node:has(write.path) then return false end
    if write.new and node:sha256(write.path) == write.new then return false end
  end
  return not write.old or find_entry(c, write.path) ~= nil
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
  local waits, counts = {}, {}
  local function count(key, applies) counts[key] = (counts[key] or 0) + (applies and 1 or 0) end
  for index, write in ipairs(writes) do
    local wait_s = write.wait_s
    waits[index] = wait_s or math.huge
    count("lost", is_lost(c, write))
    -- The loss of a registered rewrite also takes the remaining rows of its file.
    count("lost", is_lost(c, write) and write.new and find_entry(c, write.path).sha256 == write.new)
    count("deletions", write.old)
    count("lost_deletions", write.old and is_lost(c, write))
    count("invisible_deletions", write.old and not wait_s)
    count("late_deletions", write.old and wait_s and wait_s > TOLERANCE_S)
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
  params = { deletes = 0 },
  cluster = function(params)
    if params.deletes == 0 then
      return { writers = 3, readers = math.random(2), config = pick(SETTINGS) }
    end
    -- The first of the other settings turns replication off, with which a cluster cannot begin with files.
    return { writers = 3, readers = math.random(2), config = SETTINGS[pick { 1, 2, 3, 5, 6, 7, 8 }],
      files = { count = WRITE_COUNT, bytes = "1KiB" } }
  end,
  run = function(c)
    local writes, failed, delayed, entries = {}, 0, 0, c:manifest()
    poll_on_changes(c, writes)
    if c.params.deletes > 0 then
      c:go(function() watch_deletions(c) end)
      c:go(function() watch_starts(c) end)
    end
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
        if c.params.deletes > 0 and math.random() < c.params.deletes then
          local write = delete_rows(c, table.remove(entries))
          writes[#writes + 1] = write
          return poll(c, { write })
        end
        local sent_s = c:now()
        local path = pick(c:nodes { role = "writer", up = true }):flush { bytes = "1KiB" }[1]
        writes[#writes + 1] = path and new_write(c, path)
        if not path then failed = failed + 1 end
        -- n:flush retries a refused write, which the caller notices only by the delay.
        if not path or c:now() - sent_s > 0.05 then delayed = delayed + 1 end
      end)
    end
    c:sleep("11m") -- Arc repairs some gaps only every five minutes.
    c:metric("failed", failed)
    c:metric("delayed", delayed)
    report(c, writes)
  end,
}

-- Cases for tests/sim/workload/clients.sh: clients, and Arc's ingest. Each case returns what it saw, which the scenario
-- prints. The script compares that, and the ledger's counts, between versions and settings.
local cases = {}

local function statefulset(c, role, fields)
  local spec = {
    name = role, role = role, volumeClaimTemplates = {}, publishNotReadyAddresses = true,
    readinessProbe = { path = "/ready", periodSeconds = 5 },
  }
  for key, value in pairs(fields or {}) do spec[key] = value end
  return c:statefulset(spec)
end

-- Starts clients that send only the writes of `clients:write`.
local function manual_clients(c, options)
  options = options or {}
  options.rate = 1
  local clients = c:clients(options)
  clients:stop()
  return clients
end

-- Sends one write to each of the three writers, which take turns.
local function write_to_all(clients)
  for _ = 1, 3 do clients:write() end
end

-- Returns a writer, a function that gives it one write, and the clients.
-- From Arc 27.01 on, only the primary keeps writes.
local function choose_writer(c)
  local clients = manual_clients(c)
  if c:node("writer-3").release == "arc-27.01" then
    return c:primary(), function() clients:write() end, clients
  end
  return c:node("writer-3"), function() write_to_all(clients) end, clients
end

-- Returns the number of files on the node's disk that the manifest does not list.
local function unregistered_count(c, node)
  local is_listed, count = {}, 0
  for _, entry in ipairs(c:manifest()) do is_listed[entry.path] = true end
  for _, path in ipairs(node:files()) do count = count + (is_listed[path] and 0 or 1) end
  return count
end

-- Returns the number of writes in a minute, during which the writers are slow, paused and down.
function cases.open_loop(c)
  local clients = c:clients{ rate = "120/min" }
  c:node("writer-1"):pause("20s")
  c:node("writer-2"):kill()
  c:sleep(60)
  return clients:status().writes
end

-- Returns the number of files that 30 writes make within three seconds.
function cases.files(c)
  local clients = manual_clients(c)
  for _ = 1, 30 do
    clients:write()
    c:sleep(0.1)
  end
  c:settle()
  c:check(#c:manifest() == clients:status().files, "c:settle returned before the last flush")
  return #c:manifest()
end

function cases.measurements(c)
  for _, name in ipairs { "cpu", "mem", "cpu" } do manual_clients(c, { measurement = name }):write() end
  c:settle()
  return #c:manifest()
end

-- Returns the number of refused writes while only an isolated standby writer runs.
function cases.standby(c)
  local clients = manual_clients(c)
  c.net:isolate("writer-3")
  c:node("writer-1"):kill()
  c:node("writer-2"):kill()
  c:sleep(10)
  write_to_all(clients)
  c:sleep(1)
  return clients:status().refused
end

-- Returns the number of refused writes while the only pod of the Service is down.
function cases.service(c)
  statefulset(c, "writer", { nodes = { "writer-1", "writer-2" } })
  local single = statefulset(c, "writer", { name = "single", start_delay = 20 })
  local readers = statefulset(c, "reader")
  local services = { single = single, all = { "writer", single }, readers = readers }
  local clients = c:clients{ rate = "1/1000h", writes = services[c.params.how] }
  single:pod(0):delete_pod{ force = true }
  c:sleep(15)
  write_to_all(clients)
  return clients:status().refused
end

-- A writer misses files for half a minute. That matters only if clients query it.
function cases.queries(c)
  local writers, readers = statefulset(c, "writer"), statefulset(c, "reader")
  c:clients{ rate = "1/s", queries = c.params.how == "readers" and readers or nil }
  c.net:isolate(writers:pod(2), { for_ = "30s" })
  c:sleep(30)
  return 0
end

-- Returns the number of files that a busy writer has made when it exits, twelve seconds after the first write.
function cases.last_flush(c)
  local writers = statefulset(c, "writer", { start_delay = 20 })
  local writer = writers:pod(2)
  c:clients{ rate = "30/s", rows = 1, bytes = 100, on_sigterm = c.params.how }
  c:sleep(2)
  writer:delete_pod()
  c:wait(function() return not writer:up() end, "1m", "the writer to exit")
  local count = 0
  for _, path in ipairs(writer:files()) do count = count + (path:find(writer.id, 1, true) and 1 or 0) end
  return count
end

-- Returns the number of files that a graceful stop leaves unregistered.
function cases.stop(c)
  local writer = c:node("writer-3")
  write_to_all(manual_clients(c))
  writer:stop()
  c:sleep(5)
  local count = unregistered_count(c, writer)
  writer:start()
  return count
end

-- Returns the time that a graceful stop takes, in whole seconds.
function cases.stop_time(c)
  manual_clients(c)
  local began = c:now()
  c:node("writer-3"):stop()
  return math.floor(c:now() - began + 0.01)
end

-- The writer has flushed one write and buffers another when it dies. Returns what a reader then reads twice.
function cases.crash(c)
  local writer, write = choose_writer(c)
  c:sleep(c.params.after)
  write()
  c:sleep(7)
  write()
  if c.params.how ~= "at-once" then c:sleep(1) end
  writer:kill{ host = c.params.how ~= "process" }
  if c.params.how == "volume" then writer:replace{ identity = "stable", volume = "lost" } end
  c:sleep(1)
  writer:start()
  c:sleep(20)
  return c:node("reader-1"):query().duplicated
end

-- The writer restarts without a leader. Returns the number of its files that are never registered.
function cases.crash_twice(c)
  local writer, write = choose_writer(c)
  write()
  for _ = 1, 2 do
    c:sleep(1)
    writer:kill{ host = false }
    writer:start()
  end
  c:sleep(20)
  return c:node("reader-1"):query().duplicated
end

function cases.early_replay(c)
  local writer = c:node("writer-3")
  write_to_all(manual_clients(c))
  c:sleep(1)
  writer:kill{ host = false }
  c.net:isolate(writer, { for_ = c.params.after })
  writer:start()
  c:sleep(60)
  return unregistered_count(c, writer)
end

-- Returns the time until a pod that finds no leader is ready, in tens of seconds.
function cases.http(c)
  local writers = statefulset(c, "writer", { start_delay = 1 })
  local writer = writers:pod(2)
  manual_clients(c)
  c.net:isolate(writer)
  writer:delete_pod{ force = true }
  c:wait(function() return not writer:up() end, "1m", "the writer to exit")
  c:wait(function() return writer:up() end, "1m", "the writer to start")
  local began = c:now()
  c:wait(function() return writer:pod().ready end, "2m", "the pod to be ready")
  return (c:now() - began) // 10
end

-- Returns the number of ready writers.
function cases.ready_write(c)
  local writers = statefulset(c, "writer", { readinessProbe = { path = "/ready/write" } })
  c:sleep(60)
  return writers:status().readyReplicas
end

-- Returns what a reader reads twice after a write to each writer.
function cases.stream(c)
  write_to_all(manual_clients(c))
  c:settle()
  return c:node("reader-1"):query().duplicated
end

function cases.full_disk(c)
  c:node("writer-3"):disk{ full = true }
  write_to_all(manual_clients(c))
  c:sleep(7)
  c:node("writer-3"):disk{}
  c:settle()
  return #c:manifest()
end

-- Returns the disk faults that the parameter `fault` names.
local function disk_faults(c)
  local values = { full = true, lose_unsynced = true, lie_about_sync = true, free = 100,
    stuck = "1m", slow = "100ms" }
  return { [c.params.fault] = values[c.params.fault] or 1 }
end

-- A write meets a disk fault, and then a flush or a crash. Returns the number of refused writes.
function cases.append(c)
  local writer, write, clients = choose_writer(c)
  writer:disk(disk_faults(c))
  write()
  c:sleep(c.params.after)
  local crashes = c.params.how ~= "stay"
  if crashes then writer:kill{ host = c.params.how == "power" } end
  writer:disk{}
  if crashes then writer:start() end
  c:sleep(10)
  return clients:status().refused
end

-- The disk fails after a write was logged. Returns the number of files that are flushed meanwhile.
function cases.logged(c)
  local writer, write, clients = choose_writer(c)
  write()
  c:sleep(1)
  writer:disk(disk_faults(c))
  if c.params.how == "process" then
    writer:kill{ host = false }
    writer:start()
  end
  c:sleep(10)
  local count = clients:status().files
  writer:disk{}
  c:sleep(10)
  return count
end

-- The flush of a logged write fails, and the writer is then restarted. With `after` at 0, that is its last flush.
function cases.failed_flush(c)
  local writer, write = choose_writer(c)
  write()
  writer:disk{ full = true }
  c:sleep(c.params.after)
  if c.params.after > 0 then writer:disk{} end
  if c.params.how == "stay" then writer:stop{} else writer:kill{ host = c.params.how == "power" } end
  writer:disk{}
  writer:start()
  c:sleep(70)
  return 0
end

-- The first writer receives one write more than its volume holds. Returns the refused writes.
function cases.capacity(c)
  local clients = manual_clients(c, { bytes = "400KiB",
    writes = statefulset(c, "writer", { nodes = { "writer-1" } }) })
  for _ = 1, 2 do clients:write() end
  c:sleep(7)
  clients:write()
  c:sleep(20)
  return clients:status().refused
end

function cases.stream_to_full_disk(c)
  c:node("reader-1"):disk{ full = true }
  write_to_all(manual_clients(c))
  c:sleep(7)
  c:node("reader-1"):disk{}
  c:node("reader-1"):restart()
  c:settle()
  return c:node("reader-1"):query().duplicated
end

-- A version follows a pod through a rollout. Returns the number of files that the next stop leaves unregistered.
function cases.rollout(c)
  local writers, clients = statefulset(c, "writer"), manual_clients(c)
  writers:rollout{ release = c.params.how }
  write_to_all(clients)
  writers:pod(2):delete_pod()
  c:sleep(30)
  return unregistered_count(c, writers:pod(2))
end

-- Reconciliation meets the file of the last flush. Returns the number of files that it deletes.
function cases.reconcile(c)
  cases.stop(c)
  c:sleep(30)
  return c:reconcile("writer-3", { act = true }).deleted_storage
end

-- A registered file is lost with its writer's volume. Returns 1 if a reader that restarts later refuses queries.
function cases.gate(c)
  local writer, reader = c:node("writer-3"), c:node("reader-1")
  c.net:refuse(writer)
  write_to_all(manual_clients(c))
  c:sleep(6)
  writer:replace{ identity = "stable", volume = c.params.how, grace = 0 }
  c.net:heal()
  c:sleep(60)
  reader:restart()
  c:sleep("6m")
  return reader:query().gated and 1 or 0
end

return {
  name = "clients",
  params = { case = "files", how = "stay", after = 0, wal = "none", fault = "full" },
  cluster = function(params)
    local configs = {}
    for _, id in ipairs { "writer-1", "writer-2", "writer-3", "reader-1" } do
      configs[id] = { ["wal.enabled"] = params.wal == "all" or id:find(params.wal, 1, true) ~= nil }
    end
    return {
      writers = 3, readers = 1, configs = configs, advertise = "name",
      -- The cases act on rows that are still in a buffer.
      config = { ["ingest.max_buffer_age_ms"] = 5000, failover_enabled = true },
      capacities = params.case == "capacity" and { ["writer-1"] = "1MiB" } or nil,
      seeds = { "writer-1", "writer-2", "writer-3" },
    }
  end,
  closing = "short",
  shortcuts = true,
  limit = "2h",
  expect = { properties = "report", judge = "current" },
  run = function(c) print("seen " .. math.floor(cases[c.params.case](c))) end,
}

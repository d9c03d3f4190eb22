-- Finds the resource limits, requests and timeouts that a change cuts and that no run simulates.
local list = require "sim.base.lua.list"
local value = require "sim.tools.import.value"

local limits = {}

local KEPT_MIN = 0.75 -- the share of a limit that must remain

--- The defaults in Arc's internal/config/config.go, by variable without ARC_. Zero means that there is no limit.
local DEFAULTS = { QUERY_TIMEOUT = 300, SERVER_READ_TIMEOUT = 30, SERVER_WRITE_TIMEOUT = 30,
  SERVER_IDLE_TIMEOUT = 120, INGEST_FLUSH_TIMEOUT_SECONDS = 30, WAL_ACK_TIMEOUT_SECONDS = 30,
  INGEST_IMPORT_QUEUE_TIMEOUT_MS = 30000, CLUSTER_IMPORT_FORWARD_TIMEOUT_MS = 3600000,
  CLUSTER_ROUTE_TIMEOUT = 5000, CLUSTER_SHARDING_ROUTE_TIMEOUT = 5000,
  CLUSTER_FAILOVER_TIMEOUT = 30, COMPACTION_COMPLETION_ORPHAN_TIMEOUT_MS = 600000,
  COMPACTION_CYCLE_TIMEOUT = "30m", BACKUP_OPERATION_TIMEOUT = "2h",
  TIERED_STORAGE_SCAN_TIMEOUT = "2h", TIERED_STORAGE_MIGRATION_TIMEOUT = "2h",
  SERVER_MAX_PAYLOAD_SIZE = "1GB", QUERY_MAX_SQL_LENGTH = 10000, WAL_MAX_DIRECTORY_MB = 0,
  GOVERNANCE_DEFAULT_RATE_LIMIT_PER_MIN = 0, GOVERNANCE_DEFAULT_RATE_LIMIT_PER_HOUR = 0,
  GOVERNANCE_DEFAULT_MAX_QUERIES_PER_HOUR = 0, GOVERNANCE_DEFAULT_MAX_QUERIES_PER_DAY = 0,
  GOVERNANCE_DEFAULT_MAX_ROWS_PER_QUERY = 0 }
--- Without these limits, Arc's share depends on the Node. A new one is compared with this estimate of a small share.
local SMALL = { memory = 2 << 30, cpu = 1000, DATABASE_MEMORY_LIMIT = 1e9, GOMEMLIMIT = 1e9,
  COMPACTION_MEMORY_LIMIT = 5e8, INGEST_MAX_BUFFERED_BYTES = 1e9, DATABASE_MAX_CONNECTIONS = 4,
  DATABASE_THREAD_COUNT = 2, GOMAXPROCS = 2, timeout = 30 }
local AMPLE_START_S = 300 -- an estimate, with which the first probe that can end a start is compared
local PROBE_DEFAULTS =
  { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3, timeoutSeconds = 1 }
local UNITS = { [""] = 1, MS = 1e-3, S = 1, M = 60, H = 3600,
  B = 1, KB = 1e3, MB = 1e6, GB = 1e9, TB = 1e12, KIB = 1 << 10, MIB = 1 << 20, GIB = 1 << 30 }

local function parse(member)
  local number, unit = value.scalar(member):upper():match("^([%d.]+) *(%u*)$")
  return tonumber(number or "") and UNITS[unit] and number * UNITS[unit]
end

--- Returns true if a limit falls by more than a quarter. A value that is not understood counts as a cut, unless no
--- limit was known before.
---@param before any a number, or a text with a unit; nil if the limit is unset
---@param after any
---@param name? string the key of its default
---@return boolean
function limits.is_cut(before, after, name)
  if before == after then return false end
  local old, new = parse(before or DEFAULTS[name] or 0), parse(after or DEFAULTS[name] or 0)
  if old == 0 and not DEFAULTS[name] then old, new = SMALL[name] or 0, new or 0 end
  if old == 0 and DEFAULTS[name] then old = math.huge end
  return new ~= 0 and not (old and new and new >= old * KEPT_MIN)
end

--- Returns true if the variable is one of the limits whose name and meaning are known.
---@param variable string
---@return boolean
function limits.is_listed(variable)
  local name = variable:match("^ARC_(%u.*)") or variable:match("^GO%u+$")
  return (DEFAULTS[name] or SMALL[name]) ~= nil
end

--- Returns a number of a probe, or Kubernetes' default.
---@param probe table
---@param key "initialDelaySeconds"|"periodSeconds"|"failureThreshold"|"timeoutSeconds"
---@return integer
function limits.of_probe(probe, key)
  local number = value.at(probe, key)
  return math.type(number) == "integer" and number > 0 and math.min(number, value.INT32_MAX)
    or PROBE_DEFAULTS[key]
end

--- Returns the earliest time after its start at which the kubelet kills a container that does not listen yet, or nil if
--- it never does. The liveness probe runs only after the startup probe has succeeded (pkg/kubelet/prober/worker.go).
---@param container table
---@return integer?
function limits.start_allowance_s(container)
  local probe = value.at(container, "startupProbe") or value.at(container, "livenessProbe")
  return probe and limits.of_probe(probe, "initialDelaySeconds")
    + (limits.of_probe(probe, "failureThreshold") - 1) * limits.of_probe(probe, "periodSeconds")
end

--- Returns the limits of the node's container, or else of its pod, and those of volumes that hold no data files. Also
--- returns the requests, under names such as "requests.cpu". A limit without a request is also the request.
---@param controller table
---@return table<string, number> limits, table<string, number> requests
function limits.of_pod(controller)
  local setup, found, requests = controller.setup, {}, {}
  for _, holder in ipairs { value.map(setup.pod, "spec"), setup.container } do
    for _, name in ipairs { "memory", "cpu", "ephemeral-storage" } do
      local amount = value.parse_amount(name, value.map(holder, "resources.limits")[name])
      if amount and name ~= controller.volume.limited_by then found[name] = amount end
      local request = value.parse_amount(name, value.map(holder, "resources.requests")[name])
      requests["requests." .. name] = request or amount or requests["requests." .. name]
    end
  end
  for _, volume in ipairs(value.list(setup.pod, "spec.volumes")) do
    local name = value.shown(volume, "name")
    local bytes = value.parse_amount("memory", value.at(volume, "emptyDir.sizeLimit"))
    if name ~= controller.volume.name then found[name .. ".sizeLimit"] = bytes end
  end
  return found, requests
end

--- Returns true if a change shortens the time that the probes allow for a start by more than a quarter.
---@param old preflight.Workload
---@param new preflight.Workload
---@return boolean
function limits.is_start_cut(old, new)
  return (new.start_allowance_s or math.huge) < (old.start_allowance_s or AMPLE_START_S) * KEPT_MIN
end

--- Returns the multiple of its live data to which the heap of a Go program grows before it is collected.
local function heap_growth(workload)
  local percent = tonumber(workload.ignored_settings.GOGC or 100)
  return percent and percent >= 0 and 1 + percent / 100 or math.huge
end

--- Returns true if a change turns Go's garbage collector off, lets the heap grow more than twice as far, or removes
--- the GOMEMLIMIT that alone has triggered a collection.
---@param old preflight.Workload
---@param new preflight.Workload
---@return boolean
function limits.is_heap_loosened(old, new)
  local function has_limit(workload) return parse(workload.ignored_settings.GOMEMLIMIT) ~= nil end
  local loses_limit = has_limit(old) and not has_limit(new)
  return heap_growth(new) > 2 * heap_growth(old) or loses_limit and heap_growth(new) == math.huge
end

--- Returns the names of the limits, requests and variables that a change of a workload cuts.
---@param old preflight.Workload
---@param new preflight.Workload
---@return string[]
function limits.list_cuts(old, new)
  local cuts, cut_limits = {}, {}
  for name, amount in pairs(new.limits) do
    if limits.is_cut(old.limits[name], amount, new.release ~= "current" and name or nil) then
      cuts[#cuts + 1], cut_limits["requests." .. name] = name, amount
    end
  end
  for name, before in pairs(old.requests) do
    local after = new.requests[name] or 0
    -- A request that equals a cut limit is not listed a second time.
    cuts[#cuts + 1] = after < before * KEPT_MIN and after ~= cut_limits[name] and name or nil
  end
  for variable in pairs(list.copy(list.copy(old.settings, new.settings),
    list.copy(old.ignored_settings, new.ignored_settings))) do
    local before, after = old.settings[variable] or {}, new.settings[variable] or {}
    local is_cut = (limits.is_listed(variable) or variable:find("^ARC_.*TIMEOUT"))
      and not (before.pair or after.pair)
      and limits.is_cut(old.ignored_settings[variable] or before.identity,
        new.ignored_settings[variable] or after.identity, (variable:gsub("^ARC_", "")))
    cuts[#cuts + 1] = is_cut and variable or nil
  end
  table.sort(cuts)
  return cuts
end

return limits

-- The driver for Arc's server (docs/reference/live.md, "Run against Arc"). ARC_BINARY names the program. Clustering
-- needs an enterprise licence, given as ARC_LICENSE_KEY or ARC_LICENSE_FILE_PATH; Arc verifies a key with its maker's
-- server.
local host = ...

local ROW_BYTES = 4096

-- Compaction and retention would delete files behind the run's back. The query gate is on because only its answer shows
-- whether catch-up has ended.
local FIXED = {
  ARC_TELEMETRY_ENABLED = "false",
  ARC_AUTH_ENABLED = "false",
  ARC_COMPACTION_ENABLED = "false",
  ARC_RETENTION_ENABLED = "false",
  ARC_STORAGE_BACKEND = "local",
  ARC_CLUSTER_QUERY_GATE_ON_CATCHUP = "true",
}

local driver = { releases = { "arc.." }, files = "data" }

local function getenv(name)
  local value = host.getenv(name)
  return value ~= "" and value or nil
end

function driver.start(node)
  local program = getenv("ARC_BINARY")
  local key, file = getenv("ARC_LICENSE_KEY"), getenv("ARC_LICENSE_FILE_PATH")
  if not program then return nil, "set ARC_BINARY to the absolute path of Arc's server program" end
  if not (key or file) then
    return nil, "clustering needs a licence: set ARC_LICENSE_KEY or ARC_LICENSE_FILE_PATH"
  end
  if node.config.raft_trailing_logs then return nil, "Arc has no key raft_trailing_logs" end
  for name, value in pairs(node.config) do -- Arc would read a duration with a unit as 0.
    if value:match("^%d+ns$") then return nil, name .. " must be a whole number for Arc" end
  end
  local variables = { ARC_LICENSE_KEY = key, ARC_LICENSE_FILE_PATH = file }
  for name, value in pairs(node.environment) do variables[name] = value end
  for name, value in pairs(FIXED) do variables[name] = value end
  variables.ARC_SERVER_HOST, variables.ARC_SERVER_PORT = node.control:match("^(.*):(%d+)$")
  return { program }, variables
end

local function get(node, target)
  local status, body = node:request("GET", target)
  if status ~= 200 then return nil, ("%s answers %d"):format(target, status) end
  return host.json(body)
end

function driver.report(node)
  local is_serving = node:request("GET", "/ready") == 200
  -- /ready ignores catch-up. The name of an absent database spares Arc a walk of its files.
  local is_caught_up = node:request("GET", "/api/v1/measurements?database=replisim_none") == 200
  local cluster, reason = get(node, "/api/v1/cluster")
  if not cluster then return nil, reason end
  if not cluster.enabled then error("Arc runs without clustering: " .. tostring(cluster.reason)) end
  local raft, members = cluster.raft, {}
  for _, member in ipairs(cluster.nodes) do members[member.id] = member.state end
  return {
    ready = is_serving and is_caught_up,
    query_gated = not is_caught_up and node.config.query_gate_on_catchup == "true",
    leader_id = raft.leader_id ~= "" and raft.leader_id or nil,
    is_leader = raft.is_leader,
    term = tonumber(raft.stats.term),
    -- Arc's applied index rises before the manifest changes, so the manifest is also read every second.
    manifest_version = ("%s/%d"):format(raft.stats.applied_index, node:time() // 1),
    members = members,
  }
end

function driver.manifest(node)
  local answer, reason = get(node, "/api/v1/cluster/files")
  if not answer then return nil, reason end
  return answer.files or {}
end

-- Returns line protocol with half of the bytes in hexadecimal, which keeps their size.
local function rows(measurement, bytes)
  local lines, text = {}, host.hex(bytes:sub(1, #bytes // 2))
  for at = 1, math.max(#text, 1), ROW_BYTES do
    local value = text:sub(at, at + ROW_BYTES - 1)
    lines[#lines + 1] = ('%s data="%s"\n'):format(measurement, value)
  end
  return table.concat(lines)
end

function driver.flush(node, file)
  local route, headers = "/api/v1/write/line-protocol", { ["x-arc-database"] = file.database }
  -- Arc would merge overlapping writes of one measurement into one file.
  node.open_flushes = (node.open_flushes or 0) + 1
  local name = node.open_flushes == 1 and file.measurement or "m" .. host.hex(host.nonce())
  local status, body = node:request("POST", route, rows(name, file.bytes), headers)
  if status == 204 then status, body = node:request("POST", route .. "/flush") end
  node.open_flushes = node.open_flushes - 1
  if status == 200 then return true end
  if body:find("no space left", 1, true) then return nil, "no space: " .. body end
  return nil, ("%s%d: %s"):format(status == 503 and "retry later: " or "", status, body)
end

return driver

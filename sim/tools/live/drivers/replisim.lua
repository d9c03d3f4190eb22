-- The driver for `replisim node` (docs/reference/node.md).
local host = ...

local FAILURES = {
  [404] = "not found", [409] = "repeated", [503] = "retry later", [507] = "no space",
}
local CATCHUP_PREFIXED = {
  "started_at", "completed_at", "entries_walked", "enqueued", "skipped_local",
}

--- Returns the Authorization header (docs/reference/node.md, "Sign a request").
local function sign(node, method, target, body, request_id)
  -- After its clock was set back, a node refuses the times whose nonces it has forgotten.
  local now, nonce = node:time(), host.nonce()
  node.latest_time = math.max(now, node.latest_time or now)
  local time = math.max(now, math.min(node.latest_time - 299, now + 300))
  if request_id then -- a retry keeps its nonce, and needs a later time
    time = math.max(time, (node.signed_at[request_id] or time - 1) + 1)
    node.signed_at[request_id] = time
    nonce = host.sha256("request " .. request_id):sub(1, 16)
  end
  local sha256 = host.hex(host.sha256(body))
  local parts = {
    "replisim control", method, target, #body .. " " .. time, sha256, host.hex(nonce),
    node.cluster_name,
  }
  for index, part in ipairs(parts) do parts[index] = #part .. ":" .. part end
  local mac = host.hmac(node.secret, host.sha256(table.concat(parts)))
  return ("Replisim %d %s %s %s"):format(time, host.hex(nonce), sha256, host.hex(mac))
end

--- Sends a signed request. Returns the decoded answer, or nil and a reason.
local function signed(node, method, target, file)
  local body, request_id = file and file.bytes or "", file and file.request_id
  local status, text = node:request(method, target, body, {
    Authorization = sign(node, method, target, body, request_id),
    ["Replisim-Barrier"] = not request_id and "skip" or nil,
  })
  local answer = host.json(text)
  if status == 200 then return answer end
  assert(not answer.error:find("not signed"), "the node does not accept the run's secret")
  if answer.error:find("has no leader") then return nil, "no leader" end
  local has_clock_moved = answer.error:find("the clocks") ~= nil
  return nil, (FAILURES[has_clock_moved and 503 or status] or "refused") .. ": " .. answer.error
end

local function start(node)
  local command = { host.program, "node", "--release", node.release }
  node.signed_at = {}
  node.environment.ARC_CLUSTER_CONTROL_ADDR = node.control
  return command, node.environment
end

local function report(node)
  local code, text = node:request("GET", "/status")
  if code ~= 200 then return nil, text end
  if text == node.last_status then return "unchanged" end
  local answer = host.json(text)
  node.last_status = text
  local status, stats, members = answer.catchup, answer.pulls, {}
  for _, peer in ipairs(answer.peers) do members[peer.node_id] = peer.state end
  for _, name in ipairs(CATCHUP_PREFIXED) do stats["catchup_" .. name] = status[name] end
  for name, value in pairs(status) do
    if name:find("^catchup_") then stats[name] = value end
  end
  status.ready, status.degraded = answer.ready, answer.degraded
  return {
    ready = answer.ready, query_gated = answer.query_gated, alias = answer.alias,
    busy = not answer.idle, has_registrations = answer.pending_registrations > 0,
    is_leader = answer.leader, leader_id = answer.leader_id, primary_id = answer.primary_id,
    term = answer.term, applied_index = answer.manifest.index,
    manifest_version = answer.manifest.index, members = members, status = status, stats = stats,
  }
end

local function manifest(node)
  local files, target, index = {}, "/manifest", nil
  while target do
    local page, reason = signed(node, "GET", target)
    if not page then return nil, reason end
    if index and page.index ~= index then return nil, "the manifest has changed between pages" end
    table.move(page.files, 1, #page.files, #files + 1, files)
    target, index = page.next, page.index
  end
  return files, index
end

return {
  releases = { "phase2..", "current" },
  files = "files",
  start = start,
  report = report,
  manifest = manifest,
  flush = function(node, file)
    local answer, reason = signed(node, "POST", "/flush/" .. host.escape(file.path), file)
    return answer and file.path, reason
  end,
  delete = function(node, file)
    local answer, reason = signed(node, "POST", "/delete/" .. host.escape(file.path), file)
    return answer and true, reason
  end,
  scrub = function(node)
    local answer, reason = signed(node, "POST", "/scrub")
    return answer and true, reason
  end,
}

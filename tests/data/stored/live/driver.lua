-- A user's driver for `replisim run --live`. The program under test is `replisim node`.
local host = ...

local REASONS = { [404] = "not found", [409] = "repeated", [503] = "retry later", [507] = "no space" }

-- Returns the decoded answer to a signed request, or nil and a reason.
local function call(node, method, target, body)
  local time, nonce, sha256 = node:time(), host.hex(host.nonce()), host.hex(host.sha256(body))
  local text = ""
  for _, part in ipairs { "replisim control", method, target, #body .. " " .. time, sha256, nonce, node.cluster_name } do
    text = text .. #part .. ":" .. part
  end
  local mac = host.hex(host.hmac(node.secret, host.sha256(text)))
  local status, answer = node:request(method, target, body,
    { Authorization = ("Replisim %d %s %s %s"):format(time, nonce, sha256, mac) })
  if status ~= 200 then return nil, (REASONS[status] or "refused") .. ": " .. answer end
  return host.json(answer)
end

return {
  releases = { "arc-26.09", "current" },
  files = "files",

  start = function(node)
    local settings = node:write("node.toml", ('[cluster]\ncontrol_addr = "%s"\n'):format(node.control))
    return { host.getenv("MY_NODE") or host.program, "node", "--release", node.release, "--config", settings },
      node.environment
  end,

  report = function(node)
    local status, body = node:request("GET", "/status")
    if status ~= 200 then return nil, body end
    local state = host.json(body)
    return {
      ready = state.ready, leader_id = state.leader_id, term = state.term, busy = not state.idle,
      applied_index = state.manifest.index, manifest_version = state.manifest.index,
    }
  end,

  manifest = function(node)
    local page, reason = call(node, "GET", "/manifest", "")
    if not page then return nil, reason end
    return page.files, page.index
  end,

  flush = function(node, file)
    local answer, reason = call(node, "POST", "/flush/" .. host.escape(file.path), file.bytes)
    return answer and file.path, reason
  end,

  delete = function(node, file)
    local answer, reason = call(node, "POST", "/delete/" .. host.escape(file.path), "")
    return answer and true, reason
  end,

  is_data_file = function(path) return path:find("^[^.].*%.parquet$") ~= nil end,
}

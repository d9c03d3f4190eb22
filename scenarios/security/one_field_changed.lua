-- An attacker holds back a request of each kind, and delivers copies with one thing changed: a signed field, the
-- boundary between two fields, one digit of a MAC, the length of a MAC. None is accepted, and none uses up the nonce:
-- the real request, which comes last, is still valid.
local SIGNED = {
  Heartbeat = { "node_id", "auth_nonce", "auth_timestamp" },
  LeaveNotify = { "node_id", "auth_nonce", "auth_timestamp" },
  FetchFile = { "path", "node_id", "nonce", "timestamp", "byte_offset" },
  ForwardApply = { "command_json", "node_id", "nonce", "timestamp" },
  JoinRequest = { "node_id", "node_name", "role", "raft_addr", "api_addr", "coord_addr", "version", "core_count",
    "raft_id", "auth_nonce", "auth_timestamp" },
}

local function changes_of(kind, fields)
  local changes = {}
  local function add(key, value)
    if value ~= fields[key] then changes[#changes + 1] = { [key] = value } end
  end
  for _, key in ipairs(SIGNED[kind]) do
    local value = fields[key]
    local others = type(value) == "number" and { value + 1, value - 1, value + (1 << 32) }
      or { value .. "0", value .. "\0", value:sub(1, -2), value:upper() }
    for _, other in ipairs(others) do add(key, other) end
  end
  for _, key in ipairs{ "hmac", "auth_hmac", "bound_hmac" } do
    local mac = fields[key] or ""
    for at = 1, #mac do add(key, mac:sub(1, at - 1) .. (mac:sub(at, at) == "0" and "1" or "0") .. mac:sub(at + 1)) end
    for _, other in ipairs(mac == "" and {} or { "", mac:sub(1, 32), mac:sub(1, 62), mac .. "00" }) do add(key, other) end
  end
  local nonce = fields.nonce and "nonce" or "auth_nonce"
  changes[#changes + 1] = { [nonce] = fields[nonce] .. fields.node_id:sub(1, 1), node_id = fields.node_id:sub(2) }
  return changes
end

-- A refused heartbeat gets no answer. Leave notices never get one, so the property checkers have to judge them.
local function is_refused(reply)
  return reply == nil or reply.error == "authentication failed"
end

return {
  name = "security-one-field-changed",
  about = "A request of any kind is refused if one signed field or one digit of a MAC is changed. The "
    .. "original request is still accepted.",
  phase = 4,
  params = {},
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local leader, other = c:node("writer-1"), c:node("writer-2")
    local a = c:attacker{ on_path = { leader, other } }
    local function try(kind, cause)
      local held
      a:drop{ type = kind, from = other, to = leader }
      c:go(function() held = a:capture{ type = kind, from = other, to = leader } end)
      cause()
      c:wait(function() return held ~= nil end, "1m", "a " .. kind .. " is captured")
      a:stop()
      for row, change in ipairs(changes_of(kind, held.fields)) do
        c:check(is_refused(a:replay(held, { fields = change })), kind .. ": change " .. row .. " is accepted")
      end
      c:check(kind == "LeaveNotify" or not is_refused(a:replay(held)), kind .. ": the original request is refused")
    end
    try("Heartbeat", function() end)
    try("FetchFile", function() leader:flush{ files = 1 } end)
    try("ForwardApply", function() other:flush{ files = 1 } end)
    c:settle("2m")
    try("LeaveNotify", function() other:stop{} end)
    try("JoinRequest", function() other:start() end)
    c:settle("2m")
  end,
}

-- Detects mistakes in the user's options, such as a wrong secret, that would make a correct node look broken. A node
-- with a bug must still be tested, so a run is refused only for answers that a wrong option explains best.
local client = require("sim.tools.peer.client")
local native = require("sim.tools.peer.native")
local setup = {}

local WRONG_SECOND_MAC = 'insert -2 ,"bound_hmac":"' .. ("0"):rep(64) .. '"'

-- Returns true if the node has each of the traits that tell the releases apart, as this release has them.
local function answers_like(node, release)
  local traits = native.releases[release]
  node.release = release
  if node:greet().type ~= "HeartbeatAck" then return false end
  local first, fetch = node:ask({ "fetch", client.ABSENT })
  if client.refusal(first) ~= "manifest" then return false end
  local function is_accepted(answer) return client.refusal(answer) == "manifest" end
  node.release = "current" -- whose decoder reads error codes
  local again = node:exchange(fetch)
  node.release = release
  local misaddressed = node:ask({ "fetch", client.ABSENT, WRONG_SECOND_MAC })
  return is_accepted(again) == traits.accepts_replayed_fetches
    and (again.code == "") == traits.lacks_codes
    and is_accepted(misaddressed) == traits.lacks_second_mac
    and (node:ask({ "forge Heartbeat" }).type == "HeartbeatAck") == traits.has_unsigned_heartbeats
end

-- Returns the release that the node answers like, unless that is the one of --release.
local function find_other_release(node)
  if answers_like(node, native.release) then return nil end
  for release in pairs(native.releases) do
    if release ~= native.release and answers_like(node, release) then return release end
  end
end

-- Returns true if the node refuses exactly the fetches that are addressed to it. A passing fault does not alternate.
local function refuses_own_id(node)
  for _ = 1, 2 do
    local plain = node:try_fetch({ "fetch", "sign without the second MAC" })
    if plain.status ~= "ok" and not client.is_absent(plain)
      or client.refusal(node:try_fetch({ "fetch" })) ~= "auth" then
      return false
    end
  end
  return true
end

local function diagnose(node)
  local options, heartbeat = native.options, node:greet()
  local code
  if heartbeat.type ~= "HeartbeatAck" or options.file.path then
    -- Heartbeats are optional (wire.md 2.1). A second MAC would need the node's id.
    local answer = node:try_fetch({ "fetch", "sign without the second MAC" })
    if not answer.frame_bytes and not heartbeat.frame_bytes then return "mute" end
    code = client.refusal(answer)
  end
  local other = heartbeat.type ~= "silent" and find_other_release(node)
  node.release = native.release
  if other then
    native.warn(("%s answers like a node of release %s, not %s; you probably need --release %s")
      :format(options.peer, other, native.release, other))
  end
  if client.is_rejection(heartbeat) and code == "auth" then
    if other then return "invalid" end
    native.warn(options.peer .. " refuses every signed request: check the secret, --cluster, "
      .. "--release and the clocks of both hosts")
    return "invalid"
  elseif options.node_id and heartbeat.type == "HeartbeatAck"
    and heartbeat.node_id ~= options.node_id then
    native.warn(("--node-id %s: the node's id is %s")
      :format(options.node_id, client.printable(heartbeat.node_id)))
    return "invalid"
  elseif options.node_id and heartbeat.type ~= "HeartbeatAck" and refuses_own_id(node) then
    native.warn(("--node-id %s: the node refuses fetches that are addressed to this id, and "
      .. "accepts others; give its id, or correct its second MAC (wire.md 8.7)")
      :format(options.node_id))
    return "invalid"
  elseif options.file.path and (code == "manifest" or code == "not_found") then
    native.warn(("--file %s: the node has no such file; give a path from its file manifest (for "
      .. "`replisim node`, the first column that `replisim flush` prints)")
      :format(options.file.path))
    return "invalid"
  end
  return "ok"
end

--- Returns why a test of the server is incomplete, or nil if it has verified the bytes of a file.
---@param size_bytes? integer of the file that was fetched and verified
---@return string?
function setup.explain_missing_file(size_bytes)
  if not native.options.file.path then
    return "no file was fetched: give --file PATH, with a file that the node serves"
  end
  if not size_bytes then return "the file of --file was not fetched correctly" end
  return size_bytes == 0 and "no bytes were fetched: give --file a file that is not empty" or nil
end

--- Returns "invalid" after printing an error. "mute" means that the node answers nothing; it may expect TLS.
---@return { status: "ok"|"invalid"|"mute" }
function setup.check()
  local node = client.new()
  local status = diagnose(node)
  node:close()
  return { status = status }
end

return setup

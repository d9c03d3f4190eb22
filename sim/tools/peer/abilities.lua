-- Finds out which messages a node answers, since only fetches are required (wire.md 2.1). The requests change nothing.
local client = require("sim.tools.peer.client")
local native = require("sim.tools.peer.native")
local abilities = {}

---@class peer.Abilities
---@field fetch boolean
---@field heartbeat boolean a node that answers joins but not heartbeats breaks wire.md 2.1
---@field join boolean
---@field forward boolean
---@field peer_id? string
---@field has_secret boolean the node accepts a valid fetch and refuses a forged one, so it can be sent a forged join

--- Also sets the client's `peer_id`, if the node answers heartbeats.
---@param node peer.Client
---@return peer.Abilities
function abilities.discover(node)
  local heartbeat = node:greet().type == "HeartbeatAck"
  local valid = node:ask({ "fetch", client.ABSENT, "sign without the second MAC" })
  local forged = node:ask({ "forge FetchFile", client.ABSENT })
  -- Arc without a secret refuses every fetch, and accepts every join. So the answer to a join may have to be assumed.
  local has_secret = client.is_absent(valid) and client.is_rejection(forged)
    and not client.is_absent(forged)
  local join = has_secret and node:ask({ "forge JoinRequest" }).type
  local found = {
    fetch = valid.type == "FetchFileAck", heartbeat = heartbeat, has_secret = has_secret,
    join = join == "JoinResponse" or join == "LeaderInfo" or not join and heartbeat,
    forward = node:ask({ "forge ForwardApply" }).type == "ForwardApplyAck",
    peer_id = node.peer_id ~= "" and node.peer_id or nil,
  }
  node:close()
  return found
end

--- Returns the names of the optional messages that the node does not answer, although its release has them.
---@param found peer.Abilities
---@return string[]
function abilities.skipped(found)
  local names = {}
  for _, row in ipairs({ { "heartbeat", "Heartbeat" }, { "join", "JoinRequest" },
    { "forward", "ForwardApply" } }) do
    if not found[row[1]] and native.encode({ type = row[2] }) then names[#names + 1] = row[2] end
  end
  return names
end

return abilities

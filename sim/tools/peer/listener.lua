-- The listener: a cluster member that tests how a node fetches files from it (`--listen`).
--
--   listener                          node under test, which leads its cluster
--     join, heartbeats ------------>    knows the listener as a node
--     registrations --------------->    lacks these files; the listener is their origin
--     <------------------------ fetch   gets the next answer of the file's case
--     fetch ----------------------->    does it have the right file now?
--     deletions ------------------->    has none of the files
local Origin = require("sim.tools.peer.origin")
local client = require("sim.tools.peer.client")
local events = require("sim.tools.peer.events")
local inspection = require("sim.tools.peer.inspection")
local native = require("sim.tools.peer.native")
local request = require("sim.tools.peer.request")
local listener = {}

local FIRST_HEARTBEAT_NS = client.SECOND // 10
local HEARTBEAT_NS = 5 * client.SECOND -- wire.md 5.2: the default of nodes
local ANSWER_PATIENCE_NS = 20 * client.SECOND

---@alias peer.Failure "timeout"|"refused"|"not leader"|"no leader" "timeout" means that no valid answer came

---@class peer.Listener: peer.Origin
local Listener = {}

-- Calls `done` with the authentic answer, or with an empty table. The listener does not announce second MACs
-- (wire.md 8.7), so it needs none.
local function send(self, message, done)
  local built = assert(
    request.build(self.node, { "sign without the second MAC" }, native.wall_unix_s(), message))[1]
  local link = events.dial()
  local function finish(answer)
    events.close(link)
    done(answer and not answer.has_wrong_mac and answer or {})
  end
  function link.on_connected() native.write_link(link.handle, built.bytes) end
  function link.on_ended() finish() end
  events.read_message(link, finish, built.nonce)
  events.arm(link, ANSWER_PATIENCE_NS, link.on_ended)
end

-- A signal does not end the wait, since the request might then take effect after the clean-up.
local function ask(self, message)
  local began_ns, answer = native.now_ns(), nil
  send(self, message, function(received) answer = received end)
  while not answer do events.step(math.maxinteger) end
  if answer.type then self:record_lag(began_ns) end
  self.note = client.printable(answer.leader_coord_addr or answer.error or "")
  return answer
end

local function send_heartbeats(self)
  send(self, client.HEARTBEAT, function() end)
  events.arm(self.node, HEARTBEAT_NS, function() send_heartbeats(self) end)
end

---@param address string where native.listen accepts connections
---@return peer.Listener
function listener.new(address) return Origin.new(Listener, address) end

--- Joins the cluster as a compactor, a role that may register files.
---@return peer.Failure?
function Listener:join()
  local answer = ask(self, {
    type = "JoinRequest", role = "compactor", version = "replisim",
    raft_addr = self.address, api_addr = self.address, coord_addr = self.address,
  })
  if answer.type == "LeaderInfo" then return self.note ~= "" and "not leader" or "no leader" end
  if answer.type ~= "JoinResponse" then return "timeout" end
  if not answer.success then return "refused" end
  self.node.peer_id = answer.leader_id
  events.arm(self.node, FIRST_HEARTBEAT_NS, function() send_heartbeats(self) end)
  return nil
end

---@param file peer.Probe
function Listener.on_answered(_, file) inspection.await(file) end

--- Registers the offered files and deletes the withdrawn ones, in one command. The next call repeats failed deletions.
---@return peer.Failure?
function Listener:commit()
  local pending = {}
  for _, file in ipairs(self.probes) do
    if file.stage ~= "registered" then pending[#pending + 1] = file end
  end
  if #pending == 0 then return nil end
  local command = native.encode_batch(pending, self.node.sender, native.wall_unix_s())
  local answer = ask(self, { type = "ForwardApply", command_json = command })
  for _, file in ipairs(pending) do
    if file.stage == "offered" then
      file.stage = "registered" -- A command that failed may still take effect.
      inspection.await(file)
    end
  end
  if answer.type ~= "ForwardApplyAck" then return "timeout" end
  if answer.status ~= "ok" then return "refused" end
  self:remove_probes(function(file) return file.stage == "withdrawn" end)
  return nil
end

return listener

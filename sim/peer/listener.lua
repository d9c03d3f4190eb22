-- The listener: a cluster member that tests how a node fetches files from it (`--listen`).
--
--   listener                          node under test, which leads its cluster
--     join, heartbeats ------------>    knows the listener as a node
--     registrations --------------->    lacks these files; the listener is their origin
--     <------------------------ fetch   gets the next answer of the file's case
--     fetch ----------------------->    does it have the right file now?
--     deletions ------------------->    has none of the files
--
-- Any number of files are tested concurrently. They make progress while the caller is in join, commit or wait.
local client = require("sim.peer.client")
local events = require("sim.peer.events")
local native = require("sim.peer.native")
local probe = require("sim.peer.probe")
local request = require("sim.peer.request")
local serving = require("sim.peer.serving")
local listener = {}

local TICK_NS = client.SECOND // 10
local HEARTBEAT_NS = 5 * client.SECOND -- wire.md 5.2: the default of nodes
local ANSWER_PATIENCE_NS = 20 * client.SECOND

---@alias peer.Failure "timeout"|"refused"|"not leader"|"no leader" "timeout" means that no valid answer came

---@class peer.Listener
---@field address string where the node dials it
---@field node peer.Client holds both node ids
---@field probes peer.Probe[]
---@field folder string distinguishes this run's test files from others
---@field offered_count integer
---@field excuses_weaknesses? boolean a known weakness of the release is neither waited for nor a fault
---@field has_verdict? boolean ends `wait`
---@field is_cancelled? boolean
---@field note string the reason for the last refusal, or the leader's address
---@field lag_ns integer the longest delay of this process, or of an answer from the node; users may reset it
---@field checks_requests? boolean fills the next two members
---@field nonces table<string, boolean> those of the node's fetches
---@field problems table<"mac"|"time"|"nonce"|"binding", string> what was wrong with them
local Listener = {}
Listener.__index = Listener

---- The node's requests ----

local function check_authentication(self, fetch)
  local problems, unix_s = self.problems, native.wall_unix_s()
  local right = native.authenticate(fetch,
    { nonce = fetch.nonce, unix_s = fetch.timestamp, addressee = self.node.sender })
  if fetch.timestamp < unix_s - native.MAC_TOLERANCE_S
    or fetch.timestamp > unix_s + native.MAC_TOLERANCE_S then
    problems.time = "a timestamp differs from our clock by more than 300 s"
  end
  if fetch.hmac:lower() ~= right.hmac then problems.mac = "a request has a wrong MAC" end
  if fetch.bound_hmac == "" then
    problems.binding = "a request has no second MAC"
  elseif fetch.bound_hmac:lower() ~= right.bound_hmac then
    problems.binding = problems.binding or "a second MAC is wrong"
  end
  if self.nonces[fetch.nonce] or #fetch.nonce ~= 64 or fetch.nonce:find("[^0-9a-f]") then
    problems.nonce = "a nonce was used twice, or is not 64 hex digits"
  end
  self.nonces[fetch.nonce:sub(1, 64)] = true
end

local function reply(link, message)
  if message then native.write_link(link.handle, assert(native.encode(message))) end
  events.close(link)
end

local function refuse(link, code, text)
  reply(link, { type = "FetchFileAck", status = "error", code = code, error = text })
end

-- Only the node under test is served. If other members got a test file, it could fetch from them and bypass the case.
local function serve_fetch(self, link, fetch)
  local found
  if fetch.node_id == self.node.peer_id then
    if self.checks_requests then check_authentication(self, fetch) end
    for _, file in ipairs(self.probes) do
      if file.path == fetch.path and file.stage ~= "withdrawn" then found = file end
    end
  end
  if not found then
    refuse(link, "not_found", "file not found on local backend")
  elseif found.clean_bytes_min < math.maxinteger and fetch.byte_offset == found.size_bytes then
    refuse(link, "bad_offset", "no such offset") -- wire.md 5.4: a report of wrong bytes
  else
    serving.begin(link, found, fetch.byte_offset)
  end
end

local function on_accepted(self, link)
  function link.on_ended() events.close(link) end
  events.arm(link, native.FIRST_FRAME_TIMEOUT_NS, link.on_ended)
  events.read_message(link, function(message)
    if message.type == "FetchFile" then return serve_fetch(self, link, message) end
    reply(link, message.type == "Heartbeat"
      and { type = "HeartbeatAck", node_id = self.node.sender, timestamp = native.wall_unix_s() })
  end)
end

---- Our requests ----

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

local function record_lag(self, since_ns)
  self.lag_ns = math.max(self.lag_ns, native.now_ns() - since_ns)
end

-- A signal does not end the wait, since the request might then take effect after the clean-up.
local function ask(self, message)
  local began_ns, answer = native.now_ns(), nil
  send(self, message, function(received) answer = received end)
  while not answer do events.step(math.maxinteger) end
  if answer.type then record_lag(self, began_ns) end
  self.note = client.printable(answer.leader_coord_addr or answer.error or "")
  return answer
end

local function send_heartbeats(self)
  send(self, client.HEARTBEAT, function() end)
  events.arm(self.node, HEARTBEAT_NS, function() send_heartbeats(self) end)
end

-- Measures the delays of this process, and looks for signals.
local function tick(self, due_ns)
  record_lag(self, due_ns)
  if not self.is_cancelled and native.is_interrupted() then
    native.warn("interrupted; leaving the cluster")
    self.is_cancelled = true
  end
  local next_ns = native.now_ns() + TICK_NS
  events.arm(self, TICK_NS, function() tick(self, next_ns) end)
end

---@param address string where native.listen accepts connections
---@return peer.Listener
function listener.new(address)
  local self = setmetatable({
    address = address, node = client.new(), probes = {}, offered_count = 0, note = "", lag_ns = 0,
    folder = "replisim_conform/puller/" .. native.nonce():sub(1, 8), nonces = {}, problems = {},
  }, Listener)
  function events.on_accepted(link) on_accepted(self, link) end
  tick(self, native.now_ns())
  return self
end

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
  events.arm(self.node, TICK_NS, function() send_heartbeats(self) end)
  return nil
end

--- Prepares a test file for the next commit.
---@param name string
---@param case peer.Case
---@return peer.Probe
function Listener:offer(name, case)
  self.offered_count = self.offered_count + 1
  local path = ("%s/%d-%s.parquet"):format(self.folder, self.offered_count, name)
  table.insert(self.probes, probe.new(self, path, self.offered_count, case))
  return self.probes[#self.probes]
end

local function remove_probes(self, is_removed)
  local kept = {}
  for _, file in ipairs(self.probes) do kept[#kept + 1] = not is_removed(file) and file or nil end
  self.probes = kept
end

--- Ends a case. The next commit deletes its file.
---@param file peer.Probe
function Listener:withdraw(file)
  for _, link in next, events.links do
    if link.probe == file then events.close(link, true) end
  end
  events.arm(file)
  if file.stage == "offered" then remove_probes(self, function(other) return other == file end) end
  file.stage = "withdrawn"
end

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
      file:await_node()
    end
  end
  if answer.type ~= "ForwardApplyAck" then return "timeout" end
  if answer.status ~= "ok" then return "refused" end
  remove_probes(self, function(file) return file.stage == "withdrawn" end)
  return nil
end

--- Waits for `span_ns`, or until a case is judged. Returns false once a signal has arrived.
---@param span_ns integer
---@return boolean
function Listener:wait(span_ns)
  local until_ns = native.now_ns() + span_ns
  self.has_verdict = false
  repeat
    events.step(until_ns)
  until self.is_cancelled or self.has_verdict or native.now_ns() >= until_ns
  return not self.is_cancelled
end

return listener

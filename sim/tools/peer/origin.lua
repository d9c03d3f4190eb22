-- The server that a client under test fetches from. It checks each request, and answers as the file's case says.
--
-- Two subclasses make a client fetch: listener.lua registers files with a node, and launcher.lua starts a command.
-- Any number of files are tested concurrently. They make progress while the caller is in `commit` or `wait`.
local client = require("sim.tools.peer.client")
local events = require("sim.tools.peer.events")
local native = require("sim.tools.peer.native")
local probe = require("sim.tools.peer.probe")
local serving = require("sim.tools.peer.serving")

local TICK_NS = client.SECOND // 10

---@class peer.Origin
---@field address string where the client dials it
---@field node peer.Client holds both node ids
---@field probes peer.Probe[]
---@field folder string distinguishes this run's test files from others
---@field offered_count integer
---@field excuses_weaknesses? boolean a known weakness of the release is neither waited for nor a fault
---@field has_queue? boolean a node gets more files than it has workers, so each may have to wait for the others
---@field has_verdict? boolean ends `wait`
---@field has_accepted? boolean a client has connected
---@field has_published? boolean a client has published the right bytes of a file that is not empty
---@field is_cancelled? boolean
---@field note string the reason for the last refusal, or the leader's address
---@field lag_ns integer the longest delay of this process, or of an answer from the node; users may reset it
---@field nonces table<string, boolean> those of the client's fetches
---@field problems table<string, peer.Case> the faults of those fetches, each with the first case that showed it
--- Subclasses provide these.
---@field commit fun(self: peer.Origin): peer.Failure? has the offered files fetched, and deletes the withdrawn ones
---@field on_answered fun(self: peer.Origin, file: peer.Probe)
---@field on_requested? fun(self: peer.Origin, file: peer.Probe)
---@field kill? fun(self: peer.Origin, file: peer.Probe) kills the process that fetches the file
local Origin = {}
Origin.__index = Origin

-- wire.md 12.2. The request is answered anyway, so that its fault hides no other.
local function check_request(self, fetch, case)
  local unix_s, right = native.wall_unix_s(), native.authenticate(fetch,
    { nonce = fetch.nonce, unix_s = fetch.timestamp, addressee = self.node.sender })
  for fault, is_found in next, {
    wrong_time = fetch.timestamp < unix_s - native.MAC_TOLERANCE_S
      or fetch.timestamp > unix_s + native.MAC_TOLERANCE_S,
    wrong_mac = fetch.hmac ~= right.hmac,
    no_binding = fetch.bound_hmac == "",
    wrong_binding = fetch.bound_hmac ~= "" and fetch.bound_hmac ~= right.bound_hmac,
    wrong_nonce = self.nonces[fetch.nonce] or #fetch.nonce ~= 64 or fetch.nonce:find("[^0-9a-f]"),
  } do
    if is_found then self.problems[fault] = self.problems[fault] or case end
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
local function find_file(self, fetch)
  if native.options.listen and fetch.node_id ~= self.node.peer_id then return nil end
  for _, file in ipairs(self.probes) do
    if file.path == fetch.path and file.stage ~= "withdrawn" then return file end
  end
end

local function serve_fetch(self, link, fetch)
  local file = find_file(self, fetch)
  if not file then return refuse(link, "not_found", "file not found on local backend") end
  check_request(self, fetch, file.case)
  if self.on_requested then self:on_requested(file) end
  local flaws = file:on_fetch(fetch.byte_offset)
  if not flaws then return refuse(link, "bad_offset", "no such offset") end
  serving.begin(link, file, flaws, fetch.byte_offset)
end

local function on_accepted(self, link)
  self.has_accepted = true
  function link.on_ended() events.close(link) end
  events.arm(link, native.FIRST_FRAME_TIMEOUT_NS, link.on_ended)
  events.read_message(link, function(message)
    if message.type == "FetchFile" then return serve_fetch(self, link, message) end
    reply(link, message.type == "Heartbeat"
      and { type = "HeartbeatAck", node_id = self.node.sender, timestamp = native.wall_unix_s() })
  end)
end

---@param since_ns integer
function Origin:record_lag(since_ns)
  self.lag_ns = math.max(self.lag_ns, native.now_ns() - since_ns)
end

-- Measures the delays of this process, and looks for signals.
local function tick(self, due_ns)
  self:record_lag(due_ns)
  if not self.is_cancelled and native.is_interrupted() then
    native.warn(native.options.listen and "interrupted; leaving the cluster" or "interrupted")
    self.is_cancelled = true
  end
  local next_ns = native.now_ns() + TICK_NS
  events.arm(self, TICK_NS, function() tick(self, next_ns) end)
end

---@generic T
---@param subclass T
---@param address string where native.listen accepts connections
---@return T
function Origin.new(subclass, address)
  local self = setmetatable({
    address = address, node = client.new(), probes = {}, offered_count = 0, note = "", lag_ns = 0,
    folder = "replisim_conform/puller/" .. native.nonce():sub(1, 8), nonces = {}, problems = {},
  }, { __index = setmetatable(subclass, Origin) })
  function events.on_accepted(link) on_accepted(self, link) end
  tick(self, native.now_ns())
  return self
end

--- Prepares a test file for the next commit.
---@param name string
---@param case peer.Case
---@return peer.Probe
function Origin:offer(name, case)
  self.offered_count = self.offered_count + 1
  -- A node publishes several files at a time, so it gets folders with similar names, like those of adjacent hours.
  local suffix = native.options.listen and ("/%d"):format(8 + self.offered_count % 4) or ""
  local path =
    ("%s%s/%d-%s.parquet"):format(self.folder, suffix, self.offered_count, case.name or name)
  table.insert(self.probes, probe.new(self, path, self.offered_count, case))
  return self.probes[#self.probes]
end

---@param is_removed fun(file: peer.Probe): boolean
function Origin:remove_probes(is_removed)
  local kept = {}
  for _, file in ipairs(self.probes) do kept[#kept + 1] = not is_removed(file) and file or nil end
  self.probes = kept
end

--- Ends a case. The next commit deletes its file.
---@param file peer.Probe
function Origin:withdraw(file)
  for _, link in next, events.links do
    if link.probe == file then events.close(link, true) end
  end
  events.arm(file)
  if file.stage == "offered" then self:remove_probes(function(other) return other == file end) end
  file.stage = "withdrawn"
end

--- Waits for `span_ns`, or until a case is judged. Returns false once a signal has arrived.
---@param span_ns integer
---@return boolean
function Origin:wait(span_ns)
  local until_ns = native.now_ns() + span_ns
  self.has_verdict = false
  repeat
    events.step(until_ns)
  until self.is_cancelled or self.has_verdict or native.now_ns() >= until_ns
  return not self.is_cancelled
end

return Origin

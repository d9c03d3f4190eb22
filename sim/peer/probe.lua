-- One test file of the listener, from its registration to its verdict.
local answer = require("sim.peer.answer")
local client = require("sim.peer.client")
local events = require("sim.peer.events")
local native = require("sim.peer.native")
local probe = {}

local SECOND = client.SECOND
-- The node may wait this long before it requests a missing file, or serves one that it has received.
local PATIENCE_NS = 15 * SECOND
-- A node that need not do anything more is still watched this long, in case it publishes wrong bytes.
local WATCH_NS = SECOND
local VERIFY_TIMEOUT_NS = 10 * SECOND

--- For each fault: the kind of finding, what was expected, and what was observed. A violation has the name of its
--- `rule`, and a difference the `section` of wire.md that leaves it open.
---@type table<string, table<integer|string, string>>
probe.FAULTS = {
  wrong_bytes = { "bytes", "the registered bytes, or no file",
    "the node keeps wrong bytes, and serves them to others", rule = "unverified-file" },
  accepted = { "differs", "a refusal of the answer",
    "the node offers the file, though no answer was valid", section = "5.4" },
  hung_up = { "differs", "acceptance of the answer",
    "the node disconnected during a valid answer", rule = "valid-refused" },
  asked_again = { "differs", "acceptance of the answer",
    "the node asked again after a valid answer", rule = "valid-refused" },
  read_differently = { "differs", "the reaction of Go's decoder to an unusual ack",
    "the node reads the ack differently", section = "4" },
  offset_beyond = { "differs", "an offset within the bytes sent",
    "the node resumes beyond the bytes that it received", rule = "resume-offset" },
  offset_kept = { "differs", "a fetch from offset 0",
    "the node resumes after a refused offset or a wrong hash", rule = "resume-offset" },
  not_served = { "hang", "the file on the node",
    "the node does not serve the file 15 s after a valid answer", rule = "hang" },
  no_hang_up = { "hang", "a closed connection", "the node did not disconnect in time",
    rule = "time-limit", section = "6" },
  not_asked = { "hang", "a fetch", "the node did not ask for the file within 15 s",
    rule = "hang" },
  not_asked_again = { "hang", "another fetch",
    "the node did not ask for the file again within 15 s", rule = "hang" },
  died = { "died", "a running node", "the node refuses connections", rule = "crash" },
  unresponsive = { "hang", "an answer to a registration", "the node answered none for a minute",
    rule = "hang" },
}

-- wire.md 4 lets a node refuse an unusual ack, or read it in another way. Then these faults are only a difference.
local DEPENDS_ON_READING = { hung_up = true, asked_again = true, offset_beyond = true,
  offset_kept = true, not_served = true, no_hang_up = true }

---@class peer.Probe
---@field listener peer.Listener
---@field stage "offered"|"registered"|"withdrawn"
---@field path string
---@field content string
---@field sha256 string
---@field size_bytes integer
---@field answers peer.Answer[]
---@field is_judged? boolean the outcome is final
---@field fault? string the first one, but wrong bytes override any other
---@field asked_count integer
---@field open_count integer answers in progress
---@field has_unusual_ack? boolean
---@field has_resumed? boolean the second fetch had an offset
---@field active_ns integer when the file was registered, or an answer last made progress
--- The state of the node according to the model. A reset may destroy any bytes that were sent, so two are bounds.
---@field staged_bytes_max integer the node has staged at most this many bytes
---@field clean_bytes_min integer no wrong byte was sent below this offset
---@field may_have_file? boolean
---@field must_have_file? boolean
---@field must_restart? boolean the next fetch must begin at offset 0
local Probe = {}
Probe.__index = Probe

---@param listener peer.Listener
---@param path string
---@param number integer makes the content differ from that of other files
---@param case peer.Case
---@return peer.Probe
function probe.new(listener, path, number, case)
  local period = {}
  for at = 0, 250 do period[at + 1] = (at * 31 + number) % 251 end
  local content = string.char(table.unpack(period)):rep(case.size_bytes // 251 + 1)
    :sub(1, case.size_bytes)
  return setmetatable({
    listener = listener, stage = "offered", path = path, content = content,
    sha256 = native.hex(native.hash(content)), size_bytes = #content, answers = case.answers,
    asked_count = 0, open_count = 0, active_ns = native.now_ns(), staged_bytes_max = 0,
    clean_bytes_min = math.maxinteger,
  }, Probe)
end

--- Starts our own fetch client on the file. The bytes below `offset` are taken to be correct.
---@param offset integer
---@return userdata
function Probe:start_fetch(offset)
  local fetch = native.new_fetch(self, {
    sender = self.listener.node.sender, addressee = self.listener.node.peer_id,
    nonce = native.nonce(), staged = self.content:sub(1, offset),
  })
  native.step_fetch(fetch, "start")
  return fetch
end

---@param fault? string
function Probe:fail(fault)
  if self.has_unusual_ack and DEPENDS_ON_READING[fault] then fault = "read_differently" end
  if not self.is_judged and (not self.fault or fault == "wrong_bytes") then self.fault = fault end
end

local function judge(self, fault)
  self:fail(fault)
  self.is_judged, self.listener.has_verdict = true, true
  events.arm(self)
end

local function is_excused(self, weakness)
  return self.listener.excuses_weaknesses and native.traits[weakness]
end

-- Returns the fault of a node that lacks the file and does nothing more. A second fault would not be reported.
local function fault_of_inaction(self)
  if self.fault then return nil end
  if self.may_have_file and self.size_bytes == 0
    and is_excused(self, "cannot_serve_empty_files") then
    return nil
  end
  if self.must_have_file then return "not_served" end
  if self.asked_count == 0 then return "not_asked" end
  local may_give_up = self.asked_count >= answer.ATTEMPT_COUNT
    or self.staged_bytes_max == self.size_bytes and is_excused(self, "trusts_full_part_files")
  return not may_give_up and "not_asked_again" or nil
end

-- While the file is missing, the verification is repeated at growing intervals until the node's time is up.
local function on_verified(self, class, is_offered, began_ns)
  if self.is_judged then return end
  if class == "checksum_mismatch" or class == "size_mismatch" then
    return judge(self, "wrong_bytes")
  end
  if is_offered and not self.may_have_file then return judge(self, "accepted") end
  if self.open_count > 0 then return end -- The end of the answer starts another verification.
  if class == "ok" then return judge(self) end
  local fault = fault_of_inaction(self)
  if began_ns >= self.active_ns + (fault and PATIENCE_NS or WATCH_NS) then
    return judge(self, fault)
  end
  self:verify_after(math.min(native.now_ns() - self.active_ns, WATCH_NS))
end

-- Fetches the file from the node, to see whether it has the right bytes.
local function verify(self)
  local link, fetch, began_ns = events.dial(), self:start_fetch(0), native.now_ns()
  local function step(event, bytes)
    local _, class, _, is_offered = native.step_fetch(fetch, event, bytes)
    if not class then return end
    events.close(link)
    on_verified(self, class, is_offered, began_ns)
  end
  function link.on_connected()
    native.write_link(link.handle, (native.step_fetch(fetch, "connected")))
  end
  function link.on_received(bytes) step("received", bytes) end
  function link.on_ended() step("cancel") end
  link.probe = self
  events.arm(link, VERIFY_TIMEOUT_NS, link.on_ended)
end

---@param span_ns integer
function Probe:verify_after(span_ns) events.arm(self, span_ns, function() verify(self) end) end

--- Starts to wait for the node's next action, after the registration or an answer.
function Probe:await_node()
  self.active_ns = native.now_ns()
  self:verify_after(self.asked_count == 0 and PATIENCE_NS
    or (self.may_have_file and 10 or 300) * SECOND // 1000)
end

--- Checks the offset of a fetch, and returns the answer to it.
---@param offset integer
---@return peer.Answer
function Probe:on_fetch(offset)
  if self.must_have_file then
    self:fail("asked_again")
  elseif offset < 0 or offset > self.staged_bytes_max then
    self:fail("offset_beyond")
  elseif offset > 0 and self.must_restart and not is_excused(self, "keeps_wrong_part_files") then
    self:fail("offset_kept")
  end
  self.asked_count, self.open_count = self.asked_count + 1, self.open_count + 1
  self.must_restart = false
  self.has_resumed = self.has_resumed or self.asked_count == 2 and offset ~= 0
  events.arm(self)
  return self.answers[self.asked_count] or answer.correct()
end

return probe

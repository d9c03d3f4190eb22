-- The judge of a fetch client, for one test file. `fuzz` and `conform` use it for nodes and for commands alike.
--
-- The outcome comes first: the client publishes the file of the manifest or nothing, and has the file after an honest
-- answer. A lesser fault does not end a case, so each answer is followed to that outcome. The worst fault counts.
local answer = require("sim.tools.peer.answer")
local events = require("sim.tools.peer.events")
local faults = require("sim.tools.peer.faults")
local native = require("sim.tools.peer.native")
local probe = {}

---@class peer.Probe
---@field origin peer.Origin
---@field stage "offered"|"registered"|"withdrawn"
---@field case peer.Case
---@field path string
---@field content string
---@field sha256 string
---@field size_bytes integer
---@field is_judged? boolean the outcome is final
---@field fault? string the first one of the worst rank
---@field exit? string how the command with that fault ended
---@field output? string its last output
---@field output_start integer the bytes that a node had printed when the file was offered
---@field is_prompt? boolean each of its processes ended before any time limit, so load cannot explain a fault
---@field asked_count integer
---@field answer_index integer of the latest answer; it may exceed the number of the case's answers
---@field flaws peer.Answer the latest answer
---@field open_count integer answers in progress
---@field has_unusual_ack? boolean in any answer (wire.md 4)
---@field is_unusual? boolean the latest answer has such an ack
---@field has_resumed? boolean the second fetch had an offset
---@field active_ns integer when the file was registered, or an answer last made progress
--- The state of the client according to the model. A reset may destroy any bytes that were sent, so two are bounds.
---@field staged_bytes_max integer the client has staged at most this many bytes
---@field clean_bytes_min integer no wrong byte was sent below this offset
---@field may_have_file? boolean
---@field must_have_file? boolean
---@field offset_max? integer limits the next fetch, since the client must have discarded its partial file
local Probe = {}
Probe.__index = Probe

---@param origin peer.Origin
---@param path string
---@param number integer makes the content differ from that of other files
---@param case peer.Case
---@return peer.Probe
function probe.new(origin, path, number, case)
  local period = {}
  for at = 0, 250 do period[at + 1] = (at * 31 + number) % 251 end
  local content = string.char(table.unpack(period)):rep(case.size_bytes // 251 + 1)
    :sub(1, case.size_bytes)
  local sha256 = native.hex(native.hash(content)):gsub("()(.)", function(at, digit)
    return at == case.hash_digit and (digit == "0" and "1" or "0") or digit
  end)
  return setmetatable({
    origin = origin, stage = "offered", case = case, path = path, content = content,
    sha256 = sha256, size_bytes = #content, asked_count = 0, answer_index = 0, open_count = 0,
    flaws = answer.correct(), active_ns = native.now_ns(), staged_bytes_max = 0,
    clean_bytes_min = math.maxinteger, may_have_file = #content == 0,
    output_start = native.peer_output_bytes(),
  }, Probe)
end

--- Starts our own fetch client on the file. The bytes below `offset` are taken to be correct.
---@param offset integer
---@return userdata
function Probe:start_fetch(offset)
  local fetch = native.new_fetch(self, {
    sender = self.origin.node.sender, addressee = self.origin.node.peer_id,
    nonce = native.nonce(), staged = self.content:sub(1, offset),
  })
  native.step_fetch(fetch, "start")
  return fetch
end

--- Records a fault. It is only a difference if another reading of an unusual ack explains it.
---@param fault? string
---@param is_explained? boolean
function Probe:fail(fault, is_explained)
  if fault and is_explained then fault = "read_differently" end
  if not self.is_judged and faults.order(fault) < faults.order(self.fault) then
    self.fault = fault
  end
end

--- Ends the case.
---@param fault? string
---@param is_explained? boolean
function Probe:conclude(fault, is_explained)
  self:fail(fault, is_explained)
  self.is_judged, self.origin.has_verdict = true, true
  events.arm(self)
end

--- Returns true if the release is known to have this weakness, and the run ignores such weaknesses.
---@param weakness string
---@return boolean?
function Probe:is_excused(weakness)
  return self.origin.excuses_weaknesses and native.traits[weakness]
end

--- Judges the bytes that the client has published (wire.md 12.1). Returns true if they are the file.
---@param bytes string
---@return boolean
function Probe:on_published(bytes)
  local is_right = native.hex(native.hash(bytes)) == self.sha256
  if is_right and bytes ~= "" then self.origin.has_published = true end
  if not is_right then
    self:fail("wrong_bytes")
  elseif not self.may_have_file then
    self:fail("accepted", self.has_unusual_ack)
  end
  return is_right
end

--- Returns true if this many attempts include enough honest answers to get the file (wire.md 12.6).
---@param attempt_count integer
---@return boolean
function Probe:is_overdue(attempt_count)
  return attempt_count >= #self.case.answers + answer.ATTEMPT_COUNT
end

--- Judges a fetch, and returns the answer to it. Returns nil if an honest peer would refuse the offset.
---@param offset integer
---@return peer.Answer?
function Probe:on_fetch(offset)
  local keeps_parts = self:is_excused("keeps_wrong_part_files")
  -- wire.md 5.9: a request for the size may be a report of wrong bytes.
  local is_at_end = offset > 0 and offset == self.size_bytes
  if self.must_have_file then
    self:fail("asked_again", self.is_unusual)
  elseif is_at_end and self.clean_bytes_min < math.maxinteger then
    return nil
  elseif offset < 0 or offset > self.staged_bytes_max then
    self:fail("offset_beyond", self.has_unusual_ack)
  elseif offset > (self.offset_max or offset) and not keeps_parts then
    self:fail("offset_kept", self.is_unusual)
  end
  if self:is_overdue(self.answer_index) then self:conclude(not keeps_parts and "stuck" or nil) end
  self.asked_count, self.must_have_file, self.offset_max = self.asked_count + 1, false, nil
  self.has_resumed = self.has_resumed or self.asked_count == 2 and offset ~= 0
  if offset < 0 or offset > self.size_bytes or is_at_end then return nil end
  if not self.flaws.persist then
    self.answer_index = self.answer_index + 1
    self.flaws = self.case.answers[self.answer_index] or answer.correct()
  end
  return self.flaws
end

return probe

-- Sends one answer to a fetch, and feeds the same bytes to a model: our own fetch client, with the traits of the
-- release. The model tells the judge whether the client must accept the answer, and when it must disconnect.
local answer = require("sim.tools.peer.answer")
local client = require("sim.tools.peer.client")
local events = require("sim.tools.peer.events")
local native = require("sim.tools.peer.native")
local serving = {}

local SECOND, NEVER = client.SECOND, math.maxinteger
local TIMEOUT_NS = native.options.fetch_timeout_ms * (SECOND // 1000)
-- The client may disconnect this much later than the model. Waiting for its own timeout instead must take longer.
local SLACK_NS = math.min(5 * SECOND, TIMEOUT_NS * 2 // 3)
-- No timeout of the client may end an answer this soon.
local PROMPT_NS = math.min(2 * SECOND, SLACK_NS)
local KILL_DELAY_NS = SECOND // 4 -- lets the client store what it has received
local FLOOD_BYTES_MAX = 64 << 20 -- more than the buffers of both sockets hold
local FLOOD = ("+"):rep(1 << 18)
-- The model gives these classes to a message that it can read, but that does not fit the request.
local MISMATCHES = { unexpected_type = true, offset_echo = true, negative_size = true,
  size_mismatch = true, checksum_mismatch = true }

-- Records which bytes of the file the client can have staged by now, and whether they are correct.
local function stage(self, body)
  local probe, start = self.probe, self.staged_bytes
  self.staged_bytes = start + #body
  probe.staged_bytes_max = math.max(probe.staged_bytes_max, self.staged_bytes)
  if body == probe.content:sub(start + 1, self.staged_bytes) then return end
  local clean = 0
  for _, stride in ipairs({ 1024, 1 }) do
    while body:sub(clean + 1, clean + stride)
      == probe.content:sub(start + clean + 1, start + clean + stride) do
      clean = clean + stride
    end
  end
  probe.clean_bytes_min = math.min(probe.clean_bytes_min, start + clean)
end

-- Records what the client may and must do, now that the model has ended the fetch.
local function set_obligations(self)
  local probe, class, ending = self.probe, self.class, self.flaws.ending
  local has_body = class == "ok" or self.staged_bytes > self.offset
  self.is_ack_wrong = MISMATCHES[class] and not has_body
  probe.may_have_file = probe.may_have_file or class == "ok"
  -- A client that overlooks the flaw of an ack stages whatever follows it.
  if not has_body then probe.clean_bytes_min = math.min(probe.clean_bytes_min, self.offset) end
  if ending == "reset" or ending == "kill" or self.number ~= probe.asked_count
    or native.now_ns() >= self.link.opened_ns + PROMPT_NS then
    return
  end
  probe.must_have_file = class == "ok" and self.offset <= probe.clean_bytes_min
  probe.offset_max = class == "bad_offset" and 0 or has_body and probe.clean_bytes_min or nil
end

local function step_model(self, event, bytes)
  if self.class then return end
  local output, class, deadline_ns = native.step_fetch(self.model, event, bytes)
  self.class, self.deadline_ns = class, deadline_ns
  stage(self, event == "received" and output or "")
  self.until_ns = SLACK_NS
    + (class and native.now_ns() or math.min(deadline_ns, self.began_ns + TIMEOUT_NS))
  if class then set_obligations(self) end
end

local function finish(self, is_reset)
  events.close(self.link, is_reset)
  self.probe.open_count = self.probe.open_count - 1
  self.probe.origin:on_answered(self.probe)
end

-- Ends a connection that the client should have closed by now.
local function time_out(self)
  self.probe:fail(self.is_ack_wrong and "awaits_body" or "no_hang_up",
    self.class and self.is_unusual)
  finish(self)
end

local function flood(self)
  local taken = native.write_link(self.link.handle, FLOOD)
  self.sent_bytes = self.sent_bytes + taken
  if not self.class then step_model(self, "received", FLOOD:sub(1, taken)) end
  if self.sent_bytes < FLOOD_BYTES_MAX and native.now_ns() < self.until_ns then
    return events.arm(self.link, SECOND // 1000, function() flood(self) end)
  end
  self.probe:fail(self.sent_bytes < FLOOD_BYTES_MAX and "no_hang_up" or "unbounded")
  finish(self, true)
end

-- Sends as much of the next piece as the connection takes.
local function send_piece(self)
  local flaws, index = self.flaws, self.piece_index
  local wanted = index == 0 and flaws.first_bytes
    or index <= flaws.piece_count and flaws.piece_bytes or 0
  local piece = self.bytes:sub(self.sent_bytes + 1, wanted > 0 and self.sent_bytes + wanted or -1)
  local taken = native.write_link(self.link.handle, piece)
  self.piece_index, self.sent_bytes = index + 1, self.sent_bytes + taken
  self.probe.active_ns = native.now_ns()
  step_model(self, "received", piece:sub(1, taken))
end

-- Sends the next piece of the answer. After the last one, ends the connection or waits for the client to close it.
local function continue(self)
  local ending, was_complete = self.flaws.ending, self.sent_bytes == #self.bytes
  if not was_complete then send_piece(self) end
  local is_complete, left_ns = self.sent_bytes == #self.bytes, self.until_ns - native.now_ns()
  local is_closing = ending == "close" or ending == "hold" and not self.class
  -- Some releases wait forever for the rest of a body.
  local is_wait_excused =
    self.probe.origin.excuses_weaknesses and not self.class and self.deadline_ns == NEVER
  if is_complete and is_closing or (ending == "stall" or left_ns <= 0) and is_wait_excused then
    finish(self)
  elseif was_complete and ending == "reset" then
    finish(self, true)
  elseif is_complete and ending == "flood" then
    flood(self)
  elseif is_complete and ending == "kill" then
    events.arm(self.link, KILL_DELAY_NS, function()
      self.probe.origin:kill(self.probe)
      finish(self)
    end)
  elseif left_ns <= 0 then
    time_out(self)
  else
    local pause_ns = math.max(self.flaws.pause_ms, 1) * SECOND // 1000
    events.arm(self.link, is_complete and ending ~= "reset" and left_ns or pause_ns,
      function() continue(self) end)
  end
end

local function on_disconnected(self)
  if not self.class and native.now_ns() < self.link.opened_ns + PROMPT_NS then
    local _, class = native.step_fetch(self.model, "received", self.bytes:sub(self.sent_bytes + 1))
    if class == "ok" then self.probe:fail("hung_up", self.is_unusual) end
  end
  finish(self)
end

-- wire.md 4. Many decoders take -0 for a fraction.
local function has_unusual_ack(bytes)
  local frame = client.split_frame(bytes) or ""
  return frame:byte() == 0x21 and (not native.is_ordinary(frame) or frame:find(":%-0") ~= nil)
end

--- Answers a fetch of the probe's file on this link.
---@param link peer.Link
---@param probe peer.Probe
---@param flaws peer.Answer
---@param offset integer
function serving.begin(link, probe, flaws, offset)
  local self = {
    link = link, probe = probe, flaws = flaws, offset = offset, staged_bytes = offset,
    bytes = answer.build(flaws, probe, offset), sent_bytes = 0, number = probe.asked_count,
    piece_index = flaws.first_bytes == 0 and 1 or 0,
    model = probe:start_fetch(offset), began_ns = native.now_ns(),
  }
  self.is_unusual = has_unusual_ack(self.bytes)
  probe.is_unusual = self.is_unusual
  probe.has_unusual_ack = probe.has_unusual_ack or self.is_unusual
  probe.open_count = probe.open_count + 1
  link.probe = probe
  function link.on_ended() on_disconnected(self) end
  step_model(self, "connected")
  continue(self)
end

return serving

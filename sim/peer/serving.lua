-- Sends one answer to a fetch of the node, and feeds the same bytes to a model: our own fetch client, with the traits
-- of the node's release. The model decides whether the node must accept the answer, and when it must disconnect.
local answer = require("sim.peer.answer")
local client = require("sim.peer.client")
local events = require("sim.peer.events")
local native = require("sim.peer.native")
local serving = {}

-- The node may disconnect this much later than the model.
local SLACK_NS = 5 * client.SECOND
-- The node's timeouts are configurable, but none should end an answer this soon.
local PROMPT_NS = 2 * client.SECOND
local NEVER = math.maxinteger

-- Records which bytes of the file the node can have staged by now, and whether they are correct.
local function stage(self, body)
  local probe, start = self.probe, self.staged_bytes
  self.staged_bytes = start + #body
  probe.staged_bytes_max = math.max(probe.staged_bytes_max, self.staged_bytes)
  if body == probe.content:sub(start + 1, self.staged_bytes) then return end
  local clean = 0
  while body:byte(clean + 1) == probe.content:byte(start + clean + 1) do clean = clean + 1 end
  probe.clean_bytes_min = math.min(probe.clean_bytes_min, start + clean)
end

local function step_model(self, event, bytes)
  if self.class then return end
  local probe = self.probe
  local output, class, deadline_ns = native.step_fetch(self.model, event, bytes)
  self.class, self.deadline_ns = class, deadline_ns
  stage(self, event == "received" and output or "")
  if not self.class then
    self.until_ns = SLACK_NS
      + (self.deadline_ns == NEVER and self.began_ns + client.BODY_PATIENCE_NS or self.deadline_ns)
    return
  end
  self.until_ns = native.now_ns() + SLACK_NS
  local is_accepted = self.class == "ok"
  probe.may_have_file = probe.may_have_file or is_accepted
  if self.flaws.ending ~= "reset" then
    probe.must_have_file =
      probe.must_have_file or is_accepted and self.offset <= probe.clean_bytes_min
    probe.must_restart = self.class == "checksum_mismatch" or self.class == "bad_offset"
  end
end

local function finish(self, is_reset)
  events.close(self.link, is_reset)
  self.probe.open_count = self.probe.open_count - 1
  self.probe:await_node()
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

-- Sends the next piece of the answer. After the last one, ends the connection or waits for the node to close it.
local function continue(self)
  local ending, was_complete = self.flaws.ending, self.sent_bytes == #self.bytes
  if not was_complete then send_piece(self) end
  local is_complete, left_ns = self.sent_bytes == #self.bytes, self.until_ns - native.now_ns()
  local is_closing = ending == "close" or ending == "hold" and not self.class
  -- Some releases wait forever for the rest of a body.
  local is_wait_excused =
    self.probe.listener.excuses_weaknesses and not self.class and self.deadline_ns == NEVER
  if is_complete and is_closing or (ending == "stall" or left_ns <= 0) and is_wait_excused then
    finish(self)
  elseif was_complete and ending == "reset" then
    finish(self, true)
  elseif left_ns <= 0 then
    self.probe:fail("no_hang_up")
    finish(self)
  else
    local pause_ns = math.max(self.flaws.pause_ms, 1) * client.SECOND // 1000
    events.arm(self.link, is_complete and ending ~= "reset" and left_ns or pause_ns,
      function() continue(self) end)
  end
end

local function on_disconnected(self)
  if not self.class and native.now_ns() < self.began_ns + PROMPT_NS then
    local _, class = native.step_fetch(self.model, "received", self.bytes:sub(self.sent_bytes + 1))
    if class == "ok" then self.probe:fail("hung_up") end
  end
  finish(self)
end

--- Answers a fetch of the probe's file on this link.
---@param link peer.Link
---@param probe peer.Probe
---@param offset integer
function serving.begin(link, probe, offset)
  local flaws = probe:on_fetch(offset)
  if offset < 0 or offset > probe.size_bytes then offset = 0 end
  local self = {
    link = link, probe = probe, flaws = flaws, offset = offset, staged_bytes = offset,
    bytes = answer.build(flaws, probe, offset), sent_bytes = 0,
    piece_index = flaws.first_bytes == 0 and 1 or 0,
    model = probe:start_fetch(offset), began_ns = native.now_ns(),
  }
  local frame = client.split_frame(self.bytes)
  probe.has_unusual_ack =
    probe.has_unusual_ack or flaws.ack and frame and not native.is_ordinary(frame)
  link.probe = probe
  function link.on_ended() on_disconnected(self) end
  step_model(self, "connected")
  continue(self)
end

return serving

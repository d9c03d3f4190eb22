-- Records what happens in a run before it fails. explain.c calls these functions in the process of the run, each with
-- the witness and an explain.Record. evidence.lua selects among the events afterwards.
local events = require "sim.search.explain.events"
local evidence = require "sim.search.explain.evidence"
local faults = require "sim.search.explain.faults"
local messages = require "sim.search.explain.messages"

local on = {
  fault = faults.add, process_changed = faults.process_changed, copy_lost = faults.copy_lost,
  raft_sent = messages.raft_sent, raft_ended = messages.raft_ended,
}

---@alias explain.Witness table

local function ring(capacity) return { capacity = capacity, count = 0 } end

---@param small shrink.Small
---@return explain.Witness
function on.new(small)
  return {
    failure = small.failure, run = small.last,
    rings = { file = ring(1024), property = ring(8192), other = ring(1024), routine = ring(64) },
    number = 0, -- Events are numbered in the order in which they end.
    frames = ring(256), -- the latest requests on the wire
    pending = {}, faults = {}, last_flush = {}, versions = {}, version_count = 0,
  }
end

---@param witness explain.Witness
---@param seen explain.Record
function on.observation(witness, seen)
  (messages.OBSERVERS[seen.kind] or events.add_observation)(witness, seen)
end

---@param witness explain.Witness
---@param frame explain.Record
function on.frame_sent(witness, frame)
  events.push(witness.frames, frame)
end

---@param witness explain.Witness
---@param mark explain.Record
function on.phase(witness, mark)
  witness.is_in_final_checks = witness.is_in_final_checks or mark.text == "closing"
end

--- Even a routine event matters if the failing node handled the file at the moment of the failure.
---@param witness explain.Witness
function on.failure_reached(witness)
  local run = witness.run
  for _, event in ipairs(events.kept(witness.rings.routine)) do
    if event.time_s == run.time_s and event.node == run.node
      and evidence.mentions(run.detail, event.path) then
      events.add(witness, "file", events.copy(event))
    end
  end
end

--- Sets `witness.evidence` to the explain.Evidence.
---@param witness explain.Witness
---@param last explain.Record the last simulator event
function on.finish(witness, last)
  messages.add_overdue(witness, last.time_s)
  local seen = {
    events = {}, event_count = 0, faults = witness.faults, node_count = last.node_count,
    has_several_files = witness.has_several_files, version_count = witness.version_count,
  }
  for relevance, kept in pairs(witness.rings) do
    seen.events[relevance], seen.event_count = events.kept(kept), seen.event_count + kept.count
  end
  for _, fault in ipairs(witness.faults) do
    -- A partition that heals in the failing event is shown as active.
    if fault.healed_in == last.event_number then fault.end_s = nil end
  end
  witness.evidence = seen
end

return on

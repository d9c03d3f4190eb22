-- Records what happens in a run before it fails. explain.c calls these functions in the process of the run, each with
-- the witness and an explain.Record. story.lua selects among the events afterwards.
local events = require "sim.tools.search.explain.events"
local faults = require "sim.tools.search.explain.faults"
local messages = require "sim.tools.search.explain.messages"
local story = require "sim.tools.search.explain.story"
local worst_sample = require "sim.tools.search.explain.worst_sample"

local on = {
  fault = faults.add, process_changed = faults.process_changed, copy_lost = faults.copy_lost,
  raft_sent = messages.raft_sent, raft_ended = messages.raft_ended, decision = events.add_decision,
}

---@alias explain.Witness table

local function ring(capacity) return { capacity = capacity, count = 0 } end

---@param failure shrink.Failure
---@param run shrink.Report an earlier run of the same scenario, which has shown how it fails
---@param is_faultless_limit boolean
---@return explain.Witness
function on.new(failure, run, is_faultless_limit)
  local sample = failure.limit and worst_sample(failure.limit, run) or {}
  local files = sample.path and { sample.path } or run.subjects.files
  local slowest = sample.slowest
  -- A write that spent most of its delay in the buffer was not held up by anything that happened to its file.
  local is_mostly_buffered = is_faultless_limit and slowest and slowest.buffered
    and slowest.buffered > slowest.visible_s / 2
  if is_mostly_buffered then files = {} end
  local witness = {
    failure_s = sample.time_s or run.time_s, node = sample.node or run.subjects.nodes[1],
    failure = failure, run = run, files = files, is_subject = {},
    slowest = slowest, is_mostly_buffered = is_mostly_buffered,
    is_faultless_limit = is_faultless_limit,
    rings = { subjects = ring(4096), nodes = ring(8192), files = ring(32768), routine = ring(256) },
    number = 0, -- Events are numbered in the order in which they end.
    frames = ring(256), -- the latest requests on the wire
    pending = {}, faults = {}, causes = {}, states = {},
    applying = {}, proposing = {}, proposals = {}, -- by node
    clients = {}, -- by node and connection, the peer whose fetch it serves
  }
  for _, path in ipairs(files) do witness.is_subject[path] = true end
  return witness
end

---@param witness explain.Witness
---@param seen explain.Record
function on.observation(witness, seen)
  local add = messages.OBSERVERS[seen.kind] or events.add
  witness.last_seen = seen
  add(witness, events.of_observation(witness, seen))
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

--- Sets `witness.story`.
---@param witness explain.Witness
---@param last explain.Record the last simulator event, and the states of the nodes (sim/run/state.h)
function on.failure_reached(witness, last)
  messages.add_unanswered(witness, last.time_s)
  for _, fault in ipairs(witness.faults) do
    -- A partition that heals in the failing event is shown as active.
    if fault.healed_in == last.event_number then fault.end_s = nil end
  end
  witness.states, witness.node_count, witness.last_s = last.states, last.node_count, last.time_s
  if witness.failure.is_crash then -- The subjects of a crash are those of the last observation.
    local seen = witness.last_seen
    witness.files = { seen.path }
    witness.failure_s, witness.node = last.time_s, seen.node
  end
  witness.story = story.select(witness)
end

return on

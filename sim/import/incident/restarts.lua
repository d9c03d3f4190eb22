-- Estimates the starts and exits of a container for which no record has a time.
--
-- A container that keeps ending leaves few times behind: the first and last start, the first and last BackOff or
-- Killing, and the last two starts in the status of its pod. In between, the waits follow the kubelet's back-off:
-- none for the first restart, and then 10 s, doubling up to 5 min. The runs share the remaining time equally.
--
-- The count of BackOff is how often the kubelet checked, so it only bounds the number of restarts. The first BackOff
-- follows the second crash at once, and the last one lies anywhere in a wait. Each Killing is followed by one start.
local History = require "sim.import.incident.history"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"

local STABLE_RUN_S = 600 -- After a run of this length, the kubelet resets its back-off.
local STARTED = { type = "started", reason = "Started" }
local EXITED = { type = "exited", reason = "exited" }

---@class import.Estimator
---@field history import.History
---@field level integer the back-off level of the next restart
---@field spare_count integer the further starts that the pod's restart count allows
---@field pause_s integer? the time from a Killing to its start; nil if it is unknown or varies
---@field run_s integer the length of the latest runs; negative if unknown
---@field next_exit integer the index of the first exit that lies ahead
---@field next_loop integer the loops before this index have ended
---@field starts_within table<import.Record, integer> a cache

---@class import.Exits The known exits between two known starts.
---@field first import.Point?
---@field last_exact import.Point? excludes BackOff, which only shows that the container had exited before
---@field ends import.Point[] the Killings, and a crash before them
---@field has_killing boolean?

local function is_killing(record)
  return record ~= nil and record.type == "probe_killed"
end

-- Rounds towards zero. A span is negative if the input contradicts itself.
local function divide(dividend, divisor)
  return (dividend - math.fmod(dividend, divisor)) // divisor
end

local function estimate(state, time_s, event)
  state.history:add_step(time_s, event, true)
end

---- Stretches, in which a container alternately runs and waits for its restart ----

---@class import.Anchor One end of a stretch: a start or an exit.
---@field time_s integer
---@field is_start boolean?

---@class import.Stretch It is immutable.
---@field from import.Anchor
---@field to import.Anchor
---@field start_count integer the starts between the anchors
---@field pause_s integer? if set, each wait takes this long instead of doubling
local Stretch = {}
Stretch.__index = Stretch

function Stretch.new(from, to, start_count)
  assert(start_count >= 0)
  return setmetatable({ from = from, to = to, start_count = start_count }, Stretch)
end

-- Returns a copy in which some fields differ.
function Stretch:with(changes)
  local copy = Stretch.new(changes.from or self.from, changes.to or self.to,
    changes.start_count or self.start_count)
  copy.pause_s = changes.pause_s
  return copy
end

-- Returns the wait before a restart. The level is -1 for the first restart, and grows with each one.
function Stretch.back_off_s(level)
  if level < 0 then return 0 end
  return math.min(model.BACK_OFF_S << math.min(level, 16), model.BACK_OFF_MAX_S)
end

function Stretch:span_s()
  return self.to.time_s - self.from.time_s
end

function Stretch:wait_count()
  return self.start_count + (self.to.is_start and 1 or 0)
end

function Stretch:run_count()
  return self.start_count + (self.from.is_start and 1 or 0)
end

-- Returns the sum of all waits.
function Stretch:waits_s(level)
  local sum_s, count = 0, self:wait_count()
  if self.pause_s then return count * self.pause_s end
  while count > 0 and Stretch.back_off_s(level) < model.BACK_OFF_MAX_S do
    sum_s, level, count = sum_s + Stretch.back_off_s(level), level + 1, count - 1
  end
  return sum_s + count * model.BACK_OFF_MAX_S
end

-- Returns the time that is left for waits if each run takes one second.
function Stretch:room_s()
  return self:span_s() - self:run_count()
end

function Stretch:fits(level)
  return self:waits_s(level) <= self:room_s()
end

-- Returns the highest number of starts, up to `count_max`, whose waits fit.
function Stretch:most_starts(level, count_max)
  local low, high = 0, count_max
  while low < high do
    local middle = (low + high + 1) // 2
    if self:with { start_count = middle }:fits(level) then low = middle else high = middle - 1 end
  end
  return low
end

---- Spreading a known number of starts ----

-- Adds the steps between the anchors. If the back-off leaves too little time, all waits shrink in proportion.
local function spread(state, stretch, loop)
  -- The restarts after hidden Killings take as long as one that was seen.
  local paused = is_killing(loop) and state.pause_s and stretch:with { pause_s = state.pause_s }
  if paused and paused:fits(0) then stretch = paused end
  local run_count, span_s = stretch:run_count(), stretch:span_s()
  local is_stable = not stretch.pause_s and run_count > 0 and span_s // run_count > STABLE_RUN_S
  if is_stable or (state.level == 0 and not stretch:fits(0)) then state.level = -1 end
  local waits_s = is_stable and 0 or stretch:waits_s(state.level)
  local granted_s = math.max(math.min(stretch:room_s(), waits_s), 0)
  if run_count > 0 then state.run_s = divide(span_s - granted_s, run_count) end

  local exit = is_killing(loop) and { type = loop.type, reason = loop.reason } or EXITED
  local waited_s, runs, is_run = 0, 0, stretch.from.is_start
  for remaining = run_count + stretch:wait_count() - 1, 0, -1 do
    if is_run then
      runs = runs + 1
    else
      waited_s = waited_s + (stretch.pause_s or is_stable and 0 or Stretch.back_off_s(state.level))
      state.level = is_stable and 0 or state.level + 1
    end
    if remaining > 0 then -- The last turn ends at the anchor.
      local time_s = stretch.from.time_s + divide((span_s - granted_s) * runs, run_count)
        + (granted_s == waits_s and waited_s or divide(waited_s * granted_s, waits_s))
      estimate(state, time_s, is_run and exit or STARTED)
    end
    is_run = not is_run
  end
end

-- Returns the repeated exit that overlaps the time, preferring a Killing to a BackOff. `from_s` never decreases.
local function find_loop(state, from_s, until_s)
  local loops, found = state.history.loops, nil
  for index = state.next_loop, #loops do
    local loop = loops[index]
    if loop.first_s >= until_s then break end
    if loop.last_s > from_s then
      found = (not found or is_killing(loop)) and loop or found
    elseif index == state.next_loop then
      state.next_loop = index + 1
    end
  end
  return found
end

-- Crashes follow a Killing, but the start that belongs to the Killing comes first. Returns the rest of the stretch.
local function start_after_pause(state, stretch)
  if not state.pause_s or stretch.start_count == 0 then return stretch end
  local start = { time_s = stretch.from.time_s + state.pause_s, is_start = true }
  local rest = Stretch.new(start, stretch.to, stretch.start_count - 1)
  if rest:room_s() < 0 then return stretch end
  estimate(state, start.time_s, STARTED)
  state.level = state.level + 1
  return rest
end

-- Splits the stretch at its ends. Each part gets the starts that its Killings require. The other starts follow
-- crashes, and go to the longest part.
local function spread_around(state, stretch, ends)
  local parts, from, unplaced = {}, stretch.from, stretch.start_count
  for index, point in ipairs(ends) do
    local count = math.min((index > 1 and 1 or 0) + math.max(point.hidden_count, 0), unplaced)
    parts[index] = Stretch.new(from, { time_s = point.time_s }, count)
    from, unplaced = parts[index].to, unplaced - count
  end
  list.add(parts, Stretch.new(from, stretch.to, 0))
  local longest = 1
  for index, part in ipairs(parts) do
    if part:span_s() > math.max(parts[longest]:span_s(), 0) then longest = index end
  end
  parts[longest] = parts[longest]:with { start_count = parts[longest].start_count + unplaced }
  for index, part in ipairs(parts) do
    local loop = find_loop(state, part.from.time_s, part.to.time_s)
    spread(state, index > 1 and not loop and start_after_pause(state, part) or part, loop)
  end
end

-- The starts follow the first exit, unless that one was reported late.
local function narrow_counted(state, stretch, exits)
  local first, last = exits.first, exits.last_exact
  if last and (last ~= first or last.record.is_from_status) then
    stretch = stretch:with { to = { time_s = last.time_s } }
  end
  if not first or History.is_late(first) or first.time_s >= stretch.to.time_s then
    return stretch
  end
  local narrow = stretch:with { from = { time_s = first.time_s } }
  return (first.record.type ~= "back_off" or narrow:fits(state.level)) and narrow or stretch
end

---- Guessing the number of starts in a loop ----

-- Counts the starts during a loop, including those that are hidden before the first start after it.
local function count_starts_within(history, loop)
  local count, first_s, last_s = 0, loop.first_s, loop.last_s
  for _, start in ipairs(history.starts) do
    if start.time_s >= first_s then
      count = count + math.max(start.hidden_count, 0)
      if start.time_s >= last_s then break end
      count = count + 1
    end
  end
  return count
end

-- Returns when the last run of the stretch ends if each takes as long as the earlier ones, and the wait after it.
local function usual_end(state, stretch)
  return stretch.from.time_s + stretch:waits_s(state.level) + stretch:run_count() * state.run_s,
    Stretch.back_off_s(state.level + stretch:wait_count())
end

-- The stretch ends with the last BackOff. Returns it up to the crash, which was at most one wait earlier.
local function end_at_crash(state, stretch)
  if stretch.start_count > 0 then
    local fewer = stretch:with { start_count = stretch.start_count - 1 }
    local end_s, wait_s = usual_end(state, fewer)
    if end_s + wait_s >= stretch.to.time_s then stretch = fewer end
  end
  local end_s, wait_s = usual_end(state, stretch)
  local crash_s = math.max(end_s, stretch.to.time_s - wait_s)
  if stretch:run_count() == 0 or crash_s >= stretch.to.time_s then return stretch end
  return stretch:with { to = { time_s = crash_s } }
end

-- Returns the part of the stretch in which the loop went on, with a plausible number of starts.
local function narrow_looping(state, stretch, loop, last_exact)
  local from = loop.first_s > stretch.from.time_s and { time_s = loop.first_s } or stretch.from
  local to = loop.last_s < stretch.to.time_s and { time_s = loop.last_s } or stretch.to
  local ends_by_status = last_exact and last_exact.record.is_from_status
    and last_exact.time_s >= from.time_s and last_exact.time_s < to.time_s
  if ends_by_status then to = { time_s = last_exact.time_s } end
  stretch = stretch:with { from = from, to = to }
  if ends_by_status and from.is_start then return stretch end -- The status covers that whole run.

  state.starts_within[loop] = state.starts_within[loop] or count_starts_within(state.history, loop)
  local unexplained = loop.count - 1 - state.starts_within[loop]
  local count_max = math.max(math.min(unexplained, state.spare_count), 0)
  stretch = stretch:with {
    start_count = is_killing(loop) and count_max or stretch:most_starts(state.level, count_max),
  }
  if loop.type == "back_off" and not stretch.to.is_start and stretch.to.time_s == loop.last_s then
    if state.run_s >= 0 then stretch = end_at_crash(state, stretch) end
    if stretch:run_count() > 0 then estimate(state, stretch.to.time_s, EXITED) end
  end
  state.spare_count = state.spare_count - stretch.start_count
  return stretch
end

---- The time between two known starts ----

local function take_exits(state, until_s)
  local points, exits = state.history.exits, { ends = {} }
  while points[state.next_exit] and points[state.next_exit].time_s <= until_s do
    local point = points[state.next_exit]
    exits.first = exits.first or point
    if point.record.type ~= "back_off" then exits.last_exact = point end
    exits.has_killing = exits.has_killing or is_killing(point.record)
    if is_killing(point.record) or (point == exits.first and not History.is_late(point)) then
      list.add(exits.ends, point)
    end
    state.next_exit = state.next_exit + 1
  end
  return exits
end

-- Learns the back-off level and the length of a run from the first exit after a start. Returns the rest of the stretch.
local function pass_first_exit(state, stretch, exits, loop)
  local exit_s, is_back_off = exits.first.time_s, exits.first.record.type == "back_off"
  local is_stable = stretch.start_count == 0 and exit_s - stretch.from.time_s > STABLE_RUN_S
  if is_stable and not is_back_off then state.level = -1 end
  -- A BackOff shows that the immediate restart is over. If the stretch has a start to spare, that was it.
  if is_back_off and state.level < 0 then
    state.level = 0
    if stretch.start_count > 0 and not exits.has_killing then
      local start = { time_s = (stretch.from.time_s + exit_s) // 2, is_start = true }
      stretch = Stretch.new(start, stretch.to, stretch.start_count - 1)
      estimate(state, start.time_s, EXITED)
      estimate(state, start.time_s, STARTED)
    end
  end
  if stretch.start_count == 0 then state.run_s = exit_s - stretch.from.time_s end
  -- A BackOff amid repeated Killings follows one of the hidden ones.
  if is_back_off and is_killing(loop) and loop.count > 2 and loop.first_s < exit_s
    and exit_s < loop.last_s then
    estimate(state, exit_s, loop)
  end
  return stretch
end

local function fill(state, from, to)
  local history = state.history
  local stretch = Stretch.new({ time_s = from and from.time_s or 0, is_start = true },
    { time_s = to and to.time_s or math.maxinteger, is_start = true },
    to and math.max(to.hidden_count, 0) or 0)
  local exits = take_exits(state, stretch.to.time_s)
  local loop = find_loop(state, stretch.from.time_s, stretch.to.time_s)
  if stretch.to.time_s < history.incident.since_s then
    state.level = state.level + stretch.start_count + (from and 1 or 0)
    return
  end
  if from and exits.first and not History.is_late(exits.first) then
    stretch = pass_first_exit(state, stretch, exits, loop)
  end
  if loop and (not to or to.hidden_count < 0) then
    stretch = narrow_looping(state, stretch, loop, exits.last_exact)
    history:count_repetitions(loop, stretch.start_count)
  elseif from and to then
    history:count_repetitions(to.record, stretch.start_count)
    if exits.has_killing then
      spread_around(state, stretch, exits.ends)
      return
    end
    stretch = narrow_counted(state, stretch, exits)
  else
    return
  end
  spread(state, stretch, loop)
  if not stretch.to.is_start then state.level = state.level + 1 end
end

---- All starts ----

local function sort_points(points)
  list.sort(points, "time_s", "hidden_count", function(point) return model.order(point.record) end,
    function(point) return point.record.line end)
end

-- The status of a pod has its last starts, so the hidden ones lie before them.
local function move_hidden_starts(starts)
  for index = #starts, 3, -1 do
    local earlier, later = starts[index - 1], starts[index]
    if earlier.record.is_from_status and later.hidden_count > 0 then
      earlier.hidden_count, later.hidden_count = later.hidden_count - 1, 0
    elseif earlier.record.is_from_status and later.record.is_from_status then
      later.hidden_count = 0
    end
  end
end

local function count_spare_starts(history)
  if not history.object.spec then return 0x7fffffff end
  local count = history.object.spec.restart_count + 1
  for _, start in ipairs(history.starts) do count = count - 1 - math.max(start.hidden_count, 0) end
  return count
end

-- Returns the shortest time from a Killing to the next known start, or nil if a BackOff shows that the times vary.
local function shortest_pause_s(history)
  local starts, index, pause_s = history.starts, 1, nil
  for _, exit in ipairs(history.exits) do
    if exit.record.type == "back_off" then return nil end
    while starts[index] and starts[index].time_s < exit.time_s do index = index + 1 end
    if is_killing(exit.record) and starts[index] then
      pause_s = math.min(pause_s or math.maxinteger, starts[index].time_s - exit.time_s)
    end
  end
  return pause_s
end

-- Returns true if the earliest known start is the first of its pod, and so not a restart.
local function begins_with_birth(history)
  local start, exit, born_s = history.starts[1], history.exits[1], history.object.born_s
  return start and born_s ~= 0 and start.time_s - born_s < STABLE_RUN_S
    and (not exit or exit.time_s >= start.time_s)
end

local restarts = {}

--- Adds steps for all starts, and for the exits that are estimated.
---@param history import.History
function restarts.add_steps(history)
  sort_points(history.starts)
  sort_points(history.exits)
  move_hidden_starts(history.starts)
  local state = {
    history = history, level = begins_with_birth(history) and -1 or 0, run_s = -1,
    spare_count = count_spare_starts(history), pause_s = shortest_pause_s(history),
    next_exit = 1, next_loop = 1, starts_within = {},
  }
  for index, start in ipairs(history.starts) do
    fill(state, history.starts[index - 1], start)
    history:add_step(start.time_s, start.record)
  end
  fill(state, history.starts[#history.starts], nil)
end

return restarts

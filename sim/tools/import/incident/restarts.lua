-- Estimates the restarts of a container. One that keeps exiting leaves few times behind: the first and last start, the
-- first and last BackOff or Killing, and the last two starts in the status of its pod. The kubelet restarts a container
-- at once the first time, and after a run of 10 min. Otherwise it waits for 10 s, doubling up to 5 min. The runs share
-- the remaining time equally.
--
-- The count of a BackOff is how often the kubelet checked, so it only bounds the number of restarts. The first BackOff
-- follows the second crash at once, and the last lies anywhere in a wait. Each Killing is followed by one start.
--
-- A point is a start or exit whose `time_s` is known from its `record`. `hidden_count` is the number of unobserved
-- occurrences since the previous point, or -1 if that is unknown. A repeated BackOff `is_late`.
--
-- An interval has `start_count` container starts between its bounds `from` and `to`, each of which is a start or an
-- exit. If it has a `pause_s`, each restart takes that long instead of a doubling back-off. Intervals are immutable.
local list = require "sim.base.lua.list"
local steps = require "sim.tools.import.incident.steps"
local value = require "sim.tools.import.value"
local window = require "sim.tools.import.incident.window"

local restarts = {}

local STABLE_RUN_S = 600 -- the kubelet resets the back-off once a container has run this long
local BACK_OFF_MAX_S = steps.BACK_OFF_MAX_S

local function start_at(time_s) return { time_s = time_s, starts = 1 } end
local function exit_at(time_s) return { time_s = time_s, starts = 0 } end

local function with(interval, changes)
  for key, member in next, interval do changes[key] = changes[key] or member end
  return changes
end

local function run_count(interval) return interval.start_count + interval.from.starts end
local function back_off_count(interval) return interval.start_count + interval.to.starts end
local function length_s(interval) return interval.to.time_s - interval.from.time_s end
local function hidden_count(point) return math.max(point.hidden_count, 0) end

--- Rounds towards zero. Contradictory events can give an interval a negative length.
local function divide(dividend, divisor)
  return (dividend - math.fmod(dividend, divisor)) // divisor
end

local function back_off_s(restart_index)
  if restart_index < 0 then return 0 end
  return math.min(steps.BACK_OFF_S << math.min(restart_index, 8), BACK_OFF_MAX_S)
end

local function total_back_off_s(interval, restart_index)
  local sum_s, count = 0, back_off_count(interval)
  if interval.pause_s then return count * interval.pause_s end
  while count > 0 and back_off_s(restart_index) < BACK_OFF_MAX_S do
    sum_s, count, restart_index = sum_s + back_off_s(restart_index), count - 1, restart_index + 1
  end
  return sum_s + count * BACK_OFF_MAX_S
end

--- Returns the time that is left for back-offs if each run of the container takes a second.
local function spare_s(interval) return length_s(interval) - run_count(interval) end

local function back_offs_fit(interval, restart_index)
  return total_back_off_s(interval, restart_index) <= spare_s(interval)
end

local function most_starts_that_fit(interval, restart_index, count_max)
  local low, high = 0, count_max
  while low < high do
    local middle = (low + high + 1) // 2
    if back_offs_fit(with(interval, { start_count = middle }), restart_index) then
      low = middle
    else
      high = middle - 1
    end
  end
  return low
end

local function add_estimated(self, step_type, time_s, reason)
  window.add_step(self.incident, { time_s = time_s, type = step_type, object = self.history.pod,
    reason = reason or step_type == "started" and "Started" or "exited", is_estimated = true })
end

--- Adds estimated exits and starts within the interval. If the back-offs do not fit, all are shortened in proportion.
--- `loop` is the crash loop's record, or nil.
local function spread(self, interval, loop)
  local killing = loop and loop.type == "probe_killed" and loop.reason
  local paused = with(interval, { pause_s = self.pause_s })
  -- Assume that unobserved restarts take as long as an observed one.
  if killing and back_offs_fit(paused, 0) then interval = paused end
  local runs, span_s = run_count(interval), length_s(interval)
  local is_stable = not interval.pause_s and runs > 0 and span_s // runs > STABLE_RUN_S
  if is_stable or self.restart_index == 0 and not back_offs_fit(interval, 0) then
    self.restart_index = -1
  end
  local waits_s = is_stable and 0 or total_back_off_s(interval, self.restart_index)
  local given_s = math.max(0, math.min(spare_s(interval), waits_s))
  if runs > 0 then self.run_s = divide(span_s - given_s, runs) end
  local waited_s, run_index, turn_count = 0, 0, runs + back_off_count(interval)
  for turn = 1, turn_count do
    local is_run = turn % 2 == interval.from.starts
    if is_run then
      run_index = run_index + 1
    else
      waited_s = waited_s + (interval.pause_s or is_stable and 0 or back_off_s(self.restart_index))
      self.restart_index = is_stable and 0 or self.restart_index + 1
    end
    if turn == turn_count then break end -- The last run or back-off ends with the interval.
    local time_s = interval.from.time_s + divide((span_s - given_s) * run_index, runs)
      + (given_s == waits_s and waited_s or waited_s * given_s // waits_s)
    add_estimated(self, not is_run and "started" or killing and "probe_killed" or "exited", time_s,
      is_run and killing)
  end
end

-- The time between two known starts

--- Returns the known exits up to a time: the `first` one, the `last_exact` one that is not a BackOff event, and as
--- `ends` the Killing events and any crash that precedes them.
local function take_exits(self, until_s)
  local points, exits = self.history.exits, { ends = {} }
  while points[self.exit_index] and points[self.exit_index].time_s <= until_s do
    local point = points[self.exit_index]
    local is_killing = point.record.type == "probe_killed"
    exits.first, exits.has_killing = exits.first or point, exits.has_killing or is_killing
    if point.record.type ~= "back_off" then exits.last_exact = point end
    if is_killing or point == exits.first and not point.is_late then
      table.insert(exits.ends, point)
    end
    self.exit_index = self.exit_index + 1
  end
  return exits
end

--- Returns the record of a repeated exit that overlaps the interval, or nil. A Killing event is preferred, since it
--- gives more information than a BackOff event.
local function find_loop(self, interval)
  local found
  for _, loop in ipairs(self.history.loops) do
    if loop.first_s >= interval.to.time_s then break end
    if loop.last_s > interval.from.time_s and (not found or loop.type == "probe_killed") then
      found = loop
    end
  end
  return found
end

--- Narrows an interval whose number of container starts is known. The starts are placed after the first exit, unless
--- that exit was reported late.
local function narrow_to_exits(self, interval, exits)
  local first, last = exits.first, exits.last_exact
  if last and (last ~= first or last.record.is_from_status) then
    interval = with(interval, { to = exit_at(last.time_s) })
  end
  if not first or first.is_late or first.time_s >= interval.to.time_s then return interval end
  local narrow = with(interval, { from = exit_at(first.time_s) })
  local is_exact = first.record.type ~= "back_off"
  return (is_exact or back_offs_fit(narrow, self.restart_index)) and narrow or interval
end

--- Adds the container start that follows a Killing event and precedes any crash. Returns the rest of the interval.
local function add_start_after_killing(self, interval)
  if not self.pause_s or interval.start_count == 0 then return interval end
  local rest = with(interval, { from = start_at(interval.from.time_s + self.pause_s),
    start_count = interval.start_count - 1 })
  if spare_s(rest) < 0 then return interval end
  add_estimated(self, "started", rest.from.time_s)
  self.restart_index = self.restart_index + 1
  return rest
end

--- Splits the interval at its Killing events, and places one container start after each. The remaining starts are
--- attributed to crashes, and go into the longest part.
local function spread_around_killings(self, interval, ends)
  local parts, from, left_count = {}, interval.from, interval.start_count
  for index, point in ipairs(ends) do
    local count = math.min((index > 1 and 1 or 0) + hidden_count(point), left_count)
    parts[index] = { from = from, to = exit_at(point.time_s), start_count = count }
    from, left_count = parts[index].to, left_count - count
  end
  table.insert(parts, { from = from, to = interval.to, start_count = 0 })
  local longest = parts[1]
  for _, part in ipairs(parts) do
    if length_s(part) > math.max(length_s(longest), 0) then longest = part end
  end
  for index, part in ipairs(parts) do
    local loop = find_loop(self, part)
    local full = with(part, { start_count = part == longest and part.start_count + left_count })
    spread(self, index > 1 and not loop and add_start_after_killing(self, full) or full, loop)
  end
end

--- Counts the container starts during the crash loop. This includes the unobserved starts that precede the first known
--- start after the loop.
local function count_starts_in_loop(starts, loop)
  local count = 0
  for _, start in ipairs(starts) do
    if start.time_s >= loop.last_s then return count + hidden_count(start) end
    if start.time_s >= loop.first_s then count = count + hidden_count(start) + 1 end
  end
  return count
end

--- Returns the time of the last exit in the interval if each run lasts `run_s`, and the back-off that follows it.
local function expect_last_exit(self, interval)
  return interval.from.time_s + total_back_off_s(interval, self.restart_index)
    + run_count(interval) * self.run_s, back_off_s(self.restart_index + back_off_count(interval))
end

--- Moves the interval's end from the last BackOff event back to the estimated crash, by at most one back-off.
local function trim_to_crash(self, interval)
  local fewer = with(interval, { start_count = interval.start_count - 1 })
  local exit_s, wait_s = expect_last_exit(self, fewer)
  if interval.start_count > 0 and exit_s + wait_s >= interval.to.time_s then interval = fewer end
  exit_s, wait_s = expect_last_exit(self, interval)
  local crash_s = math.max(exit_s, interval.to.time_s - wait_s)
  return run_count(interval) > 0 and crash_s < interval.to.time_s
    and with(interval, { to = exit_at(crash_s) }) or interval
end

--- Narrows the interval to the time span of the crash loop, and estimates how often the container started in it.
local function narrow_to_loop(self, interval, loop, last)
  local from = loop.first_s > interval.from.time_s and exit_at(loop.first_s) or interval.from
  local to = loop.last_s < interval.to.time_s and exit_at(loop.last_s) or interval.to
  if last and last.record.is_from_status and last.time_s < to.time_s
    and last.time_s >= from.time_s then
    to = exit_at(last.time_s)
    -- The pod's status also gives the start time of that run.
    if from.starts == 1 then return with(interval, { to = to }) end
  end
  local count = loop.count - 1 - count_starts_in_loop(self.history.starts, loop)
  count = math.max(0, math.min(count, self.spare_count))
  if loop.type ~= "probe_killed" then
    count = most_starts_that_fit({ from = from, to = to }, self.restart_index, count)
  end
  interval = { from = from, to = to, start_count = count }
  if loop.type == "back_off" and to.starts == 0 and to.time_s == loop.last_s then
    if self.run_s >= 0 then interval = trim_to_crash(self, interval) end
    if run_count(interval) > 0 then add_estimated(self, "exited", interval.to.time_s) end
  end
  self.spare_count = self.spare_count - interval.start_count
  return interval
end

--- Accounts for the kubelet's first restart, which has no back-off. A BackOff event proves that this restart has
--- happened, so an unobserved container start in the interval is taken to be that restart.
local function account_for_first_restart(self, interval, exits)
  local run_s = exits.first.time_s - interval.from.time_s
  if exits.first.record.type ~= "back_off" then
    if interval.start_count == 0 and run_s > STABLE_RUN_S then self.restart_index = -1 end
    return interval
  end
  if self.restart_index >= 0 then return interval end
  self.restart_index = 0
  if interval.start_count == 0 or exits.has_killing then return interval end
  local time_s = interval.from.time_s + run_s // 2
  add_estimated(self, "exited", time_s)
  add_estimated(self, "started", time_s)
  return with(interval, { from = start_at(time_s), start_count = interval.start_count - 1 })
end

--- Estimates how long the container runs from its first exit. If that exit is a BackOff event amid repeated Killing
--- events, adds a step for the unobserved Killing that caused it.
local function infer_from_first_exit(self, interval, first, loop)
  if interval.start_count == 0 then self.run_s = first.time_s - interval.from.time_s end
  if first.record.type == "back_off" and loop and loop.type == "probe_killed" and loop.count > 2
    and loop.first_s < first.time_s and first.time_s < loop.last_s then
    add_estimated(self, "probe_killed", first.time_s, loop.reason)
  end
end

--- Estimates the restarts between two known container starts. `from` is nil for the time before the first start, and
--- `to` is nil for the time after the last.
local function estimate_between(self, from, to)
  local interval = { from = start_at(from and from.time_s or 0),
    to = start_at(to and to.time_s or math.maxinteger), start_count = to and hidden_count(to) or 0 }
  local exits, loop = take_exits(self, interval.to.time_s), find_loop(self, interval)
  if interval.to.time_s < self.incident.since_s then
    self.restart_index = self.restart_index + interval.start_count + (from and 1 or 0)
    return
  end
  if from and exits.first and not exits.first.is_late then
    interval = account_for_first_restart(self, interval, exits)
    infer_from_first_exit(self, interval, exits.first, loop)
  end
  if loop and (not to or to.hidden_count < 0) then
    interval = narrow_to_loop(self, interval, loop, exits.last_exact)
    window.count_repeats(self.incident, loop, interval.start_count)
  elseif from and to then
    window.count_repeats(self.incident, to.record, interval.start_count)
    if exits.has_killing then return spread_around_killings(self, interval, exits.ends) end
    interval = narrow_to_exits(self, interval, exits)
  else
    return
  end
  spread(self, interval, loop)
  self.restart_index = self.restart_index + 1 - interval.to.starts
end

-- All starts

local function point_keys(point)
  return point.time_s, point.hidden_count, steps.RANKS[point.record.type], point.record.line
end

--- A pod's status lists the container's most recent starts, so move the unobserved starts to before those.
local function move_hidden_starts(starts)
  for index = #starts, 3, -1 do
    local later, earlier = starts[index], starts[index - 1]
    if earlier.record.is_from_status and later.hidden_count > 0 then
      earlier.hidden_count, later.hidden_count = later.hidden_count - 1, 0
    elseif earlier.record.is_from_status and later.record.is_from_status then
      later.hidden_count = 0
    end
  end
end

local function unaccounted_restart_count(history)
  if not history.pod.facts then return value.INT32_MAX end
  local count = history.pod.facts.restart_count + 1
  for _, start in ipairs(history.starts) do count = count - 1 - hidden_count(start) end
  return count
end

--- Returns the shortest time from a Killing event to the next known container start. Returns nil if there is a BackOff
--- event, because restart delays then vary.
local function shortest_pause_s(history)
  local pause_s, starts, index = nil, history.starts, 1
  for _, point in ipairs(history.exits) do
    if point.record.type == "back_off" then return nil end
    while starts[index] and starts[index].time_s < point.time_s do index = index + 1 end
    if point.record.type == "probe_killed" and starts[index] then
      pause_s = math.min(pause_s or math.maxinteger, starts[index].time_s - point.time_s)
    end
  end
  return pause_s
end

--- Returns true if the earliest known container start is the pod's initial start rather than a restart.
local function includes_initial_start(history)
  local start, exit, born_s = history.starts[1], history.exits[1], history.pod.born_s
  return start and born_s ~= 0 and start.time_s - born_s < STABLE_RUN_S
    and (not exit or exit.time_s >= start.time_s)
end

--- Adds steps for all starts, and for the exits that are estimated.
---@param incident table
---@param history table the `pod`, the points of its `starts` and `exits`, and the records of its crash `loops`
function restarts.add(incident, history)
  list.sort_by(history.starts, point_keys)
  list.sort_by(history.exits, point_keys)
  move_hidden_starts(history.starts)
  local self = {
    incident = incident, history = history,
    -- The number of back-offs so far, or -1 if the next restart is immediate.
    restart_index = includes_initial_start(history) and -1 or 0,
    spare_count = unaccounted_restart_count(history), -- how many more starts restartCount allows
    pause_s = shortest_pause_s(history),
    run_s = -1, -- how long the container recently ran before exiting; negative if unknown
    exit_index = 1, -- the first exit that has not been taken
  }
  for index, start in ipairs(history.starts) do
    estimate_between(self, history.starts[index - 1], start)
    window.add_step(incident, { time_s = start.time_s, type = "started", object = history.pod,
      reason = start.record.reason, is_from_status = start.record.is_from_status })
  end
  estimate_between(self, history.starts[#history.starts], nil)
end

return restarts

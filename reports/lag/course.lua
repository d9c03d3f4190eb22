-- Combines the courses of a delay (sim/lag/course.h) and the stops and faults of several runs.
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local statistics = require "reports.lag.statistics"

local course = {}

---@class lag.Course
---@field rows number[][] { time, median over the runs, least, greatest }, by time
---@field peak_s number the median of each run's longest wait that ended
---@field never_s number[] the times at which some run began a wait that never ended
---@field never_runs integer the runs with such a wait

---@alias lag.Mark { at_s: number, text: string }

local SLOTS_MAX = 64
-- Seeds shift a step of a rollout by some seconds, so the median of a single slot would miss a peak that all runs have.
local SPAN_SLOTS = 4
local MARKED_RUNS_MAX = 50 -- The marks are those of the first runs of a group.

local COURSES = [[
  SELECT course.run, delay, slot_seconds, longest_us, ended_us, from_seconds, to_seconds FROM course
  LEFT JOIN stretch ON stretch.run = course.run AND name = ?1
  WHERE slot_seconds BETWEEN 1e-3 AND 1e9 AND (?1 IS NULL OR name = ?1) AND delay = 'lag'
  UNION ALL SELECT run, 'visible', slot_seconds, longest_us, ended_us, NULL, NULL FROM visible_part
  WHERE slot_seconds BETWEEN 1e-3 AND 1e9 AND stretch = coalesce(?1, '')]]

--- Returns the waits in a stored list by slot. A slot that crosses an edge of the window has waits from outside it.
local function parse_slots(text, slot_s, from_s, to_s)
  local slots, slot = {}, 0
  for micros in text:gmatch("%w+") do
    local is_inside = not to_s or slot * slot_s >= (from_s or 0) and (slot + 1) * slot_s <= to_s
    if micros ~= "0" and is_inside then slots[slot] = (tonumber(micros) or math.huge) / 1e6 end
    slot = slot + 1
  end
  return slots
end

--- Gives the member `course` to the delays of some runs of the current database, and `marks` to the runs.
---@param runs table<integer, lag.Run> by id
---@param request lag.Request
function course.read(runs, request)
  for id, delay, slot_s, longest, ended, from_s, to_s in
    native.rows("itntsnn", COURSES, request.window) do
    local samples = runs[id]
    if samples and delay == "visible" then samples = samples.visible end
    if samples then
      samples.course = parse_slots(longest, slot_s, from_s, to_s)
      samples.course.slot_s = slot_s
      samples.course.ended = ended and parse_slots(ended, slot_s, from_s, to_s)
    end
  end
  for id, marks in native.rows("it", "SELECT run, marks FROM measured WHERE json_valid(marks)") do
    if runs[id] then runs[id].marks = marks end
  end
end

--- Adds the waits of one run that ended to the lists in `slots`, and the slots of the others to `is_never`. Returns
--- the longest wait that ended, and whether there are others.
local function add_run(slots, is_never, own, slot_s)
  local longest, last, peak_s, has_never = {}, -1, nil, false
  for index = 0, SLOTS_MAX - 1 do
    local wait_s, at = own[index], math.floor(index * own.slot_s / slot_s)
    if wait_s == math.huge then
      is_never[at], has_never, wait_s = true, true, own.ended and own.ended[index]
    end
    if wait_s and wait_s < math.huge then
      last, peak_s = at, math.max(peak_s or 0, wait_s)
      for slot = last, last + SPAN_SLOTS - 1 do
        if wait_s > (longest[slot] or -1) then longest[slot] = wait_s end
      end
    end
  end
  for slot = 0, last do
    local values = slots[slot] or {}
    slots[slot], values[#values + 1] = values, longest[slot]
  end
  return peak_s, has_never
end

--- Returns nil unless all runs that have samples recorded a course.
---@param runs lag.Run[]
---@return lag.Course?
function course.combine(runs)
  local courses, slot_s = {}, 0
  for _, run in ipairs(list.filter(runs, function(run) return run.copies > 0 end)) do
    if not run.course then return nil end
    courses[#courses + 1], slot_s = run.course, math.max(slot_s, run.course.slot_s)
  end
  local slots, is_never, peaks_s, rows, never_s, never_runs = {}, {}, {}, {}, {}, 0
  for _, own in ipairs(courses) do
    local peak_s, has_never = add_run(slots, is_never, own, slot_s)
    peaks_s[#peaks_s + 1], never_runs = peak_s, never_runs + (has_never and 1 or 0)
  end
  for slot = 0, SLOTS_MAX - 1 do
    local values = slots[slot] or {}
    values[1] = values[1] or is_never[slot] and math.huge
    local median_s = statistics.upper_median(values)
    rows[#rows + 1] = median_s and { (slot + 1) * slot_s, median_s, values[1], values[#values] }
    never_s[#never_s + 1] = is_never[slot] and (slot + 1) * slot_s
  end
  return rows[1] and { rows = rows, never_s = never_s,
    never_runs = never_runs, peak_s = statistics.upper_median(peaks_s) or math.huge }
end

--- Returns the marks that most runs have, each at its median time. The Nth mark of a kind is the same in all runs.
---@param runs lag.Run[]
---@return lag.Mark[]
function course.marks(runs)
  local all = {}
  runs = list.head(runs, MARKED_RUNS_MAX)
  for _, run in ipairs(runs) do
    local counts = {}
    for kind, at_s, name in native.rows("tnt", [[SELECT json_extract(value, '$[1]'),
      json_extract(value, '$[0]'), json_extract(value, '$[2]')
      FROM json_each(?1) WHERE type = 'array']], run.marks) do
      counts[kind] = (counts[kind] or 0) + 1
      all[#all + 1] = { key = kind .. counts[kind], kind = kind, at_s = at_s or 0, name = name }
    end
  end
  local marks = list.map(list.group(all, function(mark) return mark.key end), function(alike)
    local first, names = alike[1], list.group(alike, function(mark) return mark.name end)
    local name = not names[2] and first.name ~= "" and " " .. first.name or ""
    return 2 * #alike > #runs and { text = native.printable(first.kind .. name),
      at_s = statistics.upper_median(list.map(alike, function(mark) return mark.at_s end)) }
  end)
  return list.sort_by(marks, function(mark) return mark.at_s end)
end

return course

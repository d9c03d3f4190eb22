-- Reads the reservations of runs (sim/base/reservation.h), and decides which count for the question of a report.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"

local reservations = {}

---@class lag.Reservation
---@field code string
---@field text string
---@field undecided "nothing"|"run"|"sweep"
---@field limits table<string, boolean> the metrics whose limits the run cannot meet
---@field spares_own_limits boolean? it applies only to the limits of the report
---@field writes_per_s number? the highest load at which the run would have had all data

--- The labels of the reservations that both sides of a comparison share, by code. They do not change its verdict.
local REDUCTIONS =
  { less_data = "reduced", fewer_files = "reduced", unsimulated_setting = "ignored" }
local VISIBLE = list.set_of("visible.p50 visible.p90 visible.p99 visible.max")

-- A reservation that begins during the run does not apply to an earlier window. The last column says that the run had
-- neither data, nor an attack, nor a check of its own.
local STORED = [[
  SELECT run, code, text, undecided, limits, allowed_by, writes_per_s,
    code = 'no_data' AND (SELECT json_extract(result, '$.outcome.attacks') IS NULL
      AND json_extract(result, '$.reach.checked."scenario-check"') IS NULL
      FROM document WHERE document.run = reservation.run)
  FROM reservation WHERE ?1 IS NULL OR from_seconds IS NULL OR EXISTS (SELECT 1 FROM stretch
    WHERE stretch.run = reservation.run AND name = ?1 AND to_seconds > reservation.from_seconds)
  ORDER BY run, code = 'no_data', number]]

local EMPTY_WINDOWS = [[
  SELECT run, name FROM stretch WHERE name <> '' AND run IN (SELECT run FROM visible)
    AND NOT EXISTS (SELECT 1 FROM visible_part AS part WHERE part.run = stretch.run
      AND part.stretch = name AND arrived + after_story + missing > 0) ORDER BY run, number]]

local function has_figure(limits, figure)
  return list.filter(limits, function(limit) return limit.figure == figure end)[1] ~= nil
end

--- Adapts a stored reservation to the request.
local function adapt(record, is_idle, request)
  if REDUCTIONS[record.code] and (request.against[1] or request.is_for_check) then
    record.undecided, record.spares_own_limits = "nothing", true
  end
  if is_idle and (request.is_for_check or has_figure(request.gates, "all")) then
    record.undecided = "run" -- Such a gate would pass on any change.
  end
  return record
end

--- Sets the member `reservations` of those runs of the current database that have any.
---@param runs table<integer, lag.Run> by id
---@param request lag.Request
function reservations.read(runs, request)
  local function add(run, record)
    run.reservations = list.extend(run.reservations or {}, { record })
  end
  local sets = {} -- Most runs name the same limits.
  for id, code, text, undecided, limits, allowed_by, writes_per_s, is_idle
    in native.rows("ittttsni", STORED, request.window) do
    if runs[id] and not has_figure(request.limits, allowed_by) then
      sets[limits] = sets[limits] or list.set_of((limits:gsub("[^%w._]", " ")))
      add(runs[id], adapt({ code = code, text = native.printable(text), undecided = undecided,
        limits = sets[limits], writes_per_s = writes_per_s }, is_idle == 1, request))
    end
  end
  if request.window then return end
  for id, name in native.rows("it", EMPTY_WINDOWS) do
    if runs[id] then
      add(runs[id], { code = "empty_window", undecided = "nothing", limits = VISIBLE,
        spares_own_limits = true, text = native.printable(name) })
    end
  end
end

--- Returns a reservation that keeps a run from meeting a limit, or nil. No reservation applies to a default limit.
---@param run lag.Run
---@param limit lag.Gate
---@return lag.Reservation?
function reservations.find(run, limit)
  for _, record in ipairs(not limit.is_default and run.reservations or {}) do
    if record.limits[limit.figure] and not (limit.is_own and record.spares_own_limits) then
      return record
    end
  end
end

--- Returns a command line of `lag` with another value of --writes.
local function replace_writes(arguments, per_s)
  local kept = list.map(arguments, function(word, index)
    local is_replaced = word:match("^[^=]*") == "--writes" or arguments[index - 1] == "--writes"
    return not is_replaced and format.shell_word(word)
  end)
  local rate = per_s < 1 and ("%.0f/min"):format(60 * per_s) or ("%.0f/s"):format(per_s)
  return ("replisim lag --writes %s %s"):format(rate, table.concat(kept, " "))
end

--- Returns a line for each way in which the runs had less than was stated, and the command that keeps all their data.
---@param results lag.Results
---@param lag_arguments string[]?
---@return { lines: lag.Line[], command: lag.Line? }
function reservations.summarize(results, lag_arguments)
  local all, per_s = {}, math.huge
  for _, run in ipairs(results.runs) do list.extend(all, run.reservations or {}) end
  for _, record in ipairs(all) do per_s = math.min(per_s, record.writes_per_s or math.huge) end
  local kinds = list.group(all, function(record) return REDUCTIONS[record.code] and record.code end)
  local has_command = lag_arguments and per_s < math.huge and not results.is_swept.writes
  return {
    lines = list.map(kinds,
      function(alike) return { label = REDUCTIONS[alike[1].code], text = alike[1].text } end),
    command = has_command and { label = "all data, at a lower load",
      text = replace_writes(lag_arguments, per_s) } or nil,
  }
end

return reservations

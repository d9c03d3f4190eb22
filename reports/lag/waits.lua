-- Reads `visible` from a database. Each run has one sample for each write in the tables wait_*, and one for each write
-- on each node in the tables visible_*. Version 0.4.0 and earlier stored only the latter. If any run of a report is
-- that old, the whole report therefore uses the samples of each node, and says so.
local list = require "sim.base.lua.list"
local measurement = require "reports.lag.measurement"
local native = require "reports.lag.native"
local outcome = require "reports.run.outcome"

local waits = {}

---@class lag.Definitions The definitions of `visible` that the runs of a report have.
---@field has_old boolean?
---@field has_new boolean?

--- Adds the definitions that some runs of the current database have. Their outcomes must have been read.
---@param runs table<integer, lag.Run> by id
---@param found lag.Definitions
function waits.note_definitions(runs, found)
  for id in native.rows("i", "SELECT run FROM visible") do
    if runs[id] then found[outcome.is_old(runs[id].outcome) and "has_old" or "has_new"] = true end
  end
end

local TOTALS = [[
  SELECT visible.run, part.arrived + part.after_story + part.missing, part.missing, part.p50,
    part.p90, part.p99, part.max, unacknowledged, cut_short, late, slowest_seconds
  FROM visible LEFT JOIN wait_part AS part ON part.run = visible.run AND stretch = ?1]]
local PER_NODE_TOTALS =
  "SELECT run, arrived + after_story + missing, missing, p50, p90, p99, max FROM visible"

--- Iterates over the id, the number of samples, the missing ones and the quantiles of each run that measured `visible`.
--- Unless they are per node, these are of the window, and are followed by the numbers that waits.set_window needs.
---@param request lag.Request
---@return function, userdata, nil, userdata
function waits.totals(request)
  if request.definitions.has_old then return native.rows("iccnnnn", PER_NODE_TOTALS) end
  return native.rows("iccnnnncccn", TOTALS, request.window or "")
end

--- Replaces the outcome of a run by that of the writes in the window. Only `lost` remains that of the whole run.
---@param run lag.Run
function waits.set_window(run)
  local samples, whole = assert(run.visible), run.outcome
  local missing = run.values["visible.missing"]
  local record = { timed = samples.copies, never_visible = missing - samples.unacknowledged,
    unacknowledged = samples.unacknowledged, late = samples.late, lower_bounds = {},
    slowest_s = samples.copies > missing and samples.slowest_s or nil }
  for _, key in ipairs { "p50", "p90", "p99", "max" } do
    record[key .. "_s"] = run.values["visible." .. key]
    if measurement.is_lower_bound({ run }, "visible." .. key, 0) then
      list.extend(record.lower_bounds, { key .. "_s", key == "max" and "slowest_s" or nil })
    end
  end
  run.outcome = list.copy(outcome.read(record), { lost = whole.lost,
    tolerance_s = whole.tolerance_s, visible_definition = whole.visible_definition })
end

return waits

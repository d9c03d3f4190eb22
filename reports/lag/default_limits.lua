-- A verdict allows no lost or never visible write, unless a limit says so. This module reads what these default limits
-- count in each run, so that a report can apply them, or replace them with its own limits.
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local outcome = require "reports.run.outcome"

local default_limits = {}

-- Older results lack `default_limits`. Their `at_most` has the limits of both the scenario and the command line.
local STORED = [[
  WITH own AS (SELECT result FROM document WHERE run = ?1),
  stated AS (SELECT key AS name FROM own, json_each(result, '$.at_most')),
  declared AS (SELECT name FROM stated WHERE NOT EXISTS (
    SELECT 1 FROM run JOIN sweep ON sweep.id = run.sweep, json_each(sweep.params)
    WHERE run.id = ?1 AND value GLOB '--at-most ' || name || '=*'))
  SELECT json_type(result, '$.default_limits') IS NULL,
    json_extract(result, '$.default_limits.lost'),
    json_extract(result, '$.default_limits.never_visible'),
    'lost' IN stated OR 'lost_files' IN stated OR 'avoidable_loss' IN declared,
    'never_visible' IN stated OR 'unregistered' IN declared,
    (SELECT min(json_extract(value, '$.is_default') IS NOT NULL)
      FROM json_each(result, '$.violations')
      WHERE NOT json_extract(value, '$.tolerated') AND json_extract(value, '$.is_expected') IS NULL)
  FROM own]]

--- Returns the lost and the never visible writes of a run. Without an outcome, it counts files and samples.
local function count_harm(run)
  if run.outcome.lost then
    return outcome.worst(run.outcome.lost), outcome.worst(run.outcome.never_visible)
  end
  return (run.values.lost or 0) + (run.lost_writes or 0), run.values["per_node.missing"] or 0
end

local function read_run(id, run, lost, invisible, request)
  for is_old, stored_lost, stored_invisible, allows_lost, allows_invisible, fails_only_defaults
    in native.rows("inniii", STORED, tostring(id)) do
    run.default_limits = { lost = stored_lost, never_visible = stored_invisible }
    if is_old == 1 then -- These do not say which of the lost writes had been visible.
      run.default_limits = { lost = allows_lost == 0 and lost or nil,
        never_visible = allows_invisible == 0 and math.max(invisible - lost, 0) or nil }
    end
    if fails_only_defaults == 1 and (request.limits[1] or request.against[1]) then
      run.is_failed = false
    end
  end
end

--- Sets `default_limits`, as in result.json, in the runs that lost writes or left them invisible. If the request judges
--- loss by a limit or a comparison, a run that exceeded only default limits no longer counts as failed.
---@param runs table<integer, lag.Run> by id, with the outcomes of the whole runs
---@param request lag.Request
function default_limits.read(runs, request)
  for id, run in next, runs do
    local lost, invisible = count_harm(run)
    if lost + invisible > 0 then read_run(id, run, lost, invisible, request) end
  end
end

--- Returns the default limits that none of the given limits replaces.
---@param limits lag.Gate[]
---@return lag.Gate[]
function default_limits.remaining(limits)
  local is_replaced = {}
  for _, limit in ipairs(limits) do
    is_replaced[limit.figure == "lost_files" and "lost" or limit.figure] = true
  end
  return list.map({ "lost", "never_visible" }, function(name)
    return not is_replaced[name]
      and { figure = name, unit = "count", factor = 0, amount = 0, is_default = true }
  end)
end

return default_limits

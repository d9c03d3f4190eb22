-- A verdict allows no lost or never visible write, unless a limit says so. This module reads what these default limits
-- count in each run, so that a report can apply them, or replace them with its own limits.
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"

local default_limits = {}

-- The last column is 1 if only default limits fail the run.
local EXCEEDED = [[
  SELECT run, lost, never_visible, (SELECT min(json_extract(value, '$.is_default') IS NOT NULL)
      FROM document, json_each(result, '$.violations') WHERE document.run = default_limit.run
        AND NOT json_extract(value, '$.tolerated') AND json_extract(value, '$.is_expected') IS NULL)
  FROM default_limit WHERE lost > 0 OR never_visible > 0]]

--- Sets `default_limits`, as in result.json, in the runs that lost writes or left them invisible. If the request judges
--- loss by a limit or a comparison, a run that exceeded only default limits no longer counts as failed.
---@param runs table<integer, lag.Run> by id
---@param request lag.Request
function default_limits.read(runs, request)
  for id, lost, invisible, fails_only_defaults in native.rows("inni", EXCEEDED) do
    local run = runs[id] or {}
    run.default_limits = { lost = lost, never_visible = invisible }
    if fails_only_defaults == 1 and (request.limits[1] or request.against[1]) then
      run.is_failed = false
    end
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

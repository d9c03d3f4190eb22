-- Reads the numbers that a scenario records with c:metric, so that `--vary` can compare them.
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local statistics = require "reports.lag.statistics"

local own_metrics = {}

--- Gives each run of the current database the member `own_metrics`, with the last sample of each metric.
---@param runs table<integer, lag.Run> by id
function own_metrics.read(runs)
  for _, run in next, runs do run.own_metrics = {} end
  for id, name, last in native.rows("itn", "SELECT run, name, last FROM metric ORDER BY name") do
    if runs[id] and last then
      table.insert(runs[id].own_metrics, { name = native.printable(name), last = last })
    end
  end
end

--- Returns the mean of each metric over the runs that recorded it.
---@param group lag.Group
---@return { name: string, mean: number }[]
function own_metrics.means(group)
  local all = {}
  for _, run in ipairs(group.runs) do list.extend(all, run.own_metrics or {}) end
  return list.map(list.group(all, function(each) return each.name end), function(alike)
    return { name = alike[1].name,
      mean = statistics.mean(list.map(alike, function(each) return each.last end)) }
  end)
end

return own_metrics

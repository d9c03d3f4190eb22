-- Finds the sample that contributed most to a metric. It is the subject of an exceeded limit.

--- Staleness peaks when a file arrives. This much earlier, the node is still missing that file.
local BEFORE_ARRIVAL_S = 1e-6

local function end_of_delay(run, sample, from_s, delay_s)
  local end_s = delay_s and from_s + delay_s or math.max(from_s, run.virtual_s)
  return { node = sample.node, path = sample.path, time_s = end_s, slowest = delay_s and sample }
end

local function stalest_node(staleness, key)
  local worst, worst_s = {}, 0
  for node, row in pairs(staleness) do
    if (row[key] or 0) > worst_s then
      worst, worst_s = { node = node, time_s = row[key .. "_at"] - BEFORE_ARRIVAL_S }, row[key]
    end
  end
  return worst
end

--- Returns the sample's node and file, and the time at which it is best examined. Each of them may be absent.
--- `slowest` is a write or copy that has arrived, with the durations of its stages.
---@param limit string the name of a measure
---@param run shrink.Report
---@return { node: string?, path: string?, time_s: number?, slowest: table? }
return function(limit, run)
  local copy, write, service = run.samples.copy, run.samples.write, run.samples.service
  if limit:find("^lag%.") or limit == "missing" then
    return end_of_delay(run, copy, copy.from_s, copy.lag_s)
  elseif write and (limit:find("^visible%.") or limit == "late" or limit == "never_visible") then
    return end_of_delay(run, write, write.acknowledged_s, write.visible_s)
  elseif limit == "stale.max" or limit == "behind" then
    return stalest_node(run.samples.staleness, limit == "behind" and "ready_max" or "max")
  end
  local totals = service and service[limit] or {}
  return { path = not totals.buffers and totals.path or nil } -- A write buffer is not a file.
end

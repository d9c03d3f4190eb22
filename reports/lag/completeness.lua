-- Finds the databases whose sweep lacks runs or shards. The shards of a sweep may be in one database or in several.
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"

local completeness = {}

---@class lag.Sweep A row of the table `sweep`.
---@field path string of the database
---@field plan string equal for all shards of a sweep
---@field shard integer
---@field shards integer
---@field is_finished boolean
---@field is_required boolean? false if a later sweep of the database has replaced it, as with --force

-- A budget may end a sweep once each scenario has run. That does not apply to --each-step, which has a single seed.
local SWEEPS = [[
  SELECT json_array(scenarios, params, seed_first, seed_last), shard, shards,
    complete OR stop IS 'budget' AND seed_first <> seed_last AND NOT EXISTS (
      SELECT 1 FROM json_each(scenarios) AS planned
      WHERE json_extract(planned.value, '$.weight') > 0 AND NOT EXISTS (
        SELECT 1 FROM run WHERE run.path = json_extract(planned.value, '$.path'))),
    shards > 1 OR NOT (SELECT complete FROM sweep ORDER BY id DESC LIMIT 1)
  FROM sweep]]

--- Adds the sweeps of the current database.
---@param sweeps lag.Sweep[]
---@param path string
function completeness.read(sweeps, path)
  local count = #sweeps
  for plan, shard, shards, finished, required in native.rows("tiiii", SWEEPS) do
    table.insert(sweeps, { path = path, plan = plan, shard = shard, shards = shards,
      is_finished = finished == 1, is_required = required == 1 })
  end
  if #sweeps == count then -- A copy that lacks its -wal file may have no sweep at all.
    table.insert(sweeps, { path = path, plan = path, is_required = true })
  end
end

local function is_whole(of_plan)
  local finished = list.filter(of_plan, function(sweep) return sweep.is_finished end)
  for _, split in ipairs(list.group(finished, function(sweep) return sweep.shards end)) do
    if #list.group(split, function(sweep) return sweep.shard end) == split[1].shards then
      return true
    end
  end
  return false
end

--- Returns the paths of the databases that have a part of an unfinished sweep.
---@param sweeps lag.Sweep[]
---@return string[]
function completeness.list_unfinished(sweeps)
  local paths = {}
  for _, of_plan in ipairs(list.group(sweeps, function(sweep) return sweep.plan end)) do
    list.extend(paths, list.map(is_whole(of_plan) and {} or of_plan,
      function(sweep) return sweep.is_required and sweep.path end))
  end
  return list.map(list.group(paths, tostring), function(alike) return alike[1] end)
end

return completeness

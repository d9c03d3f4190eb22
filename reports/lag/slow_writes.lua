-- Adds up the stages of the writes that took longer than a limit on `visible` allows.
local list = require "sim.base.lua.list"
local native = require "reports.lag.native"
local outcome = require "reports.run.outcome"
local releases = require "sim.base.lua.releases"
local settings = require "reports.lag.settings"

local slow_writes = {}

---@class lag.SlowWrites
---@field over_s number the limit
---@field stages table<string, number> seconds by the key of the stage
---@field stage_sum_s number

-- Selects the numbers of the member `bands` (sim/lag/visible.c). Older results have none.
local BANDS = [[
  SELECT band.key, json_extract(part.value, '$.window'), number.key, number.value
  FROM document, json_each(result, '$.visible_parts') AS part,
    json_each(part.value, '$.bands') AS band, json_each(band.value) AS number
  WHERE run = ?1]]

local function read_bands(id, window)
  local bands = {}
  for band, name, place, number in native.rows("itin", BANDS, tostring(id)) do
    if name == window then
      bands[band + 1] = bands[band + 1] or {}
      bands[band + 1][place] = number
    end
  end
  return bands
end

--- Takes the slowest bands until they have `count` writes. The last of them counts in proportion.
local function add_bands(sum, bands, count)
  for _, band in ipairs(bands) do
    local size = band[0] or 0
    local share = size > 0 and math.min(count / size, 1) or 0
    for place, stage in ipairs(native.stages.visible) do
      local seconds = share * (band[place] or 0) / 1e6
      sum.stages[stage.key] = (sum.stages[stage.key] or 0) + seconds
      sum.stage_sum_s = sum.stage_sum_s + seconds
    end
    count = math.max(count - size, 0)
  end
end

--- Returns the time that a limit allows each write, or nil if the limit is about something else.
local function allowed_s(run, limit)
  if limit.figure == "late" then return outcome.worst(run.outcome.tolerance_s) end
  return limit.figure:find("^visible%.") and limit.amount
end

local function count_over(samples, over_s)
  if (samples.slowest_s or 0) <= over_s then return 0 end
  local count = 0
  for bucket, size in next, samples.lags.counts do
    if native.bound_s(bucket - 1) >= over_s then count = count + size end
  end
  return math.max(count, 1)
end

--- Adds some runs of the current database to the member `slow_writes` of their groups, which is by the name of a limit.
---@param runs table<integer, lag.Run> by id
---@param request lag.Request
function slow_writes.read(runs, request)
  for id, run in pairs(runs) do
    local group, bands = run.group, nil
    local is_timed = run.visible and run.visible.lags
    local limits = is_timed and list.extend(list.copy(request.limits), group.own_limits) or {}
    for _, alike in ipairs(list.group(limits, slow_writes.key)) do
      local limit = alike[1]
      local over_s = allowed_s(run, limit)
      local count = over_s and count_over(run.visible, over_s) or 0
      if count > 0 then
        local key = slow_writes.key(limit)
        group.slow_writes = group.slow_writes or {}
        group.slow_writes[key] = group.slow_writes[key]
          or { over_s = over_s, stages = {}, stage_sum_s = 0 }
        bands = bands or read_bands(id, request.window or "")
        add_bands(group.slow_writes[key], bands, count)
      end
    end
  end
end

---@param limit lag.Gate
---@return string
function slow_writes.key(limit) return ("%s %.6g"):format(limit.figure, limit.amount) end

---@class lag.SlowFacts What time_shares.lua needs to know about a group.
---@field by_limit table<string, lag.SlowWrites> by slow_writes.key
---@field defects table<string, true> those of its release
---@field registration_defect string? the most common cause of unregistered files, if some run has these

---@param group lag.Group
---@return lag.SlowFacts
function slow_writes.summarize(group)
  local release = settings.value(group, "release") or ""
  local facts = { by_limit = group.slow_writes or {}, defects = {} }
  local has_unregistered =
    list.filter(group.runs, function(run) return (run.values.unregistered or 0) > 0 end)[1]
  for _, defect in ipairs(releases.by_name[release] and releases.defects(release) or {}) do
    facts.defects[defect.name] = true
    if has_unregistered and list.set_of(defect.explains).unregistered then
      facts.registration_defect = facts.registration_defect or defect.name
    end
  end
  return facts
end

return slow_writes

-- Draws the conclusions from runs that differ in the values of one or two keys. Where a key changes the load, they are
-- the highest load that is sustained and its limit. For any other key, they say which value has the least delay.
local changes = require "reports.lag.changes"
local document = require "reports.lag.document"
local list = require "sim.base.lua.list"

local varied = {}

---@class lag.Point One combination of values.
---@field index integer of its member of `scenarios`
---@field values string[] one for each key
---@field group lag.Group? only until the conclusions are drawn
---@field scenario lag.Scenario? likewise, and again after document.load

---@class lag.Capacity: load.Finding The conclusion from the points along the key of the load.
---@field with string? the value of the other key
---@field sustained string? the highest value up to which all are sustained
---@field exceeded string? the next value, which is not
---@field exceeded_as string? the `backlog` of that value
---@field unjudged string[] values whose load was too short, or unsettled
---@field bytes_per_s number? the estimate of the highest load
---@field files_per_s number? the same, unless the key changes the size of the files
---@field estimate string? that load as a value of the key, if the key is proportional to the load
---@field limit load.Resource? the resource that was full, or without `exceeded` the busiest one
---@field hardware load.Resource?
---@field next load.Resource? one that is nearly as busy as the limit
---@field wasted number
---@field failed number

---@class lag.Choice The conclusion from the points along another key.
---@field key string
---@field with string? the value of the other key
---@field figure string the metric
---@field verdict "best"|"same"|"cannot tell"
---@field value string the value with the lowest metric
---@field overloaded string[] the values with which the cluster is overloaded
---@field excluded string[] values that are ignored, because only they had failed runs or lost files
---@field others { value: string, outcome: string, factor: number?, seeds_needed: integer }[] compared with `value`

---@class lag.Study The combinations of one scenario.
---@field scenario string
---@field params string
---@field keys string[]
---@field load_key integer? the position in `keys` of the one that changes the load
---@field points lag.Point[]
---@field capacities lag.Capacity[]
---@field choices lag.Choice[]

local NEAR_SHARE = 0.8 -- A resource that is this busy, relative to the limit, is named too.

---- The load

local function split_value(value)
  local number, unit = value:match("^(%d*%.?%d+)(.*)$")
  return tonumber(number or ""), unit
end

local function load_of(point, measure)
  local load = point.scenario.load
  return load and load[measure]
end

--- Returns the power of the value with which a measure of the load grows between two points, or nil if that is unknown.
local function elasticity(first, last, key, measure)
  local from, unit = split_value(first.values[key])
  local to, last_unit = split_value(last.values[key])
  if not from or not to or unit ~= last_unit or from == to or from * to == 0 then return nil end
  return math.log(load_of(last, measure) / load_of(first, measure)) / math.log(to / from)
end

--- Returns whether a measure of the load rises from one point to another, and follows the value of the key. A faster
--- disk also raises a load that waits for each flush, but by much less.
local function follows_value(low, high, key, measure)
  local factor = load_of(high, measure) / load_of(low, measure)
  local power = elasticity(low, high, key, measure)
  if power then return factor > 1 and math.abs(power) >= 0.5 end
  return split_value(low.values[key]) ~= nil and factor > 1.1
end

--- A key is a load if it changes what clients offer. Behind a buffer, the rate of files also depends on settings and
--- on the number of writers, so the clients must have written more in total.
local function changes_load(points, key, measure)
  local series = list.map(document.series(points, key)[1],
    function(point) return (load_of(point, measure) or 0) > 0 and point end)
  if #series < 2 then return false end
  list.sort_by(series, function(point) return load_of(point, measure) end)
  local low, high = series[1], series[#series]
  if not follows_value(low, high, key, measure) then return false end
  if not (load_of(low, "is_buffered") or load_of(high, "is_buffered")) then return true end
  return follows_value(low, high, key, measure == "files_per_s" and "total_writes" or "total_bytes")
end

local function find_load_key(points, key_count)
  for _, measure in ipairs { "files_per_s", "bytes_per_s" } do
    for key = 1, key_count do
      if changes_load(points, key, measure) then return key end
    end
  end
end

--- Returns the weight of the highest load, and whether it follows from the last sustained point. That point predicts it
--- if the limit is a link or a disk, whose use is proportional to the load. For workers, the throughput under overload
--- is the better guide.
local function estimate_weight(below, above)
  local function predict(load)
    return load and load.capacity and document.weight(load) * load.capacity
  end
  local low = below and document.weight(below) or 0
  local high = above and document.weight(above) or math.huge
  local from_below, from_above = predict(below), predict(above)
  local kind = above and above.limit and above.limit.kind
  local prefers_above = kind == "workers" or kind == "registrar" or kind == "log"
    or (from_below or math.huge) > high or above and above.backlog == "full"
  local weight = prefers_above and from_above or from_below or from_above
  if not weight or weight > 1.1 * high then return nil end
  return math.max(low, math.min(weight, high)), weight == from_below
end

local function add_estimate(capacity, series, key, below, above)
  local weight, is_from_below =
    estimate_weight(below and below.scenario.load, above and above.scenario.load)
  if not weight or (capacity.cause or "capacity") ~= "capacity" then return end
  -- Under overload several resources fill up. The one that does so first is busiest at the last sustained point.
  local hardware, next = load_of(below or above, "hardware"), load_of(below or above, "next")
  if is_from_below and hardware and hardware.busy >= below.scenario.load.busiest.busy then
    capacity.limit = capacity.limit and hardware
    capacity.next = next and next.busy >= NEAR_SHARE * hardware.busy and next or nil
  end
  local nearest, first, last = below or above, series[1], series[#series]
  local load = nearest.scenario.load
  local factor = weight / document.weight(load)
  local function file_bytes(point)
    return load_of(point, "bytes_per_s") / load_of(point, "files_per_s")
  end
  local is_by_count = math.abs(file_bytes(last) - file_bytes(first)) <= 0.2 * file_bytes(first)
  capacity.files_per_s = is_by_count and load.files_per_s * factor or nil
  capacity.bytes_per_s = load.bytes_per_s * factor
  local power = load.bytes_per_s > 0 and elasticity(first, last, key, "bytes_per_s")
  if power and math.abs(math.abs(power) - 1) < 0.1 then
    local number, unit = split_value(nearest.values[key])
    local value = number * factor ^ (power > 0 and 1 or -1)
    capacity.estimate = (value >= 999.5 and "%.0f%s" or "%.3g%s"):format(value, unit)
  end
end

--- Raises the capacity of each overloaded point to the highest lower load that is sustained.
---@param series lag.Point[] in ascending order of load
local function raise_to_sustained(series)
  local sustained = 0
  for _, point in ipairs(series) do
    local load = assert(point.scenario.load)
    if load.backlog == "sustained" then sustained = document.weight(load) end
    if load.backlog == "overloaded" and load.capacity then
      load.capacity = math.max(load.capacity, sustained / document.weight(load))
    end
  end
end

---@param points lag.Point[]
---@param key integer
---@return lag.Capacity?
local function find_capacity(points, key)
  local series = list.map(points, function(point)
    return point.scenario.load and point.scenario.load.backlog ~= "unknown" and point
  end)
  if #series == 0 then return nil end
  list.sort_by(series, function(point) return document.weight(point.scenario.load) end)
  raise_to_sustained(series)
  local count = 0
  while series[count + 1] and series[count + 1].scenario.load.backlog == "sustained" do
    count = count + 1
  end
  local below, above = series[count], series[count + 1]
  local load = (above or below).scenario.load
  local capacity = {
    with = series[1].values[3 - key], sustained = below and below.values[key],
    exceeded = above and above.values[key], exceeded_as = above and load.backlog,
    unjudged = list.map(points, function(point)
      return (load_of(point, "backlog") or "unknown") == "unknown" and point.values[key]
    end),
    limit = load.limit or not load.cause and load.growing_runs == 0 and load.busiest or nil,
    hardware = load.hardware, wasted = load.wasted, failed = load.failed,
    cause = load.cause, slow_disk = load.slow_disk, failing = load.failing,
  }
  -- What left the lower loads unsettled also distorts the throughput of the overloaded ones.
  if below or not capacity.unjudged[1] then add_estimate(capacity, series, key, below, above) end
  return capacity
end

---- The best value

local function is_sound(point)
  return next(point.scenario.troubles) == nil
end

--- Returns a quantile of a delay for each point, or nil if some point has no samples.
local function quantiles_of(points, delay, key)
  local values = list.map(points, function(point)
    local samples = point.scenario
    if delay == "visible" then samples = samples.visible end
    return samples and samples.copies > 0 and samples.lag[key][1]
  end)
  return #values == #points and values or nil
end

--- Returns the metric and its value for each point: the time until writes are visible, which includes the wait for the
--- commit, or else the lag. The percentile is the highest that is finite somewhere. Returns nil if there is none.
local function choose_figure(points)
  for _, delay in ipairs { "visible", "lag" } do
    for _, key in ipairs { "p99", "p90", "p50" } do
      local values = quantiles_of(points, delay, key)
      if values and math.min(table.unpack(values)) < math.huge then
        return delay .. "." .. key, values
      end
    end
  end
end

--- Overload in every run against none needs no statistics.
local function is_plainly_slower(point, other)
  return load_of(other, "backlog") == "sustained"
    and load_of(point, "growing_runs") == point.scenario.seeds
end

--- Matches each value of a key with its first.
local function match_with_first(series, key, name)
  return list.map(series, function(point, at)
    return at > 1 and { old = series[1].group, new = point.group,
      old_name = name .. "=" .. series[1].values[key], new_name = point.values[key] }
  end)
end

---@param all lag.Point[]
---@param key integer
---@param name string
---@return lag.Choice?
local function find_best(all, key, name)
  local points = list.map(all, function(point) return is_sound(point) and point end)
  points = #points > 0 and points or all
  local figure, values = choose_figure(points)
  if not figure or #all < 2 then return nil end
  local at = 1
  for index, value in ipairs(values) do at = value < values[at] and index or at end
  local best = points[at]
  local others = list.map(points, function(point) return point ~= best and point end)
  local compared =
    changes.from_best(best.group, list.map(others, function(point) return point.group end), figure)
  local choice = {
    key = name, with = best.values[3 - key], figure = figure, value = best.values[key],
    verdict = "best", others = {},
    overloaded = list.map(all, function(point)
      return load_of(point, "backlog") == "overloaded" and point.values[key]
    end),
    excluded = list.map(all, function(point)
      return #points < #all and not is_sound(point) and point.values[key]
    end),
  }
  for index, change in ipairs(compared) do
    -- The pooled percentile and the single runs may disagree.
    local outcome = change.outcome == "faster" and "cannot tell" or change.outcome
    -- Equal lower percentiles say nothing about the tail.
    if outcome == "same" and not figure:find("p99$") then outcome = "cannot tell" end
    if is_plainly_slower(others[index], best) then outcome = "slower" end
    choice.others[index] = { value = others[index].values[key], outcome = outcome,
      factor = values[at] > 0 and values[index < at and index or index + 1] / values[at] or nil,
      seeds_needed = change.seeds_needed }
    if outcome ~= "slower" and choice.verdict ~= "cannot tell" then choice.verdict = outcome end
  end
  return choice
end

---- Studies

---@param points lag.Point[]
---@param keys string[]
---@param matches lag.Match[] gets those along each key, unless a capacity describes it
---@return lag.Study
local function new_study(points, keys, matches)
  local first = assert(points[1].scenario)
  local study = { scenario = first.base_name, params = first.params, keys = keys, points = points,
    load_key = find_load_key(points, #keys), capacities = {}, choices = {} }
  for key, name in ipairs(keys) do
    for _, series in ipairs(document.series(points, key)) do
      if key == study.load_key then
        study.capacities[#study.capacities + 1] = find_capacity(series, key)
      else
        study.choices[#study.choices + 1] = find_best(series, key, name)
      end
      if key ~= study.load_key or not study.capacities[1] then
        list.extend(matches, match_with_first(series, key, name))
      end
    end
  end
  for _, point in ipairs(points) do point.group, point.scenario = nil, nil end
  return study
end

--- Returns a study for each scenario that ran with several values.
---@param results lag.Results
---@param scenarios lag.Scenario[] the summaries of its groups
---@return lag.Study[]
---@return lag.Match[]
function varied.studies(results, scenarios)
  local keys, points, matches = results.varied, {}, {}
  for index, group in ipairs(#keys <= 2 and keys[1] ~= "label" and results.groups or {}) do
    local values = list.map(group.varied, function(key) return not key.is_unset and key.value end)
    if keys[1] and #values == #keys and #group.runs > 0 then
      table.insert(points,
        { index = index, values = values, group = group, scenario = scenarios[index] })
    end
  end
  local of_scenarios =
    list.group(points, function(point) return point.group.path .. "\n" .. point.group.params end)
  return list.map(of_scenarios, function(found)
    return #found > 1 and new_study(found, table.move(keys, 1, #keys, 1, {}), matches)
  end), matches
end

return varied

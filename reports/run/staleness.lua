-- Condenses the staleness curves and state timelines (lanes) of any number of nodes to what fits into one plot.
local list = require "sim.base.lua.list"

local staleness = {}

-- The states of lanes.csv, the worst last. State 0 means that the node is absent.
staleness.STATES = { ready = 1, ["not-ready"] = 2, down = 3, behind = 4 }
staleness.CURVES_MAX = 8 -- the number of colours in plots/style.gp

local LANES_MAX = 12 -- With more nodes than this, those without a colour share one lane.
local SLOT_COUNT = 1000 -- Time is divided evenly into slots, and each shows its worst state.

---@class staleness.Plot
---@field end_s number the end of the time axis
---@field highest_s number the end of the staleness axis
---@field coloured string[] the nodes that were most behind; the index selects a node's colour in all plots
---@field curves { number: integer, points: number[][] }[] A point is { time, staleness }.
---@field node_count integer
---@field lanes { node: string?, curve: integer, slots: integer[] }[] The shared lane has no `node`.
---@field down integer[] the slots in which any node was down
---@field is_any_down boolean?
---@field faults integer[] the slots in which any fault lasted

local function slots_before(time_s, end_s)
  return math.floor(math.min(time_s / end_s * SLOT_COUNT, SLOT_COUNT))
end

local function new_slots()
  local slots = {}
  for slot = 1, SLOT_COUNT do slots[slot] = 0 end
  return slots
end

--- Marks the state in each slot of the period. A period shorter than a slot still fills one.
local function mark_slots(slots, period, state, end_s)
  local first = slots_before(period.from_s, end_s) + 1
  for slot = first, math.min(math.max(slots_before(period.to_s, end_s), first), SLOT_COUNT) do
    if slots[slot] < state then slots[slot] = state end
  end
end

--- Keeps the first, highest, lowest and last point of each slot.
local function downsample(curve, end_s)
  local times_s, values_s, points, first = curve.times_s, curve.values_s, {}, 1
  while first <= #times_s do
    local slot, high, low, last = slots_before(times_s[first], end_s), first, first, first
    while last < #times_s and slots_before(times_s[last + 1], end_s) == slot do
      last = last + 1
      if values_s[last] > values_s[high] then high = last end
      if values_s[last] < values_s[low] then low = last end
    end
    local kept = { first, math.min(high, low), math.max(high, low), last }
    for index, at in ipairs(kept) do
      if at ~= kept[index - 1] then points[#points + 1] = { times_s[at], values_s[at] } end
    end
    first = last + 1
  end
  return points
end

--- Returns the nodes by time spent behind and then by maximum staleness, the worst first, and the same by name.
local function rank_nodes(periods, curves)
  local nodes, by_name = {}, {}
  local function node_named(name)
    if not by_name[name] then
      by_name[name] = { name = name, position = #nodes + 1, behind_s = 0, max_s = 0 }
      nodes[#nodes + 1] = by_name[name]
    end
    return by_name[name]
  end
  for _, period in ipairs(periods) do
    local node = node_named(period.node)
    if period.state == staleness.STATES.behind then
      node.behind_s = node.behind_s + (period.to_s - period.from_s)
    end
  end
  for _, curve in ipairs(curves) do
    local node = node_named(curve.node)
    node.curve = curve
    for _, value_s in ipairs(curve.values_s) do node.max_s = math.max(node.max_s, value_s) end
  end
  return list.sort_by(nodes, function(node) return -node.behind_s, -node.max_s end), by_name
end

--- Returns nil if there is nothing to draw.
---@param periods { node: string, state: integer, from_s: number, to_s: number }[]
---@param curves { node: string, times_s: number[], values_s: number[] }[]
---@param faults { from_s: number, to_s: number }[]
---@return staleness.Plot?
function staleness.condense(periods, curves, faults)
  local end_s, down = 0, staleness.STATES.down
  for _, period in ipairs(periods) do end_s = math.max(end_s, period.to_s) end
  if end_s == 0 then return nil end
  local nodes, by_name = rank_nodes(periods, curves)
  local plot = { end_s = end_s, highest_s = 0, coloured = {}, curves = {}, node_count = #nodes,
    lanes = {}, down = new_slots(), faults = new_slots() }
  for rank, node in ipairs(nodes) do
    plot.highest_s = math.max(plot.highest_s, node.max_s)
    plot.coloured[rank] = rank <= staleness.CURVES_MAX and node.name or nil
    if plot.coloured[rank] and node.max_s > 0 then
      node.curve_number = rank
      table.insert(plot.curves, { number = rank, points = downsample(node.curve, end_s) })
    end
  end
  local shown, others = list.head(nodes, #nodes > LANES_MAX and staleness.CURVES_MAX or #nodes)
  for index, node in ipairs(list.sort_by(shown, function(each) return each.position end)) do
    node.slots = new_slots()
    plot.lanes[index] = { node = node.name, curve = node.curve_number or 0, slots = node.slots }
  end
  local shared = new_slots()
  if others > 0 then table.insert(plot.lanes, { curve = 0, slots = shared }) end
  for _, period in ipairs(periods) do
    mark_slots(by_name[period.node].slots or shared, period, period.state, end_s)
    if period.state == down then
      mark_slots(plot.down, period, down, end_s)
      plot.is_any_down = true
    end
  end
  for _, fault in ipairs(faults) do mark_slots(plot.faults, fault, down, end_s) end
  return plot
end

return staleness

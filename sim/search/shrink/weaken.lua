-- Proposes variants of a scenario with weaker values: shorter, fewer, smaller, rounder or earlier.
--
-- Each exported function changes one kind of thing (a literal or a time gap, for example), at its `number`-th
-- occurrence. It returns the variants to try, the largest change first, or nil if there are fewer occurrences.
local edit = require "sim.search.shrink.edit"
local guards = require "sim.search.shrink.guards"
local list = require "sim.base.lua.list"
local lua_tree = require "sim.search.shrink.lua_tree"
local native = require "sim.search.shrink.native"
local units = require "sim.search.shrink.units"

local weaken = {}

local VARIANTS_MAX = 16
local MS, SECOND = 1000000, 1000000000 -- in nanoseconds
local DURATIONS_MS = {
  1, 10, 100, 1000, 2000, 5000, 10000, 20000, 30000, 60000, 120000, 300000, 600000, 1800000,
}
local COUNTS = { 1, 2, 3, 5, 10, 20, 50, 100, 1000, 10000, 100000, 1000000 }
local ROUNDINGS_NS = { SECOND, 100 * MS, MS }
local GAPS_NS = { 100 * MS, SECOND, 5 * SECOND, 20 * SECOND }

local function shorter_durations(duration_ns)
  local values = list.map(DURATIONS_MS, function(ms)
    return ms * MS <= duration_ns * 0.75 and (ms >= 1000 or duration_ns < 10 * SECOND)
      and edit.duration(ms * MS)
  end)
  for _, step_ns in ipairs(ROUNDINGS_NS) do
    local missing_ns = -duration_ns % step_ns
    if missing_ns > 0 then values[#values + 1] = edit.duration(duration_ns + missing_ns) end
  end
  return values
end

local function counts_up_to(count_max, template)
  return list.map(COUNTS, function(count) return count <= count_max and template:format(count) end)
end

local function rounded_time_candidates(time_ns)
  local values = {}
  for _, step_ns in ipairs(ROUNDINGS_NS) do
    local excess_ns = time_ns % step_ns
    if excess_ns > 0 then
      values[#values + 1] = edit.seconds(time_ns - excess_ns)
      values[#values + 1] = edit.seconds(time_ns - excess_ns + step_ns)
    end
  end
  return values
end

local function smaller_string_literals(content)
  local duration_ns = native.duration(content)
  if duration_ns then return duration_ns > 0 and shorter_durations(duration_ns) or {} end
  local size_bytes = native.size(content)
  local bytes_max = size_bytes and size_bytes - 1 or native.range(content, "size")
  if bytes_max then return counts_up_to(bytes_max, '"%dB"') end
  local low_ns, high_ns = native.range(content, "duration")
  return low_ns and high_ns and { edit.duration(low_ns), edit.duration(high_ns) } or {}
end

local function smaller_literal_values(tree, literal)
  local source = lua_tree.source(tree, literal)
  if literal.kind == "string" then return smaller_string_literals(source:sub(2, -2)) end
  local time_ns = units.scheduled_ns(tree, literal)
  if time_ns then return rounded_time_candidates(time_ns) end
  local number = tonumber(source) or 0
  local count = math.tointeger(number)
  if number >= 1e15 or count and count <= 1 then return {} end
  if not count then return { "1", ("%.1g"):format(number), ("%.3g"):format(number) } end
  local values = counts_up_to(count - 1, "%d")
  values[#values + 1] = tostring(count - 1)
  return values
end

local function weakened_literal_variants(tree, literal)
  local variants = {}
  for _, value in ipairs(smaller_literal_values(tree, literal)) do
    if value ~= lua_tree.source(tree, literal) and #variants < VARIANTS_MAX then
      variants[#variants + 1] = edit.apply(tree.text, { edit.replacement(literal, value) })
    end
  end
  return variants
end

--- Returns variants of the scenario in which one literal has a smaller or rounder value.
---@param tree shrink.Tree
---@param number integer
---@return string[]?
function weaken.literal(tree, number)
  for _, node in ipairs(tree.nodes) do
    if (node.kind == "number" or node.kind == "string") and units.is_amount(tree, node) then
      number = number - 1
      if number == 0 then return weakened_literal_variants(tree, node) end
    end
  end
  return nil
end

--- Returns the text with `change` applied to the time of every c:at.
local function with_times(tree, change)
  return edit.apply(tree.text, list.map(tree.nodes, function(node)
    local time_ns = units.scheduled_ns(tree, node)
    return time_ns and change(time_ns) ~= time_ns
      and edit.replacement(node, edit.seconds(change(time_ns)))
  end))
end

--- Returns variants of the scenario in which the times of all calls of c:at are rounded, the coarsest first.
---@param tree shrink.Tree
---@return string[]
function weaken.all_times(tree)
  return list.map(ROUNDINGS_NS, function(step_ns)
    return with_times(tree, function(time_ns) return time_ns + -time_ns % step_ns end)
  end)
end

--- Shortens the time gap before the `number`-th c:at in time order. All later calls move earlier by the same amount.
---@param tree shrink.Tree
---@param number integer
---@return string[]?
function weaken.gap(tree, number)
  local times_ns = list.map(tree.nodes, function(node) return units.scheduled_ns(tree, node) end)
  if number > #times_ns then return nil end
  table.sort(times_ns)
  local gap_ns = times_ns[number] - (times_ns[number - 1] or 0)
  return list.map(GAPS_NS, function(shorter_ns)
    return shorter_ns * 4 // 3 < gap_ns and with_times(tree, function(time_ns)
      return time_ns >= times_ns[number] and time_ns - gap_ns + shorter_ns or time_ns
    end)
  end)
end

--- Removes the pcall wrapper (guards.lua) from one call.
---@param tree shrink.Tree
---@param number integer
---@return string[]?
function weaken.guard(tree, number)
  local guard = guards.find(tree)[number]
  return guard and { guards.unwrap(tree, { guard }) }
end

return weaken

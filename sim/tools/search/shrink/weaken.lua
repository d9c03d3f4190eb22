-- Proposes variants of a scenario with less load, shorter faults or rounder times.
--
-- A function that takes a `number` changes that occurrence. It returns the variants to try, the largest change first,
-- or nil if there are fewer occurrences.
local edit = require "sim.tools.search.shrink.edit"
local guards = require "sim.tools.search.shrink.guards"
local list = require "sim.base.lua.list"
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local native = require "sim.tools.search.shrink.native"
local units = require "sim.tools.search.shrink.units"

local weaken = {}

local VARIANTS_MAX = 16
local MS, SECOND = 1000000, 1000000000 -- in nanoseconds
local DURATIONS_MS = {
  1, 10, 100, 1000, 2000, 5000, 10000, 20000, 30000, 60000, 120000, 300000, 600000, 1800000,
}
local COUNTS = { 1, 2, 3, 5, 10, 20, 50, 100, 1000, 10000, 100000, 1000000 }
local ROUNDINGS_NS = { 100 * MS, MS, 1 }

local function shorter_durations(duration_ns)
  return list.map(DURATIONS_MS, function(ms)
    return ms * MS <= duration_ns * 0.75 and (ms >= 1000 or duration_ns < 10 * SECOND)
      and edit.duration(ms * MS)
  end)
end

local function counts_up_to(count_max, template)
  return list.map(COUNTS, function(count) return count <= count_max and template:format(count) end)
end

local function smaller_string_literals(content)
  local duration_ns = native.duration(content)
  if duration_ns then return duration_ns > 0 and shorter_durations(duration_ns) or {} end
  local size_bytes = native.size(content)
  local bytes_max = size_bytes and size_bytes - 1 or native.range(content, "size")
  if bytes_max then return counts_up_to(bytes_max, '"%dB"') end
  local low_ns = native.range(content, "duration")
  return low_ns and { edit.duration(low_ns) } or {}
end

local function smaller_literal_values(tree, literal)
  local source = lua_tree.source(tree, literal)
  if literal.kind == "string" then return smaller_string_literals(source:sub(2, -2)) end
  local number = tonumber(source) or 0
  local count = math.tointeger(number)
  if number >= 1e15 or number <= 1 then return {} end
  local values = counts_up_to(math.ceil(number) - 1, "%d")
  values[#values + 1] = count and count <= 20 and tostring(count - 1) or nil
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

--- Returns variants of the scenario in which one literal has a smaller value.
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

--- Returns variants of the scenario in which the times of c:at are rounded up, the coarsest first. Sleeps and other
--- long durations are rounded up to a millisecond.
---@param tree shrink.Tree
---@return string[]
function weaken.all_times(tree)
  return list.map(ROUNDINGS_NS, function(step_ns)
    return edit.apply(tree.text, list.map(tree.nodes, function(node)
      local at_ns = units.scheduled_ns(tree, node)
      if at_ns then return edit.replacement(node, edit.seconds(at_ns + -at_ns % step_ns)) end
      local long_ns = node.kind == "string" and not node.is_frozen
        and native.duration(lua_tree.source(tree, node):sub(2, -2))
      return long_ns and long_ns > 100 * MS and long_ns % MS > 0
        and edit.replacement(node, edit.duration(long_ns + -long_ns % MS))
    end))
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

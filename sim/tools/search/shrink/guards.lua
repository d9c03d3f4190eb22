-- Adds and removes guards. A guard is a pcall around a recorded call, which lets the scenario continue when the
-- file, node or attacker that the call needs has been removed.
local edit = require "sim.tools.search.shrink.edit"
local list = require "sim.base.lua.list"
local lua_tree = require "sim.tools.search.shrink.lua_tree"

local guards = {}

local OPENING, CLOSING = "pcall(function() ", " end)"

---@param statement string
---@return string
function guards.wrap(statement)
  return OPENING .. statement .. CLOSING
end

--- Returns the pcall wrappers around recorded calls, in source order.
---@param tree shrink.Tree
---@return shrink.Node[]
function guards.find(tree)
  return list.map(tree.nodes, function(node)
    local source = node.kind == "statement" and lua_tree.source(tree, node) or ""
    local is_wrapped = source:sub(1, #OPENING) == OPENING and source:sub(-#CLOSING) == CLOSING
    return is_wrapped and #source > #OPENING + #CLOSING and node
  end)
end

--- Replaces pcall wrappers with the statements that they wrap.
---@param tree shrink.Tree
---@param chosen? shrink.Node[] all guards by default
---@return string
function guards.unwrap(tree, chosen)
  local edits = {}
  for _, guard in ipairs(chosen or guards.find(tree)) do
    edits[#edits + 1] = { first = guard.first, last = guard.first + #OPENING - 1 }
    edits[#edits + 1] = { first = guard.last - #CLOSING + 1, last = guard.last }
  end
  table.sort(edits, function(left, right) return left.first < right.first end)
  return edit.apply(tree.text, edits)
end

--- Guards the steps of procedures (units.lua) that would raise an error if the scenario ran on. The failing run may end
--- before such a step, so the search can remove the node or file that it needs. A run without the defect may reach it.
---@param tree shrink.Tree
---@param list_warnings fun(text: string): string[] runs a scenario, and returns its calls of c:warn
---@return string
function guards.wrap_failing_steps(tree, list_warnings)
  local run = (lua_tree.returned_field(tree, "run") or {})[1]
  local steps = list.filter(tree.nodes, function(node)
    return node.is_in_procedure and (node.statement == "call" or node.statement == "assignment")
      and not lua_tree.source(tree, node):find("function", 1, true)
  end)
  if #steps == 0 or not run or run.kind ~= "function" or run.last < steps[#steps].last then
    return tree.text
  end
  local probes = list.map(steps, function(step)
    return edit.replacement(step, ('if not %s then c:warn("step at %d") end'):format(
      guards.wrap(lua_tree.source(tree, step)), step.first))
  end)
  probes[#probes + 1] = { first = run.last - 2, last = run.last, text = ' c:sleep("5m") end' }
  local warnings = table.concat(list_warnings(edit.apply(tree.text, probes)))
  return edit.apply(tree.text, list.map(steps, function(step)
    return warnings:find(('"step at %d"'):format(step.first), 1, true)
      and edit.replacement(step, guards.wrap(lua_tree.source(tree, step)))
  end))
end

return guards

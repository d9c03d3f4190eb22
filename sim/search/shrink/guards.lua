-- Adds and removes guards. A guard is a pcall around a recorded call, which lets the scenario continue when the
-- file, node or attacker that the call needs has been removed.
local edit = require "sim.search.shrink.edit"
local list = require "sim.base.lua.list"
local lua_tree = require "sim.search.shrink.lua_tree"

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

return guards

-- Decides which parts of a scenario the shrinker may remove or change.
--
-- The scenario's own checks are never edited ("frozen"), because a changed check could fail for any reason.
local edit = require "sim.search.shrink.edit"
local lua_tree = require "sim.search.shrink.lua_tree"
local native = require "sim.search.shrink.native"

local units = {}

---@class shrink.Node
---@field call_kind? string the kind of a call in the scenario API
---@field method? string the name of the subtree's last call that acts on the cluster
---@field acts? boolean the subtree has a call that does more than read state
---@field has_fault? boolean the subtree injects a fault
---@field has_work? boolean the subtree has a call that works, waits or checks
---@field has_check? boolean the subtree has a check
---@field returns_value? boolean the subtree returns something
---@field is_frozen? boolean the node lies within a check, or within a function that only computes a value
---@field is_setting? boolean the node lies within one of SETTINGS
---@field statement_depth integer the number of statements around the node
---@field table_depth integer the number of tables around the node

---@class shrink.Unit: shrink.Edit
---@field node shrink.Node the statement or field that the edit removes

local SUBTREE_FLAGS = { "acts", "has_fault", "has_work", "has_check", "returns_value" }
local REQUIRED_FIELDS = { name = true, about = true, run = true, closing = true }
-- Without these fields the cluster would have the default number of nodes, which may be larger. nodes.lua lowers them.
local CLUSTER_SIZE_FIELDS = { cluster = true, writers = true, readers = true }
-- These fields and calls are removed but not lowered. A lower value is harsher, and could fail a correct program too.
local SETTINGS = {
  expect = true, limit = true, bandwidth = true,
  storage = true, capacity = true, capacities = true, sizeLimit = true, resize = true,
}
-- These words mark the options and configuration keys that are timeouts or intervals.
local TIMER_WORDS = { "timeout", "deadline", "interval", "_seconds", "staleness" }

local function summarize_subtree(node)
  if node.kind == "call" then
    local kind = native.call_kind(node.name)
    node.call_kind = kind
    if kind ~= "look" and kind ~= "time" then node.method = node.name end
    node.acts = node.acts or kind ~= "look" and kind ~= "unknown"
    node.has_fault = node.has_fault or kind == "fault" or kind == "random"
    local is_wait = kind == "wait" and node.name ~= "wait_event" -- wait_event times a fault.
    node.has_work = node.has_work or kind == "work" or is_wait or kind == "judge"
    node.has_check = node.has_check or kind == "judge"
  elseif node.statement == "return" and node.last - node.first >= #"return ;" then
    node.returns_value = true
  end
  if node.parent then node.parent.method = node.parent.method or node.method end
  for _, flag in ipairs(SUBTREE_FLAGS) do
    if node[flag] and node.parent then node.parent[flag] = true end
  end
end

local function inherit_parent_attributes(node, parent)
  local is_predicate = parent.kind == "function" and parent.returns_value and not parent.acts
  node.is_frozen = parent.is_frozen or parent.call_kind == "judge" or is_predicate
  node.is_setting = parent.is_setting or SETTINGS[parent.name]
  node.statement_depth = (parent.statement_depth or 0) + (parent.kind == "statement" and 1 or 0)
  node.table_depth = (parent.table_depth or 0) + (parent.kind == "table" and 1 or 0)
end

--- Parses a scenario and annotates each node with the shrink.Node fields above. A text that does not parse gets a tree
--- without nodes, so that every shrinking pass leaves it unchanged.
---@param text string
---@return shrink.Tree
function units.analyze(text)
  local tree = lua_tree.parse(text) or { text = text, nodes = {} }
  for index = #tree.nodes, 1, -1 do summarize_subtree(tree.nodes[index]) end
  for _, node in ipairs(tree.nodes) do inherit_parent_attributes(node, node.parent or {}) end
  return tree
end

--- Returns whether the shrinker may reduce a literal. Timeouts and intervals are excluded: a shorter timeout fails any
--- wait, and a shorter interval means more work. If the scenario has its own checks, only literals in calls that do
--- more than read state, in loops and in `return` statements may be reduced.
---@param tree shrink.Tree
---@param literal shrink.Node
---@return boolean
function units.is_amount(tree, literal)
  local owner = assert(literal.parent)
  local is_key = tree.text:find("^%] =", literal.last + 1) -- as in `f[3] = c:flush()`
  if literal.is_frozen or literal.is_setting or is_key then return false end
  if owner.call_kind == "wait" or owner.name == "every" then return false end
  local key = owner.kind == "field" and tree.text:sub(owner.first, literal.first - 1):lower() or ""
  for _, word in ipairs(TIMER_WORDS) do
    if key:find(word, 1, true) then return false end
  end
  if not tree.nodes[1].has_check then return true end
  while owner.kind ~= "call" and owner.kind ~= "statement" do owner = assert(owner.parent) end
  if owner.kind == "call" then return owner.call_kind ~= "look" and owner.call_kind ~= "unknown" end
  return owner.statement == "loop" or owner.statement == "return"
end

--- Returns the time in nanoseconds if the node is a number and the first argument of c:at.
---@param tree shrink.Tree
---@param node shrink.Node
---@return integer?
function units.scheduled_ns(tree, node)
  local call = node.kind == "number" and node.parent
  if not (call and call.name == "at" and call.kind == "call" and call[1] == node) then
    return nil
  end
  local seconds = tonumber(lua_tree.source(tree, node)) or 0
  return math.tointeger((seconds * 1e9 + 0.5) // 1) or 0
end

--- Returns true for a declaration like `local a, b` or `local a = {}` whose variable is used later. Removing such a
--- declaration would turn the variable into a global.
local function is_needed_declaration(tree, node)
  if node.statement ~= "local" then return false end
  local names, rest = lua_tree.source(tree, node):match("^local([^=(]*)(.*)")
  if rest ~= "" and rest ~= "= {}" then return false end
  for name in names:gmatch("[%w_]+") do
    if tree.text:find(name, node.last + 1, true) then return true end
  end
  return false
end

--- Returns the outermost syntax nodes that `is_unit` accepts, except those inside the scenario's checks (`is_frozen`).
local function find_removable_units(tree, is_unit)
  local found, node = {}, tree.nodes[1]
  while node do
    if not node.is_frozen and node.statement ~= "return" and is_unit(node) then
      found[#found + 1] = edit.removal(tree.text, node.first, node.last)
      found[#found].node = node
      node = tree.nodes[node.after]
    else
      node = tree.nodes[node.index + 1]
    end
  end
  return found
end

--- Returns the statements that inject faults and do nothing else. If a statement keeps the result of its fault, only
--- the call is removed: `local n = c:node(id):replace{}` becomes `local n = c:node(id)`, and the scenario runs on.
---@param tree shrink.Tree
---@return shrink.Unit[]
function units.faults(tree)
  local faults = find_removable_units(tree, function(node)
    return node.kind == "statement" and node.has_fault and not node.has_work
  end)
  for _, fault in ipairs(faults) do
    local statement, call = fault.node, fault.node[#fault.node]
    local keeps_result = statement.statement == "local" or statement.statement == "assignment"
    if keeps_result and call.call_kind == "fault" and call.last == statement.last then
      local colon = edit.skip_back(tree.text, call.first, "[^:]")
      local removal = edit.removal(tree.text, colon, call.last)
      fault.first, fault.last = removal.first, removal.last
    end
  end
  return faults
end

--- Returns true if the statement is all that a nested block does. The enclosing statement is then removed instead.
local function is_whole_body(node)
  local outer = node.parent
  while outer and outer.kind ~= "statement" do outer = outer.parent end
  return #node.parent == 1 and outer and outer.statement == "call"
end

---@param tree shrink.Tree
---@param depth integer the number of statements around those to return
---@return shrink.Unit[]
function units.statements(tree, depth)
  return find_removable_units(tree, function(node)
    return node.kind == "statement" and node.statement_depth == depth
      and not is_needed_declaration(tree, node) and not is_whole_body(node)
  end)
end

---@param tree shrink.Tree
---@param depth integer 0 for the fields of the outermost tables
---@return shrink.Unit[]
function units.fields(tree, depth)
  return find_removable_units(tree, function(node)
    return node.kind == "field" and node.table_depth == depth + 1
      and not (node.parent == tree.returned and REQUIRED_FIELDS[node.name])
      and not CLUSTER_SIZE_FIELDS[node.name]
      -- Without `expect.judge`, a known defect of Arc could take the place of the failure.
      and not lua_tree.source(tree, node):find("%f[%w_]judge =")
  end)
end

return units

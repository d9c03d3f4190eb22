-- Decides which parts of a scenario the shrinker may remove or change.
--
-- A unit is "milder" if the scenario cannot be harsher without it. Other units, such as the end of a fault, a wait or a
-- timeout, may go only if the events of the run stay the same (search.lua).
--
-- Checks and `expect` are never edited ("frozen"), because they could then fail for any reason. A "procedure" is a
-- concurrent function that makes a lasting change. It is removed only as a whole, because its steps undo each other.
local edit = require "sim.tools.search.shrink.edit"
local effects = require "sim.tools.search.shrink.effects"
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local native = require "sim.tools.search.shrink.native"

local units = {}

---@class shrink.Node
---@field call_kind? string the kind of a call in the scenario API
---@field method? string the name of the subtree's last call that acts on the cluster
---@field acts? boolean the subtree has a call that does more than read state
---@field has_fault? boolean the subtree begins a fault
---@field first_fault? "begins"|"ends" the effect of the subtree's first fault call
---@field has_change? boolean the subtree makes a lasting change, outside of procedures
---@field is_procedure? boolean the call starts a procedure
---@field is_concurrent? boolean the node lies within a concurrent function
---@field is_in_procedure? boolean
---@field is_pause? boolean the subtree sleeps or waits, and the following statement is delayed by that
---@field has_work? boolean the subtree has a call that works, waits or checks
---@field returns_value? boolean the subtree returns something
---@field is_frozen? boolean the node lies within a check or `expect`, or within a function that only computes a value
---@field statement_depth integer the number of statements around the node
---@field table_depth integer the number of tables around the node

---@class shrink.Unit: shrink.Edit
---@field node shrink.Node the statement or field that the edit removes
---@field is_milder? boolean

local SUBTREE_FLAGS = { "acts", "has_fault", "has_work", "has_change", "is_pause", "returns_value" }
-- These statements can define a function or a module. That is not a fault, although statements within it may be.
local DEFINITIONS = { ["local"] = true, assignment = true, other = true }
local REQUIRED_FIELDS = { name = true, about = true, run = true, closing = true, expect = true }
-- Without these fields the cluster would have the default number of nodes, which may be larger. nodes.lua lowers them.
local CLUSTER_SIZE_FIELDS = { cluster = true, writers = true, readers = true }

local function summarize_call(tree, node)
  local kind = native.call_kind(node.name)
  node.call_kind = kind
  if kind ~= "look" and kind ~= "time" then node.method = node.name end
  node.acts = node.acts or kind ~= "look" and kind ~= "unknown"
  if kind == "fault" or kind == "random" then
    local begins, lasts = effects.of_call(tree, node)
    node.has_fault, node.has_change = begins, lasts
    node.first_fault = begins and "begins" or "ends"
  end
  local is_wait = kind == "wait" and node.name ~= "wait_event" -- wait_event times a fault.
  node.has_work = node.has_work or kind == "work" or is_wait or kind == "judge"
  node.is_pause = kind == "wait" or node.name == "wait" or node.name == "sleep"
  if kind == "time" and node.has_change then
    node.is_procedure, node.has_change, node.has_fault, node.has_work = true, nil, true, nil
  end
end

local function summarize_subtree(tree, node)
  if node.kind == "call" then
    summarize_call(tree, node)
  elseif node.statement == "return" and node.last - node.first >= #"return ;" then
    node.returns_value = true
  end
  if node.parent then
    node.parent.method = node.parent.method or node.method
    node.parent.first_fault = node.first_fault or node.parent.first_fault
  end
  for _, flag in ipairs(SUBTREE_FLAGS) do
    if node[flag] and node.parent then node.parent[flag] = true end
  end
end

local function inherit_parent_attributes(node, parent)
  local is_predicate = parent.kind == "function" and parent.returns_value and not parent.acts
  node.is_frozen = parent.is_frozen or parent.call_kind == "judge" or is_predicate
    or parent.kind == "field" and parent.name == "expect"
  node.is_concurrent = parent.is_concurrent or parent.call_kind == "time"
  node.is_in_procedure = parent.is_in_procedure or parent.is_procedure
  node.statement_depth = (parent.statement_depth or 0) + (parent.kind == "statement" and 1 or 0)
  node.table_depth = (parent.table_depth or 0) + (parent.kind == "table" and 1 or 0)
end

--- Parses a scenario and annotates each node with the shrink.Node fields above. A text that does not parse gets a tree
--- without nodes, so that every shrinking pass leaves it unchanged.
---@param text string
---@return shrink.Tree
function units.analyze(text)
  local tree = lua_tree.parse(text) or { text = text, nodes = {} }
  for index = #tree.nodes, 1, -1 do summarize_subtree(tree, tree.nodes[index]) end
  for _, node in ipairs(tree.nodes) do inherit_parent_attributes(node, node.parent or {}) end
  return tree
end

--- Returns whether the shrinker may reduce a literal: load, the duration of a fault, a sleep before the end of a fault,
--- or the repetitions of a loop that begins faults or works.
---@param tree shrink.Tree
---@param literal shrink.Node
---@return boolean
function units.is_amount(tree, literal)
  local owner = assert(literal.parent)
  if literal.is_frozen or literal.is_in_procedure then return false end
  if owner.statement == "loop" then return owner.first_fault ~= "ends" and not owner.has_change end
  if owner.name ~= "sleep" then return effects.is_amount(tree, literal) end
  local following = tree.nodes[owner.parent.after] or {}
  return following.parent == owner.parent.parent and following.first_fault == "ends"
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

--- Returns the outermost syntax nodes that `is_unit` accepts, except frozen ones and the steps of procedures.
local function find_removable_units(tree, is_unit)
  local found, node = {}, tree.nodes[1]
  while node do
    local is_step = node.is_in_procedure and node.kind == "statement"
    if not (node.is_frozen or is_step or node.statement == "return") and is_unit(node) then
      found[#found + 1] = edit.removal(tree.text, node.first, node.last)
      found[#found].node = node
      node = tree.nodes[node.after]
    else
      node = tree.nodes[node.index + 1]
    end
  end
  return found
end

--- Returns whether evaluating the node begins or schedules a fault. Functions that it only defines do not count.
local function calls_fault(node)
  if node.kind == "call" then return node.has_fault end
  for _, child in ipairs(node) do
    if child.kind ~= "block" and calls_fault(child) then return true end
  end
  return false
end

--- Returns the statements that begin faults and do nothing else. If a statement keeps the result of its fault, only
--- the call is removed: `local n = c:node(id):replace{}` becomes `local n = c:node(id)`, and the scenario runs on.
---@param tree shrink.Tree
---@return shrink.Unit[]
function units.faults(tree)
  local faults = find_removable_units(tree, function(node)
    return node.kind == "statement" and node.has_fault and not node.has_work
      and node.first_fault == "begins" and (not DEFINITIONS[node.statement] or calls_fault(node))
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

--- Returns the statements that the scenario cannot be harsher without.
local function find_milder_statements(tree)
  local is_milder, last_wait, first_act, first_change = {}, {}, math.huge, math.huge
  for _, node in ipairs(tree.nodes) do
    if node.kind == "call" and node.acts and not node.is_pause then
      first_act = math.min(first_act, node.first)
      first_change = math.min(first_change, node.has_change and node.first or math.huge)
    elseif node.kind == "statement" and node.is_pause and node.statement == "call"
      and not node.first_fault and (not node.method or node.method == "wait"
        or native.call_kind(node.method) == "wait") then
      -- A pause may go if there is nothing yet, or nothing new, to wait for.
      local source = node.method and lua_tree.source(tree, node)
      is_milder[node] = node.first < first_act or source and source == last_wait[node.parent]
      last_wait[node.parent] = source or last_wait[node.parent]
    elseif node.kind == "statement" then
      is_milder[node] = node.acts and node.first_fault ~= "ends"
        and not (node.has_change and first_change < node.first) -- It may undo the earlier change.
      last_wait[node.parent] = nil
    end
  end
  return is_milder
end

---@param tree shrink.Tree
---@param depth integer the number of statements around those to return
---@return shrink.Unit[]
function units.statements(tree, depth)
  local is_milder = find_milder_statements(tree)
  local found = find_removable_units(tree, function(node)
    -- An end that does nothing in this run may still be needed by a program without the defect.
    local is_end = node.first_fault == "ends" and node.is_concurrent and node.parent.has_fault
    return node.kind == "statement" and node.statement_depth == depth and not is_end
      and not is_needed_declaration(tree, node) and not is_whole_body(node)
  end)
  for _, unit in ipairs(found) do unit.is_milder = is_milder[unit.node] end
  return found
end

---@param tree shrink.Tree
---@param depth integer 0 for the fields of the outermost tables
---@return shrink.Unit[]
function units.fields(tree, depth)
  local found = find_removable_units(tree, function(node)
    return node.kind == "field" and node.table_depth == depth + 1
      and not (node.parent == tree.returned and REQUIRED_FIELDS[node.name])
      and not CLUSTER_SIZE_FIELDS[node.name]
  end)
  for _, unit in ipairs(found) do unit.is_milder = effects.has_milder_default(tree, unit.node) end
  return found
end

return units

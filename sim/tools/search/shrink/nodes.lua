-- Removes nodes from a scenario's cluster. Nodes are declared by counts and used by ids, so a removal lowers a count
-- and renumbers the later ids of that role throughout the text.
--
-- Only nodes that the scenario does not use are removed. Fewer voters and copies tolerate fewer faults, so the nodes
-- that faults name must also remain a minority.
local edit = require "sim.tools.search.shrink.edit"
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local units = require "sim.tools.search.shrink.units"

local nodes = {}

local ROLES = { "reader", "compactor", "writer" }
local TRIED_NODES_MAX = 12 -- At most this many nodes of a role are removed one by one.

local function find_field(constructor, name)
  for _, field in ipairs(constructor or {}) do
    if field.name == name then return field end
  end
end

--- Adds the default number of readers to a `cluster` table that has none, so that it can be lowered.
---@param source? string
---@return string
function nodes.with_reader_count(source)
  local tree = assert(lua_tree.parse("return " .. (source or "{}")))
  if source and find_field(tree.returned, "readers") then return source end
  return source and source ~= "{}" and (source:gsub("^{", "{ readers = 3,")) or "{ readers = 3 }"
end

--- Returns the edits that remove the role's ids from `first` to `last`, or nil if the scenario uses one of them.
local function renumber(tree, role, first, last)
  local edits, is_used = {}, false
  for _, node in ipairs(tree.nodes) do
    local source = node.kind == "string" and lua_tree.source(tree, node) or ""
    local is_removed = false
    local renamed = source:gsub("%f[%w_/-]" .. role .. "%-(%d+)", function(digits)
      local number = tonumber(digits)
      is_removed = is_removed or number >= first and number <= last
      return number > last and ("%s-%.0f"):format(role, number - (last - first + 1)) or nil
    end)
    if is_removed and tree.text:find("^%] =", node.last + 1) then -- Its settings go with it.
      edits[#edits + 1] = edit.removal(tree.text, node.parent.first, node.parent.last)
    elseif is_removed or renamed ~= source then
      is_used = is_used or is_removed or node.is_frozen
      edits[#edits + 1] = edit.replacement(node, renamed)
    end
  end
  return not is_used and edits or nil
end

local function count_least_nodes(tree)
  local is_named, count = {}, 0
  for _, fault in ipairs(units.faults(tree)) do
    for id in lua_tree.source(tree, fault.node):gmatch("%f[%w]%a+%-%d+") do
      count, is_named[id] = count + (is_named[id] and 0 or 1), true
    end
  end
  return 2 * math.max(count, tree.nodes[1].has_fault and 1 or 0) + 1
end

--- A range such as "2..5" counts as its upper end.
local function declared_count(tree, literal)
  local digits = literal and lua_tree.source(tree, literal):match('(%d+)"?$')
  return digits and math.tointeger(tonumber(digits))
end

local function add_variants(variants, tree, role, literal, spare_count)
  local count = declared_count(tree, literal) or 0
  local function add(first, last)
    local edits = first <= last and renumber(tree, role, first, last)
    if not edits then return end
    edits[#edits + 1] = edit.replacement(literal, tostring(count - (last - first + 1)))
    table.sort(edits, function(left, right) return left.first < right.first end)
    variants[#variants + 1] = edit.apply(tree.text, edits)
  end
  local most = math.min(spare_count, role == "writer" and count - 1 or count)
  if most <= 0 then return end
  add(count - most + 1, count)
  add(count - most // 2 + 1, count)
  for removed = count, math.max(count - TRIED_NODES_MAX + 1, 1), -1 do add(removed, removed) end
end

--- Returns variants of the scenario that declare fewer nodes.
---@param tree shrink.Tree
---@return string[]
function nodes.fewer(tree)
  local cluster, variants, literals = lua_tree.returned_field(tree, "cluster"), {}, {}
  if not cluster then return variants end
  local spare_count = -count_least_nodes(tree)
  for _, role in ipairs(ROLES) do
    literals[role] = (find_field(cluster[1], role .. "s") or {})[1]
    local default = role == "writer" and 1 or 0
    spare_count = spare_count + (declared_count(tree, literals[role]) or default)
  end
  for _, role in ipairs(ROLES) do
    add_variants(variants, tree, role, literals[role], spare_count)
  end
  return variants
end

return nodes

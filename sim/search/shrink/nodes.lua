-- Removes nodes from a scenario's cluster. Nodes are declared by counts and used by ids, so a removal lowers a count
-- and renumbers the later ids of that role throughout the text.
local edit = require "sim.search.shrink.edit"
local lua_tree = require "sim.search.shrink.lua_tree"

local nodes = {}

local ROLES = { "reader", "compactor", "writer" }
local TRIED_NODES_MAX = 12 -- At most this many nodes of a role are removed or merged one by one.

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

--- Returns the edits that lower the role's ids above `removed` by one, or nil if one of them is within a check.
local function renumber(tree, role, removed)
  local edits = {}
  for _, node in ipairs(tree.nodes) do
    local source = node.kind == "string" and lua_tree.source(tree, node) or ""
    local renamed = source:gsub("%f[%w_/-]" .. role .. "%-(%d+)", function(number)
      return tonumber(number) > removed and ("%s-%.0f"):format(role, tonumber(number) - 1) or nil
    end)
    if renamed ~= source then
      if node.is_frozen then return nil end
      edits[#edits + 1] = edit.replacement(node, renamed)
    end
  end
  return edits
end

local function add_variants(variants, tree, role, literal)
  local function add(count, removed)
    local edits = renumber(tree, role, removed)
    if not edits then return end
    edits[#edits + 1] = count and edit.replacement(literal, tostring(count))
    table.sort(edits, function(left, right) return left.first < right.first end)
    variants[#variants + 1] = #edits > 0 and edit.apply(tree.text, edits) or nil
  end
  -- A range such as "2..5" counts as its upper end.
  local digits = literal and lua_tree.source(tree, literal):match('(%d+)"?$')
  local count = math.tointeger(tonumber(digits or "0")) or 0
  local least = role == "writer" and 1 or 0
  if count > least then
    add(least, math.huge)
    add(count // 2, math.huge)
    for removed = count, math.max(count - TRIED_NODES_MAX + 1, 1), -1 do add(count - 1, removed) end
  end
  -- One node may be able to play the parts of two, such as those of a declared node and an added one.
  for merged = TRIED_NODES_MAX, 1, -1 do add(nil, merged) end
end

--- Returns variants of the scenario that declare or use fewer nodes.
---@param tree shrink.Tree
---@return string[]
function nodes.fewer(tree)
  local cluster, variants = lua_tree.returned_field(tree, "cluster"), {}
  for _, role in ipairs(ROLES) do
    add_variants(variants, tree, role, (find_field(cluster and cluster[1], role .. "s") or {})[1])
  end
  return variants
end

return nodes

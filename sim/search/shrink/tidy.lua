-- Cleans up after removals: trailing commas, empty tables and blank lines.
local edit = require "sim.search.shrink.edit"
local lua_tree = require "sim.search.shrink.lua_tree"
local units = require "sim.search.shrink.units"

--- Returns the edit that a table constructor needs, if any.
local function table_cleanup_edit(tree, node)
  local source, parent = lua_tree.source(tree, node), node.parent
  if #node == 0 then
    local is_only_argument = parent.kind == "call" and parent.first + #parent.name == node.first
    local empty = is_only_argument and "()" or "{}"
    return source ~= empty and edit.replacement(node, empty) or nil
  end
  local at, byte = edit.skip_back(tree.text, node.last - 1, " ")
  if byte ~= "," or source:find("\n", 1, true) then return nil end
  return { first = at, last = node.last - 1, text = " " }
end

---@param text string
---@return string
return function(text)
  repeat -- An edit can bring the enclosing table onto one line.
    local tree, edits = units.analyze(text), {}
    for _, node in ipairs(tree.nodes) do
      if node.kind == "table" then edits[#edits + 1] = table_cleanup_edit(tree, node) end
    end
    table.sort(edits, function(left, right) return left.first < right.first end)
    text = edit.apply(text, edits)
  until #edits == 0
  local lines = {}
  for line in text:gsub("[^\n]$", "%0\n"):gmatch("([^\n]*)\n") do
    local kept = line:find("[^ \t]") and line .. "\n" or "\n"
    if kept ~= "\n" or lines[#lines] ~= "\n" then lines[#lines + 1] = kept end
  end
  return table.concat(lines)
end

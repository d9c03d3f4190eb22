-- Cleans up after removals: trailing commas, empty tables, unused variables, short blocks and blank lines.
local edit = require "sim.search.shrink.edit"
local lua_tree = require "sim.search.shrink.lua_tree"
local units = require "sim.search.shrink.units"

local ONE_CALL_BLOCK = "(c:at%([%d.]+, function%(%))\n +(%a[^\n]*[)}])\n +end%)"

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

--- Removes the unused names from the declaration that retell.lua writes.
local function drop_unused_variables(text)
  return (text:gsub("\n    local ([%w_, ]+)%f[\n]", function(names)
    local used = {}
    for name in names:gmatch("[%w_]+") do
      local _, count = text:gsub("%f[%w_]" .. name .. "%f[^%w_]", "")
      if count > 1 then used[#used + 1] = name end
    end
    return #used > 0 and "\n    local " .. table.concat(used, ", ") or ""
  end))
end

---@param text string
---@return string
return function(text)
  text = drop_unused_variables(text):gsub(ONE_CALL_BLOCK, "%1 %2 end)")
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

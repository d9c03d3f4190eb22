-- Cleans up after removals: trailing commas, empty tables, unused variables, short blocks and blank lines.
local edit = require "sim.tools.search.shrink.edit"
local lua_tree = require "sim.tools.search.shrink.lua_tree"
local units = require "sim.tools.search.shrink.units"

local ONE_CALL_BLOCK = "(c:at%([%d.]+, function%(%))\n +(%a[^\n]*[)}])\n +end%)"
local SCHEDULED_LINE = "^    c:at%(([%d.]+), .* end%)\n"
local ONE_USE_OF_NODE = "function%(%) local n = (c:node%b()) n(:[%w_]+%b()) end%)"

--- Returns the edit that a table constructor needs, if any.
local function cleanup_edit(tree, node, drops_options)
  local source, parent = lua_tree.source(tree, node), node.parent
  if #node == 0 then
    local is_only_argument = parent.kind == "call" and parent.first + #parent.name == node.first
    local empty = drops_options and is_only_argument and "()" or "{}"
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

--- Appends a line. A c:at on one line moves before any later ones that precede it directly.
local function insert_by_time(lines, line)
  local function time_of(text) return tonumber((text or ""):match(SCHEDULED_LINE)) end
  local at, time = #lines + 1, time_of(line)
  while time and (time_of(lines[at - 1]) or 0) > time do at = at - 1 end
  table.insert(lines, at, line)
end

---@param text string
---@param drops_options boolean writes `f()` for `f{}`, which some calls refuse
---@return string
return function(text, drops_options)
  text = drop_unused_variables(text):gsub(ONE_CALL_BLOCK, "%1 %2 end)")
  repeat -- An edit can bring the enclosing table onto one line.
    local tree, edits = units.analyze(text), {}
    for _, node in ipairs(tree.nodes) do
      edits[#edits + 1] = node.kind == "table" and cleanup_edit(tree, node, drops_options) or nil
    end
    table.sort(edits, function(left, right) return left.first < right.first end)
    text = edit.apply(text, edits)
  until #edits == 0
  text = text:gsub(ONE_USE_OF_NODE, "function() %1%2 end)")
  local lines = {}
  for line in text:gsub("[^\n]$", "%0\n"):gmatch("([^\n]*)\n") do
    local kept = line:find("[^ \t]") and line .. "\n" or "\n"
    if kept ~= "\n" or lines[#lines] ~= "\n" then insert_by_time(lines, kept) end
  end
  return table.concat(lines)
end

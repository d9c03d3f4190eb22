-- Finds the line on which a scenario assigns a key, for error messages. Lua keeps no line numbers for values.
local key_line = {}

--- Returns the position after the token or comment that begins at `at`.
local function token_end(text, at)
  local quote = text:match("^[\"']", at)
  while quote do
    at = text:find("[\\" .. quote .. "]", at + 1) or #text + 1
    if text:sub(at, at) ~= "\\" then return at + 1 end
    at = at + 1
  end
  local level = text:match("^%[(=*)%[", at) or text:match("^%-%-%[(=*)%[", at)
  if level then return text:match("%]" .. level .. "%]()", at) or #text + 1 end
  return text:match("^%-%-[^\n]*()", at) or text:match("^[%w_]+()", at) or text:match("^==()", at)
    or at + 1
end

--- Iterates over the assignments NAME = and ["NAME"] = . Yields the name, its position and the number of open braces.
local function assignments(text)
  local at, depth = text:find("%S"), 0
  return function()
    local name, name_at, is_quoted
    while at do
      local token_at, after = at, token_end(text, at)
      local token = text:sub(at, after - 1)
      at = text:find("%S", after)
      if token == "=" and name and not is_quoted then return name, name_at, depth end
      if token == "]" and is_quoted then
        is_quoted = false
      elseif not token:find("^%-%-") then
        is_quoted = token:find("^[\"']") ~= nil
        name, name_at = is_quoted and token:sub(2, -2) or token:match("^[%w_]+"), token_at
        depth = depth + (token == "{" and 1 or token == "}" and -1 or 0)
      end
    end
  end
end

--- Follows the parts of a path through nested tables. The last key may contain dots itself.
local function find_nested(text, path)
  local table_depth = 0
  for name, at, depth in assignments(text) do
    if depth < table_depth then return nil end -- The table of the previous part has ended.
    if name == path then return at end
    local part, rest = path:match("^([^.]*)%.(.*)")
    if name == part then path, table_depth = rest, depth end
  end
end

local function find_unique(text, wanted)
  local found
  for name, at in assignments(text) do
    if name == wanted and found then return nil end
    if name == wanted then found = at end
  end
  return found
end

--- Returns " (line 7)" for a key such as "network.latency", or "" if the text assigns it nowhere or in several places.
---@param request { text: string, key: string }
---@return string
function key_line.describe(request)
  local text, path = request.text, request.key:gsub("^scenario%.", "")
  local at = find_nested(text, path) or find_unique(text, path:match("[^.]*$"))
  if not at then return "" end
  local _, line_ends = text:sub(1, at):gsub("\n", "")
  return (" (line %d)"):format(line_ends + 1)
end

return key_line

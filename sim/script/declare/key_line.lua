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

--- Lists the assignments NAME = and ["NAME"] = , each with its position and the number of open braces.
local function list_keys(text)
  local keys, depth = {}, 0
  local name, name_at, is_quoted
  local at = text:find("%S")
  while at do
    local after = token_end(text, at)
    local token = text:sub(at, after - 1)
    if token == "=" and name and not is_quoted then
      keys[#keys + 1], name = { name = name, at = name_at, depth = depth }, nil
    elseif token == "]" and is_quoted then
      is_quoted = false
    elseif not token:find("^%-%-") then
      is_quoted = token:find("^[\"']") ~= nil
      name, name_at = is_quoted and token:sub(2, -2) or token:match("^[%w_]+"), at
      depth = depth + (token == "{" and 1 or token == "}" and -1 or 0)
    end
    at = text:find("%S", after)
  end
  return keys
end

--- Follows the parts of a path through nested tables. The last key may contain dots itself.
local function find_nested(keys, path)
  local depth = 0
  for _, key in ipairs(keys) do
    if key.depth < depth then return nil end -- The table of the previous part has ended.
    if key.name == path then return key end
    local part, rest = path:match("^([^.]*)%.(.*)")
    if key.name == part then path, depth = rest, key.depth end
  end
end

local function find_unique(keys, name)
  local found
  for _, key in ipairs(keys) do
    if key.name == name and found then return nil end
    if key.name == name then found = key end
  end
  return found
end

--- Returns " (line 7)" for a key such as "network.latency", or "" if the text assigns it nowhere or in several places.
---@param request { text: string, key: string }
---@return string
function key_line.describe(request)
  local keys, path = list_keys(request.text), request.key:gsub("^scenario%.", "")
  local key = find_nested(keys, path) or find_unique(keys, path:match("[^.]*$"))
  if not key then return "" end
  local _, line_ends = request.text:sub(1, key.at):gsub("\n", "")
  return (" (line %d)"):format(line_ends + 1)
end

return key_line

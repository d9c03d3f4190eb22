-- Builds pieces of the Lua source of a scenario. Strings must have been escaped, so they hold no control characters.
local list = require "sim.import.list"

local source = {}

--- Returns the literal of a string, an integer or a boolean.
---@param value string|integer|boolean
---@return string
function source.literal(value)
  if type(value) ~= "string" then return tostring(value) end
  return '"' .. value:gsub('["\\]', "\\%0") .. '"'
end

--- Returns a duration such as 1h2m3.5s, without quotation marks.
function source.duration(ms)
  local hours, minutes = ms // 3600000, ms // 60000 % 60
  local seconds, tenths = ms // 1000 % 60, ms // 100 % 10
  local text = (hours > 0 and hours .. "h" or "") .. (minutes > 0 and minutes .. "m" or "")
  if tenths > 0 then return ("%s%d.%ds"):format(text, seconds, tenths) end
  return (seconds > 0 or text == "") and text .. seconds .. "s" or text
end

--- Appends "key = code" to the fields of a table, unless `code` is nil.
---@param fields string[]
---@param key string
---@param code string?
function source.put(fields, key, code)
  if code then list.add(fields, key .. " = " .. code) end
end

--- Returns a table constructor, or nil if there are no fields.
---@param fields string[]
---@return string?
function source.table(fields)
  return #fields > 0 and "{ " .. table.concat(fields, ", ") .. " }" or nil
end

---@param texts string[]
---@return string?
function source.strings(texts)
  return source.table(list.map(texts, source.literal))
end

--- Returns a function that appends formatted text, and one that returns all text so far.
---@return fun(format: string, ...: any) write
---@return fun(): string result
function source.buffer()
  local parts = {}
  return function(format, ...) list.add(parts, format:format(...)) end,
    function() return table.concat(parts) end
end

return source

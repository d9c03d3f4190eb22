-- Passes a value from a worker process to its parent, as a Lua expression. Unlike JSON, that can hold any bytes.
local serial = {}

--- The metatable of a JSON object lists its keys (sim/base/lua/json.lua), so it is kept.
---@param value any
---@return string
function serial.encode(value)
  if type(value) ~= "table" then return ("%q"):format(value) end
  local fields, keys = {}, getmetatable(value)
  for key, item in next, value do
    fields[#fields + 1] = ("[%q]=%s"):format(key, serial.encode(item))
  end
  local text = "{" .. table.concat(fields, ",") .. "}"
  return keys and ("object(%s,%s)"):format(text, serial.encode(keys)) or text
end

--- Returns nil if the text is empty or incomplete.
---@param text string
---@return any
function serial.decode(text)
  local read = load("return " .. text, "=worker", "t", { object = setmetatable })
  return read and read()
end

return serial

-- Access to JSON documents that the host has converted to tables.
--
-- An array is a sequence, in which null is false. An object is a table whose metatable lists its keys in document
-- order; a member that is null is listed there but reads as nil. Integers and reals keep their Lua subtypes.
local json = {}

---@param value any
---@return boolean
function json.is_object(value)
  return type(value) == "table" and getmetatable(value) ~= nil
end

---@param value any
---@return boolean
function json.is_array(value)
  return type(value) == "table" and getmetatable(value) == nil
end

local function is_before(left, right)
  if type(left) ~= type(right) then return type(left) < type(right) end
  return left < right
end

--- Returns the keys of an object in document order, or those of another table sorted, numbers first.
---@param value table
---@return any[]
function json.keys(value)
  local keys, number_count = getmetatable(value), 0
  if keys then return keys end
  keys = {}
  for key in next, value do
    keys[#keys + 1] = key
    if type(key) == "number" then number_count = number_count + 1 end
  end
  table.sort(keys, number_count > 0 and number_count < #keys and is_before or nil)
  return keys
end

--- Iterates in the order of json.keys. The host installs this function as the global `pairs`.
---@param value table
---@return fun(): any, any
function json.pairs(value)
  local keys, index = json.keys(value), 0
  return function()
    index = index + 1
    return keys[index], value[keys[index]]
  end
end

return json

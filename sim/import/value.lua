-- Reads the values of Kubernetes objects without trusting their types.
--
-- Values look as sim/base/lua/json.lua describes, with two differences. Null is native.NULL, so that it differs from
-- false and from a missing key. And for YAML, the metatable of an object has the line of its n-th key at index -n.
local json = require "sim.base.lua.json"
local list = require "sim.import.list"
local native = require "sim.import.native"

local value = { is_object = json.is_object, is_array = json.is_array }

--- Returns a member, which may be native.NULL, or nil if `object` is not an object or lacks the key.
function value.member(object, key)
  if type(object) == "table" then return object[key] end
end

--- Returns the value at a path of keys joined by dots, or nil if it is missing or null.
function value.get(object, path)
  local at = 1
  while at <= #path do -- gmatch would allocate 600 bytes at each call.
    if type(object) ~= "table" then return nil end
    local dot = path:find(".", at, true) or #path + 1
    object, at = object[path:sub(at, dot - 1)], dot + 1
  end
  if object ~= native.NULL then return object end
end

function value.has(object, path)
  return value.get(object, path) ~= nil
end

--- Returns a string up to its first zero byte, or nil for any other type.
---@param text any
---@return string?
function value.string(text)
  if type(text) ~= "string" then return nil end
  local zero = text:find("\0", 1, true)
  return zero and text:sub(1, zero - 1) or text
end

--- Returns the string at a path, or "" if there is none.
function value.text(object, path)
  return value.string(value.get(object, path)) or ""
end

--- Returns the string at a path, made safe to print.
function value.name(object, path)
  return native.escape(value.text(object, path))
end

--- Returns the array at a path, or an empty one.
---@param object any
---@param path string
---@return any[]
function value.array(object, path)
  local array = value.get(object, path)
  return json.is_array(array) and array or {}
end

--- Returns the first element with this `name` in the array at a path.
function value.named(object, path, name)
  return list.find(value.array(object, path), function(element)
    return value.text(element, "name") == name
  end)
end

--- Returns the keys of an object in document order, and no keys for any other value.
---@param object any
---@return string[]
function value.keys(object)
  return json.is_object(object) and json.keys(object) or {}
end

--- Returns the place of a key of an object, or `default` if its line is unknown.
---@param object any
---@param key string
---@param default import.Place
---@return import.Place
function value.place(object, key, default)
  local keys = value.keys(object)
  local line = keys[-(list.index_of(keys, key) or 0)] --[[@as integer?]]
  return { file = default.file, line = line ~= 0 and line or default.line }
end

--- Compares two values deeply. A missing value equals nothing.
function value.equals(left, right)
  if type(left) ~= "table" or type(right) ~= "table" then return left ~= nil and left == right end
  if json.is_object(left) ~= json.is_object(right) or #json.keys(left) ~= #json.keys(right) then
    return false
  end
  for key, member in pairs(left) do
    if not value.equals(member, right[key]) then return false end
  end
  return true
end

function value.contains(text, part)
  return text:find(part, 1, true) ~= nil
end

function value.begins(text, prefix)
  return text:sub(1, #prefix) == prefix
end

--- Returns the integer with which a text begins, or 0, like C's strtol.
function value.leading_integer(text)
  return math.min(tonumber(text:match("^%s*([+-]?%d+)") or 0) or 0, math.maxinteger)
end

return value

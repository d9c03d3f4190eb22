-- Reads values as Kubernetes writes them (see also sim/base/lua/json.lua). A path is a list of keys joined by dots. A
-- value that is missing, null or of another type counts as absent.
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"

local value = {}

value.INT32_MAX = 0x7fffffff
value.set_of = list.set_of
--- These keys change with each release of a chart, or with the state of a cluster.
value.VOLATILE = list.set_of [[status helm.sh/chart app.kubernetes.io/version resourceVersion
  generation managedFields uid creationTimestamp]]

local keys_of_path = setmetatable({}, { __index = function(cache, path)
  cache[path] = {}
  for key in path:gmatch("[^.]+") do table.insert(cache[path], key) end
  return cache[path]
end })

---@param object any
---@param path string
---@return any
function value.at(object, path)
  local keys = keys_of_path[path]
  for index = 1, #keys do
    if type(object) ~= "table" then return nil end
    object = object[keys[index]]
  end
  return object
end

---@param object any
---@param path string
---@return boolean
function value.has(object, path) return value.at(object, path) ~= nil end

--- Returns true if the mapping has the key, even if its value is null.
---@param object any
---@param key string
---@return boolean
function value.has_key(object, key)
  if not json.is_object(object) then return false end
  if object[key] ~= nil then return true end
  for _, own in ipairs(json.keys(object)) do
    if own == key then return true end
  end
  return false
end

--- Returns a string up to its first zero byte, and "" for any other value.
---@param text any
---@return string
function value.string(text)
  if type(text) ~= "string" then return "" end
  return text:find("\0", 1, true) and text:match("^[^\0]*") or text
end

--- Returns a string, number or boolean as text, and "" for any other value.
---@param scalar any
---@return string
function value.scalar(scalar)
  if type(scalar) == "number" then return ("%.15g"):format(scalar) end
  return type(scalar) == "boolean" and tostring(scalar) or value.string(scalar)
end

---@param object any
---@param path string
---@return string text "" if it is absent
function value.text(object, path) return value.string(value.at(object, path)) end

--- Returns the text in a form that is safe to show.
---@param object any
---@param path string
---@return string
function value.shown(object, path) return native.printable(value.text(object, path)) end

local EMPTY_LIST, EMPTY_MAP = {}, setmetatable({}, {})

---@param object any
---@param path string
---@return any[] list empty if it is absent; must not be modified
function value.list(object, path)
  local found = value.at(object, path)
  return json.is_array(found) and found or EMPTY_LIST
end

---@param object any
---@param path string
---@return table mapping empty if it is absent; must not be modified
function value.map(object, path)
  local found = value.at(object, path)
  return json.is_object(found) and found or EMPTY_MAP
end

--- Returns the first element that has this text at the path, and its index.
---@param elements any[]
---@param path string
---@param text string
---@return any, integer?
function value.find(elements, path, text)
  for index, element in ipairs(elements) do
    if value.text(element, path) == text then return element, index end
  end
end

--- Returns an empty mapping whose keys keep the order in which value.put adds them.
---@return table
function value.new_map() return setmetatable({}, {}) end

---@param map table
---@param key string
---@param member any
function value.put(map, key, member)
  if map[key] == nil then table.insert(getmetatable(map), key) end
  map[key] = member
end

---@param text string
---@param beginning string
---@return boolean
function value.starts_with(text, beginning) return text:sub(1, #beginning) == beginning end

--- Returns true if the text contains any of the other arguments.
---@param text string
---@param part? string
---@param ... string
---@return boolean
function value.contains(text, part, ...)
  return part ~= nil and (text:find(part, 1, true) ~= nil or value.contains(text, ...))
end

--- Returns true for a value that SOPS has encrypted, or that Argo CD's Vault plugin replaces.
---@param member any
---@return boolean
function value.is_ciphertext(member)
  local text = value.string(member)
  return text:find("^ENC%[") ~= nil or text:find("^<path:.*>$") ~= nil
end

local TENS = { n = -9, u = -6, m = -3, [""] = 0, k = 3, M = 6, G = 9, T = 12, P = 15, E = 18 }
local TWOS = { Ki = 10, Mi = 20, Gi = 30, Ti = 40, Pi = 50, Ei = 60 }

--- Parses a quantity such as "10Gi", "1.5G", "12e6" or "1288490188800m", rounded up to whole bytes.
---@param text string
---@return integer? bytes nil if the text is not a quantity, is negative, or is 8Ei or more
function value.parse_quantity(text)
  local whole, fraction, suffix = text:match("^%+?(%d*)%.?(%d*)(.*)")
  local number = tonumber(whole .. fraction)
  local tens = TWOS[suffix] and 0 or TENS[suffix] or tonumber(suffix:match("^[eE]([+-]?%d%d?)$"))
  local twos = TWOS[suffix] or 0
  if not tens or math.type(number) ~= "integer" or number > math.maxinteger >> twos then
    return nil
  end
  local bytes = number << twos
  for _ = 1, tens - #fraction do
    if bytes > math.maxinteger // 10 then return nil end
    bytes = bytes * 10
  end
  for _ = 1, #fraction - tens do bytes = -(-bytes // 10) end
  return bytes
end

--- Returns the amount of a resource in bytes, or in thousandths of a CPU. Returns nil for an invalid quantity.
---@param resource string
---@param quantity any
---@return number?
function value.parse_amount(resource, quantity)
  local text = value.scalar(quantity)
  if resource ~= "cpu" then return value.parse_quantity(text) end
  return tonumber(text:match("^(.*)m$") or "") or tonumber(text) and tonumber(text) * 1000
    or value.parse_quantity(text) and math.huge
end

return value

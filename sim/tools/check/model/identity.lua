-- Identifies edits by their place and values, without depending on any secret.
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local value = require "sim.tools.import.value"

local identity = {}

--- A key or variable whose name matches one of these patterns in lower case holds a credential.
local CREDENTIALS = { "password$", "passwd$", "%f[%a]pass$", "passphrase$", "token$", "secret$",
  "credentials?$", "[_.-]key$", "apikey$", "accountkey$" }
local SEPARATORS = { '"? *= *', '"?:%f[ "] *' } -- A colon alone may precede the tag of an image.
local ASSIGNED_VALUES = { '"[^"\n]*"', "'[^'\n]*'", "[^%s\"';&?=]+=*" }

--- Returns the 64-bit FNV-1a hash.
local function hash(text)
  local sum = 0xcbf29ce484222325
  for index = 1, #text do sum = (sum ~ text:byte(index)) * 0x100000001b3 end
  return sum
end

local function is_credential(name)
  return list.filter(CREDENTIALS, function(pattern) return name:lower():find(pattern) end)[1] ~= nil
end

--- Removes the passwords of URLs, and the values that a script or a file assigns to credentials.
local function strip_credentials(text)
  local function strip(name) return is_credential("_" .. name) and name or nil end
  for _, separator in ipairs(SEPARATORS) do
    for _, assigned in ipairs(ASSIGNED_VALUES) do
      text = text:gsub("%f[%w_.-]([%w_.-]+)" .. separator .. assigned, strip)
    end
  end
  return (text:gsub("(://[^/:@%s]*:)[^/@%s]*@", "%1"))
end

--- Hashes a value without its credentials and the order of its keys. `name` is the key or variable that holds it.
local function hash_value(member, name)
  if type(member) == "string" then
    return is_credential(name) and 0 or hash(strip_credentials(member))
  end
  if type(member) ~= "table" then return hash(value.scalar(member)) end
  local sum = 0
  for key, child in json.pairs(member) do
    local holder = key == "value" and value.text(member, "name") or tostring(key)
    sum = sum + (value.VOLATILE[key] and 0 or hash(key .. "=" .. hash_value(child, holder)))
  end
  return sum
end

--- Returns a text that identifies an edit. Any value may still hide a password, so both together contribute only 16
--- bits, and those of a Secret none.
---@param edit preflight.Edit
---@return string
function identity.of_edit(edit)
  local place = ("%s %s %s %s"):format(edit.kind, edit.name, edit.path, edit.action)
  if edit.kind == "Secret" then return place end
  local sides = edit.path == "" and { edit.object.value } or { edit.old, edit.new }
  local name = edit.path:match("%[([^]]*)%]%.value$") or edit.path:match("^data%.(.*)")
    or edit.path:match("[^.]*$")
  local both = hash(hash_value(sides[1], name) .. " " .. hash_value(sides[2], name))
  return ("%s %d"):format(place, both % 65521)
end

--- Returns eight hexadecimal digits that depend on neither the order nor the repetitions of the texts.
---@param texts string[]
---@return string
function identity.digest(texts)
  local unique = list.map(list.group(texts, tostring), function(alike) return alike[1] end)
  table.sort(unique)
  local sum = hash(table.concat(unique, "\n"))
  return ("%08x"):format((sum ~ sum >> 32) & 0xffffffff)
end

return identity

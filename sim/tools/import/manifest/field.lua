-- A position in a document, with or without a value. Reading a value marks the field as used, which means simulated;
-- fields/coverage.lua judges all others. An invalid field ends the import.
local json = require "sim.base.lua.json"
local native = require "sim.tools.import.native"
local scenario = require "sim.tools.import.workload.scenario"
local value = require "sim.tools.import.value"

---@class import.Field
---@field document table
---@field parent? import.Field nil for the root
---@field key? string nil for the root and for an element of a list
---@field path string such as "spec.containers[db].env"
---@field value any nil if the field is missing or null
local Field = {}
Field.__index = Field

local PODS_MAX = 2000 -- the most pods that a scenario may have
local SURGE_PERCENT_MAX = 999
local SIZE_UNITS = {
  { "Ti", 1 << 40 }, { "T", 1000000000000 }, { "Gi", 1 << 30 }, { "G", 1000000000 },
  { "Mi", 1 << 20 }, { "M", 1000000 }, { "Ki", 1 << 10 }, { "", 1 },
}

---@param document table
---@return import.Field
function Field.root(document)
  return setmetatable({ document = document, path = "", value = document.value }, Field)
end

local function new_child(parent, key, path, member)
  return setmetatable(
    { document = parent.document, parent = parent, key = key, path = path, value = member }, Field)
end

--- Returns the position of the nearest key that appears in the file.
---@return {file: string, line: integer}
function Field:place()
  local keyed = self ---@type any
  while keyed.parent and (not keyed.key or keyed.value == nil) do keyed = keyed.parent end
  local lines = keyed.parent and getmetatable(keyed.parent.value).lines
  return { file = self.document.file, line = lines and lines[keyed.key] or self.document.line }
end

--- Ends the import with an error at the field's place.
---@param cause string
function Field:refuse(cause)
  local document, line = self.document, self:place().line
  if value.contains(value.string(self.value), "{{") then native.fail(document.file, line) end
  native.fail(document.file, line,
    ("%s %s: %s %s"):format(document.kind, document.name, self.path, cause))
end

---@param key string
---@return import.Field
function Field:child(key)
  if self.value ~= nil and not json.is_object(self.value) then self:refuse("is not a mapping") end
  local name = native.printable(key)
  local path = self.parent and self.path .. "." .. name or name
  return new_child(self, name, path, self.value and self.value[key])
end

---@param path string keys joined by dots
---@return import.Field
function Field:at(path)
  local field = self
  for key in path:gmatch("[^.]+") do field = field:child(key) end
  return field
end

--- Returns the values of a list, which may be missing.
---@return any[]
function Field:list()
  if self.value ~= nil and not json.is_array(self.value) then self:refuse("is not a list") end
  return self.value or {}
end

---@param index any
---@return import.Field
function Field:element(index)
  local member = self:list()[index] or nil
  local name = value.shown(member, "name")
  if name == "" then name = value.shown(member, "metadata.name") end
  local path = ("%s[%s]"):format(self.path, name == "" and index - 1 or name)
  return new_child(self, nil, path, member)
end

--- Returns the elements of a list, or the fields of a mapping.
---@return import.Field[]
function Field:members()
  local members, get = {}, json.is_array(self.value) and self.element or self.child
  for index, key in ipairs(json.keys(self.value)) do members[index] = get(self, key) end
  return members
end

---@return "used"|"partly_used"|nil
function Field:usage() return self.document.marks[self.path] end

--- Marks the field as used, and the fields around it as partly used. Returns its value.
---@return any
function Field:use()
  if self.value == nil then return nil end
  local marks, parent = self.document.marks, self.parent
  marks[self.path] = "used"
  while parent and not marks[parent.path] do
    marks[parent.path], parent = "partly_used", parent.parent
  end
  return self.value
end

-- The following readers mark the field as used. They also append its value to `arguments` as "key = value".

---@param default any
---@param arguments? string[]
---@return any
function Field:number(default, arguments)
  local number = self:use()
  if number == nil then return default end
  if math.type(number) ~= "integer" or number < 0 or number > value.INT32_MAX then
    self:refuse("is not a whole number from 0 to 2147483647")
  end
  if arguments then scenario.add(arguments, self.key, number) end
  return number
end

--- Reads a number of pods, or a percentage such as "25%".
---@param arguments string[]
---@return integer? count_or_percent
function Field:count_or_percent(arguments)
  if self.value == nil then return nil end
  if type(self.value) ~= "string" then
    local count = math.min(self:number(0), PODS_MAX)
    scenario.add(arguments, self.key, count)
    return count
  end
  local percent = tonumber(self:use():match("^(%d%d?%d?)%%$") or "", 10)
  local percent_max = self.key == "maxSurge" and SURGE_PERCENT_MAX or 100
  if not percent or percent > percent_max then
    self:refuse(("is neither a number nor a percentage from 0%% to %d%%"):format(percent_max))
  end
  scenario.add(arguments, self.key, ('"%d%%"'):format(percent))
  return percent
end

--- Reads a field whose value must be one of two words.
---@param first string
---@param second string
---@param arguments string[]
---@return boolean is_second
function Field:choice(first, second, arguments)
  if self.value == first or self.value == second then
    scenario.add(arguments, self.key, scenario.quote(self:use()))
  elseif self.value ~= nil and self.value ~= "" then
    self:refuse(("is neither %s nor %s"):format(first, second))
  end
  return self.value == second
end

--- Reads a quantity such as 10Gi. Returns nothing if it is missing or zero.
---@return integer? bytes, string? lua a string in the largest unit that divides the size
function Field:size()
  local given = self:use()
  if given == nil then return nil end
  local text = type(given) == "number" and ("%.0f"):format(given) or value.string(given)
  local bytes = value.parse_quantity(text)
  if not bytes then self:refuse("is not a Kubernetes quantity below 8Ei, such as 10Gi or 500M") end
  if bytes == 1 and text:find("m") then
    self:refuse("is at most one byte: m means thousandths, M millions")
  end
  for _, unit in ipairs(bytes > 0 and SIZE_UNITS or {}) do
    if bytes % unit[2] == 0 then return bytes, ('"%d%s"'):format(bytes // unit[2], unit[1]) end
  end
end

return Field

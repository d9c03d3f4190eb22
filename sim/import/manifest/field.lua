-- Navigates a manifest and validates its fields. Each field that is imported is marked as taken, and ignored.lua lists
-- all others. That list therefore includes fields that the importer has never heard of.
local Job = require "sim.import.job"
local list = require "sim.import.list"
local native = require "sim.import.native"
local value = require "sim.import.value"

local AMOUNT_MAX = 2000 -- the most pods that a scenario may have
local SURGE_PERCENT_MAX = 999

---@class import.Document One Kubernetes object. Its names are escaped. Most fields exist only for imported kinds.
---@field kind string
---@field name string
---@field namespace string
---@field value table
---@field place import.Place
---@field marks table<string, "taken"|"opened"> by path; a field is opened if it contains one that is taken
---@field is_replaced boolean? a later object has the same kind, namespace and name

---@class import.Field A position in a document, with or without a value.
---@field document import.Document
---@field parent import.Field? nil for the root
---@field key string? nil for the root and for an element of a list
---@field path string such as "spec.containers[db].env"
---@field value any nil if the field is missing or null
local Field = {}
Field.__index = Field

---@param document import.Document
---@return import.Field
function Field.root(document)
  return setmetatable({ document = document, path = "", value = document.value }, Field)
end

local function child(parent, key, path, content)
  if content == native.NULL then content = nil end
  return setmetatable(
    { document = parent.document, parent = parent, key = key, path = path, value = content }, Field)
end

--- Returns the place of the nearest key that exists.
---@return import.Place
function Field:place()
  if not self.parent then return self.document.place end
  if not self.key or self.value == nil then return self.parent:place() end
  return value.place(self.parent.value, self.key, self.document.place)
end

--- Ends the import with an error about this field.
function Field:refuse(cause)
  if value.contains(value.string(self.value) or "", "{{") then
    native.fail(self:place(), native.HELM_ADVICE)
  end
  Job.fail(self:place(), "%s %s: %s %s", self.document.kind, self.document.name, self.path, cause)
end

---- Navigation ----

---@param key string
---@return import.Field
function Field:member(key)
  if self.value ~= nil and not value.is_object(self.value) then self:refuse("is no mapping") end
  local name = native.escape(key)
  return child(self, name, self.parent and self.path .. "." .. name or name,
    value.member(self.value, key))
end

---@param path string keys joined by dots
---@return import.Field
function Field:at(path)
  local field = self
  for key in path:gmatch("[^.]+") do field = field:member(key) end
  return field
end

--- Returns the values of a list, which is empty if the field is missing.
---@return any[]
function Field:values()
  if self.value ~= nil and not value.is_array(self.value) then self:refuse("is no list") end
  return self.value or {}
end

---@param index integer
---@return import.Field
function Field:element(index)
  local content = self:values()[index]
  local name = value.name(content, "name")
  if name == "" then name = value.name(content, "metadata.name") end
  return child(self, nil, ("%s[%s]"):format(self.path, name == "" and index - 1 or name), content)
end

--- Returns the element that has this value, or else a missing one.
---@param content any
---@return import.Field
function Field:find(content)
  local values = self:values()
  return self:element(list.index_of(values, content) or #values + 1)
end

---- Marks ----

---@return "taken"|"opened"|nil
function Field:mark()
  return self.document.marks[self.path]
end

function Field:take()
  if self.value == nil or self:mark() == "taken" then return end
  local marks, ancestor = self.document.marks, self.parent
  marks[self.path] = "taken"
  while ancestor and not ancestor:mark() do
    marks[ancestor.path] = "opened"
    ancestor = ancestor.parent
  end
end

---- Facts: these functions take the field, and all but the first return nil if it is missing ----

---@param content any the meaning of the field
---@return import.Fact
function Field:fact(content)
  local place = self:place()
  self:take()
  return { value = content, file = place.file, line = place.line }
end

---@return import.Fact?
function Field:number()
  if self.value == nil then return nil end
  if math.type(self.value) ~= "integer" or self.value < 0 or self.value > 0x7fffffff then
    self:refuse("is no whole number from 0 to 2147483647")
  end
  return self:fact(self.value)
end

--- Reads a number of pods, or a percentage such as "25%".
---@return import.Fact?
function Field:amount()
  local text = value.string(self.value)
  if not text then return self:number() and self:fact(math.min(self.value, AMOUNT_MAX)) end
  local percent = tonumber(text:match("^(%d%d?%d?)%%$") or "")
  local percent_max = self.key == "maxSurge" and SURGE_PERCENT_MAX or 100
  if not percent or percent > percent_max then
    self:refuse(("is neither a number nor a percentage from 0%% to %d%%"):format(percent_max))
  end
  return self:fact(percent .. "%")
end

--- Reads a quantity as bytes. Zero counts as missing.
---@return import.Fact?
function Field:size()
  if self.value == nil then return nil end
  local text = type(self.value) == "number" and ("%.0f"):format(self.value)
    or value.string(self.value) or ""
  local bytes = native.parse_quantity(text)
  if not bytes then self:refuse("is no quantity of Kubernetes below 8Ei, such as 10Gi or 500M") end
  if bytes == 1 and value.contains(text, "m") then
    self:refuse("is no more than a byte: m means thousandths, M millions")
  end
  self:take()
  return bytes > 0 and self:fact(bytes) or nil
end

--- Reads one of two words. An empty string counts as missing.
---@param first string
---@param second string
---@return import.Fact?
function Field:word(first, second)
  local word = value.string(self.value)
  if self.value == nil or word == "" then return nil end
  if word ~= first and word ~= second then
    self:refuse(("is neither %s nor %s"):format(first, second))
  end
  return self:fact(word)
end

return Field

-- The notation for the validation rules of Kubernetes, and its interpreter.
--
-- A rule is a function of a cursor, or a table. The elements of a table are rules for the same value, and its keys
-- are paths to other values. In a path, `*` stands for each element of a list or mapping, and `a|b` for both fields.
-- `!` follows a required field. An empty string counts as absent, unless `=` follows the field.
--
-- Rules skip a value of the wrong type, which the table of fields reports. Messages never contain a value.
local json = require "sim.base.lua.json"
local native = require "sim.tools.import.native"
local value = require "sim.tools.import.value"

local rule = {}

---@class import.Violation
---@field at import.Cursor
---@field mistake string completes a sentence that begins with the field's path
---@field remedy string
---@field is_doubtful? boolean

--- A position in an object. Unlike an import.Field, it marks nothing and never ends the import.
---@class import.Cursor
---@field value any
---@field parent? import.Cursor
---@field key? string|integer
---@field document table
---@field violations import.Violation[] shared by the cursors of the object
local Cursor = {}
Cursor.__index = Cursor

local VIOLATIONS_MAX = 20 -- for one object

---@param document table
---@param object table
---@return import.Cursor
function rule.root(document, object)
  return setmetatable({ value = object, document = document, violations = {} }, Cursor)
end

---@param key string|integer
---@param ... string|integer keys below it
---@return import.Cursor
function Cursor:child(key, ...)
  local child = setmetatable({ parent = self, key = key, document = self.document,
    violations = self.violations }, Cursor)
  if type(self.value) == "table" then child.value = self.value[key] end
  return ... and child:child(...) or child
end

--- Returns the value at a path below the cursor, or nil if it is absent or an empty string.
---@param path string
---@return any
function Cursor:get(path)
  local found = value.at(self.value, path)
  if found == "" then return nil end
  return found
end

--- Returns the path as in messages, and the line of the nearest key that is in the file.
---@return string, integer
function Cursor:locate()
  local parent = self.parent
  if not parent then return "", self.document.line end
  local path, line = parent:locate()
  local holder, key = parent.value, self.key
  if type(key) == "number" then
    local name = value.shown(self.value, "name") .. value.shown(self.value, "metadata.name")
    path = ("%s[%s]"):format(path, name == "" and key - 1 or name)
    holder, key = self.value, json.is_object(self.value) and json.keys(self.value)[1] or ""
  else
    path = (path == "" and "" or path .. ".") .. native.printable(key --[[@as string]])
  end
  return path, json.is_object(holder) and (getmetatable(holder).lines or {})[key] or line
end

--- Returns the path as in the `field` of a problem, where list indexes begin at 1.
---@return string
function Cursor:dotted_path()
  return (self.parent.parent and self.parent:dotted_path() .. "." or "") .. self.key
end

--- Records a violation. The caller may add fields to the result.
---@param mistake string
---@param remedy string
---@return import.Violation
function Cursor:refuse(mistake, remedy)
  local violation = { at = self, mistake = mistake, remedy = remedy }
  if #self.violations < VIOLATIONS_MAX then table.insert(self.violations, violation) end
  return violation
end

local steps_of = setmetatable({}, { __index = function(cache, path)
  cache[path] = {}
  for names, marks in path:gmatch("([^.!=]+)([!=]*)") do
    local step = { is_required = marks:find("!"), checks_empty = marks:find("=") }
    for name in names:gmatch("[^|]+") do table.insert(step, name) end
    table.insert(cache[path], step)
  end
  return cache[path]
end })

local function walk(at, steps, index, visit)
  local step, holder = steps[index], at.value
  if not step then return rule.apply(at, visit) end
  if type(holder) ~= "table" then return end
  for _, key in ipairs(step[1] == "*" and json.keys(holder) or step) do
    local member = holder[key]
    local is_absent = member == nil or member == "" and step[1] ~= "*" and not step.checks_empty
    if step.is_required and (is_absent or json.is_array(member) and #member == 0) then
      at:child(key):refuse("is missing or empty", ("Set %s."):format(key))
    elseif not is_absent then
      local child = at:child(key)
      -- Kubernetes reads null in a list as an element without fields.
      if member == false and json.is_array(holder) then child.value = value.new_map() end
      walk(child, steps, index + 1, visit)
    end
  end
end

---@param at import.Cursor
---@param rules table|function
function rule.apply(at, rules)
  if type(rules) == "function" then
    rules(at)
    return
  end
  for path, each in pairs(rules) do
    walk(at, type(path) == "string" and steps_of[path] or {}, 1, each)
  end
end

--- Returns the cursors at a path.
---@param at import.Cursor
---@param path string
---@return import.Cursor[]
function rule.find(at, path)
  local found = {}
  walk(at, steps_of[path], 1, function(each) table.insert(found, each) end)
  return found
end

--- Returns a rule that applies `rules` if `test` is true for the cursor.
---@param test fun(at: import.Cursor): any
---@param rules table|function
---@return function
function rule.when(test, rules)
  return function(at) return test(at) and rule.apply(at, rules) end
end

--- Returns a test for rule.when: the field at the path has one of the values. `-` stands for an absent field.
---@param path string
---@param values string separated by `|`
---@return fun(at: import.Cursor): any
function rule.is(path, values)
  local set = value.set_of((values:gsub("|", " ")))
  return function(at) return set[at:get(path) == nil and "-" or value.scalar(at:get(path))] end
end

--- Returns a rule that refuses any value but an empty list.
---@param condition string such as "in a readinessProbe"
---@return function
function rule.forbidden(condition)
  return function(at)
    if json.is_array(at.value) and #at.value == 0 then return end
    at:refuse("is not allowed " .. condition, ("Remove %s."):format(at.key))
  end
end

--- Returns a rule that the values at a path differ, or else the results of `identify` for their cursors.
---@param path string
---@param identify? fun(at: import.Cursor): string
---@return function
function rule.unique(path, identify)
  return function(at)
    local is_seen = {}
    for _, each in ipairs(rule.find(at, path)) do
      local key = identify and identify(each) or value.scalar(each.value)
      if is_seen[key] then each:refuse("repeats an earlier entry", "Change or remove one.") end
      is_seen[key] = key ~= ""
    end
  end
end

--- Returns a rule that a mapping has at most one of the fields, or exactly one.
---@param names string separated by `|`
---@param is_required? boolean
---@return function
function rule.exclusive(names, is_required)
  return function(at)
    local found, listed = rule.find(at, names), names:gsub("|", ", ")
    if found[2] then
      found[2]:refuse(("is set together with %s"):format(found[1].key), "Keep only one of them.")
    elseif is_required and not found[1] and json.is_object(at.value) then
      at:refuse("has none of " .. listed, "Set one of them.")
    end
  end
end

return rule

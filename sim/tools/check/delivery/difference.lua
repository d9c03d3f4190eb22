-- Derives patches from the difference between two models, so that a patch has no value that its fix does not change.
--
-- A strategic merge patch would repeat every element of a list without a merge key, such as `args` or
-- `volumeClaimTemplates`. Changes within such a list therefore go into a JSON patch (RFC 6902).
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"

local difference = {}

---@class preflight.Difference the change of one object
---@field object preflight.Object the object after the change
---@field old? preflight.Object absent if the object is new
---@field spec? table the strategic merge patch of its spec
---@field operations table[] the JSON patch, which applies before `spec`
---@field manual_field? string a field that no patch can change without copying other values

local function are_maps(old, new) return patch.is_map(old) and patch.is_map(new) end

local function are_lists(old, new) return patch.is_list(old) and patch.is_list(new) end

local function child(path, key)
  return path .. "/" .. tostring(key):gsub("~", "~0"):gsub("/", "~1")
end

local function add_operation(found, op, path, value)
  table.insert(found.operations, { op = op, path = path, value = value })
end

--- Makes the JSON patch fail if another element has moved to the position of this one.
local function add_name_test(found, element, path)
  if not patch.is_map(element) then return end
  if element.name then
    add_operation(found, "test", path .. "/name", element.name)
  elseif (element.metadata or {}).name then
    add_operation(found, "test", path .. "/metadata/name", element.metadata.name)
  end
end

--- Replaces a word of `command` or `args` if it is a single assignment. Any other word may be a script with a password.
local function replace_word(found, old, new, path)
  for _, word in ipairs { old, new } do
    if not tostring(word):gsub("^%-%-config=", ""):find("^[%w_.]+=[%w_.:,/-]+$") then
      found.manual_field = path:match("(%a+)/%d+$")
      return
    end
  end
  add_operation(found, "test", path, old)
  add_operation(found, "replace", path, new)
end

local function add_operations(found, old, new, path)
  if patch.are_equal(old, new) then return end
  if are_maps(old, new) then
    for key, member in json.pairs(new) do
      add_operations(found, old[key], member, child(path, key))
    end
    for key, member in json.pairs(old) do
      if member ~= nil and new[key] == nil then add_operation(found, "remove", child(path, key)) end
    end
  elseif are_lists(old, new) and #new == #old then
    for index, element in ipairs(new) do
      local at = child(path, index - 1)
      if not patch.are_equal(old[index], element) then add_name_test(found, old[index], at) end
      add_operations(found, old[index], element, at)
    end
  elseif are_lists(old, new) then
    local kept_count = 0
    for _, element in ipairs(old) do
      if patch.are_equal(element, new[kept_count + 1]) then
        kept_count = kept_count + 1
      else
        add_operation(found, "remove", child(path, kept_count))
      end
    end
    for index = kept_count + 1, #new do add_operation(found, "add", path .. "/-", new[index]) end
  elseif path:find("/args/%d+$") or path:find("/command/%d+$") then
    replace_word(found, old, new, path)
  elseif new ~= nil then
    add_operation(found, "add", path, new)
  end
end

local merge_patch

--- Returns the patch of a list with a merge key. kubectl and kustomize move the variables of a patch to the front, so
--- the patch also names, without their values, the variables that those refer to.
local function merge_patch_of_list(found, old, new, path, key)
  local changes, is_unchanged, is_referred = {}, {}, {}
  for _, element in ipairs(old) do is_unchanged[element] = true end
  for position = #new, 1, -1 do
    local element, change = new[position] or {}, nil
    if not is_unchanged[new[position]] then
      local index, before = patch.find(old, key, element[key])
      local at, count = child(path, (index or 0) - 1), #found.operations
      change = merge_patch(found, before, element, at)
      if #found.operations > count then
        table.insert(found.operations, count + 1,
          { op = "test", path = child(at, key), value = element[key] })
      end
      -- A variable may have moved behind the one that it refers to, and be the same otherwise.
      change = change or tostring(element.value):find("$(", 1, true) and { name = element.name }
    end
    if change or is_referred[element[key]] then
      for name in tostring(element.value):gmatch("%$%(([^()]*)%)") do is_referred[name] = true end
      table.insert(changes, 1, patch.merge(change, { [key] = element[key] }, true))
    end
  end
  for _, element in ipairs(new) do is_unchanged[element] = false end
  for _, element in ipairs(old) do
    if is_unchanged[element] and not patch.find(new, key, element[key]) then
      table.insert(changes, 1, { [key] = element[key], ["$patch"] = "delete" })
    end
  end
  return changes[1] and changes
end

--- Returns the strategic merge patch, or nil if it would be empty. Adds what that cannot express to `found`.
function merge_patch(found, old, new, path)
  local key = path:match("[^/]*$")
  if patch.are_equal(old, new) then return nil end
  if new == nil then return patch.NULL end
  if key == "selector" and old then -- kubectl replaces the selector of a budget, but kustomize merges it.
    add_operation(found, "add", path, new)
  elseif type(old) == "string" and type(new) ~= "string" then -- kustomize would keep the quotes.
    add_operation(found, "add", path, new)
  elseif are_maps(old, new) then
    local changes = {}
    for _, side in ipairs { old, new } do
      for name in json.pairs(side) do
        if side == new or new[name] == nil then
          changes[name] = merge_patch(found, old[name], new[name], child(path, name))
        end
      end
    end
    return next(changes) and changes
  elseif patch.MERGE_KEYS[key] and are_lists(old or {}, new) then
    return merge_patch_of_list(found, old or {}, new, path, patch.MERGE_KEYS[key])
  elseif are_lists(old, new) and #old > 0 then
    add_operations(found, old, new, path)
  else
    return new
  end
end

--- Returns what identifies an object in a cluster.
---@param value table
---@return string
function difference.key(value)
  local metadata = patch.is_map(value.metadata) and value.metadata or {}
  return ("%s\n%s\n%s"):format(value.kind, metadata.namespace or "", metadata.name)
end

--- Returns the objects of a model by difference.key. Of two with one key, the later replaces the earlier.
---@param model preflight.Model
---@return table<string, preflight.Object>
function difference.by_key(model)
  local objects = {}
  for _, object in ipairs(model.objects) do objects[difference.key(object.value)] = object end
  return objects
end

--- Returns the objects that differ. A new object with the name of an existing one becomes a patch of that one.
---@param before preflight.Model
---@param after preflight.Model
---@return preflight.Difference[]
function difference.between(before, after)
  local old_objects, new_objects = difference.by_key(before), difference.by_key(after)
  return list.map(after.objects, function(object)
    local key = difference.key(object.value)
    local found = { object = object, old = old_objects[key], operations = {} }
    if new_objects[key] ~= object then return nil end
    if not found.old then return found end
    found.spec = merge_patch(found, found.old.value.spec, object.value.spec, "/spec")
    return (found.spec or found.operations[1] or found.manual_field) and found
  end)
end

return difference

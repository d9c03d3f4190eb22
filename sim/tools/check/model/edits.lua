-- Lists the edits that turn one set of manifests into another, and undoes single ones.
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local patch = require "sim.tools.check.model.patch"

local edits = {}

---@class preflight.Edit
---@field kind string that of the object
---@field name string
---@field path string such as "spec.template.spec.containers[db].image"; "" for the whole object
---@field action "added"|"removed"|"changed"
---@field before? string the old value, if it is safe to print
---@field after? string
---@field file string the place in the new manifests, or that of a removed object in the old ones
---@field line integer
---@field keys any[] lead from the list of the new objects to the value
---@field old any
---@field new any
---@field object preflight.Object the new one, unless it is removed
---@field use? import.Use that of the object on either side
---@field is_frozen? boolean the old object is `immutable`

local PAIRS_MAX = 10000 -- Longer lists without names are compared as a whole.

--- These fields hold no credentials. Of any other, only booleans are printed.
local PUBLIC = { "Seconds$", "Threshold$", "[rR]eplicas$", "%.minAvailable$", "%.maxUnavailable$",
  "%f[%a]port$", "Port$", "Policy$", "%.image$", "%.storage$", "%.cpu$", "%.memory$",
  "%.mountPath$", "%.serviceName$", "%.topologyKey$", "%.selector%.", "%.runAsUser$",
  "%.partition$", "%.type$", "%.sizeLimit$", "%.medium$" }

local function show(edit, member)
  local text = type(member) ~= "table" and member ~= nil and edit.kind ~= "Secret"
    and tostring(member)
  for _, pattern in ipairs(edit.path:find("^spec%.") and PUBLIC or {}) do
    if text and edit.path:find(pattern) then return text end
  end
  return (text == "true" or text == "false") and text or nil
end

local function name_of(member)
  if not patch.is_map(member) then return nil end
  local name = member.name or patch.is_map(member.metadata) and member.metadata.name
  return type(name) == "string" and name or nil
end

--- Returns "KIND/NAME". Manifests may omit the namespace, so it is not a part of this key.
---@param object preflight.Object
---@return string
function edits.key(object) return ("%s/%s"):format(object.value.kind, name_of(object.value)) end

--- Returns the objects of a model by edits.key. Those in the namespace of its pods override others.
---@param model preflight.Model
---@return table<string, preflight.Object>
function edits.by_key(model)
  local objects = {}
  for _, object in ipairs(model.objects) do
    local key, metadata = edits.key(object), object.value.metadata
    local is_own = patch.is_map(metadata) and metadata.namespace == model.workloads[1].namespace
    objects[key] = not is_own and objects[key] or object
  end
  return objects
end

--- Returns the position of each element by its name, or nil unless all have different names.
local function index_names(elements)
  local positions = {}
  for index, element in ipairs(elements) do
    local name = name_of(element)
    if not name or positions[name] then return nil end
    positions[name] = index
  end
  return positions
end

local function add(found, object, keys, path, old, new)
  local edit = { kind = object.value.kind, name = name_of(object.value) or "", path = path,
    action = old == nil and "added" or new == nil and "removed" or "changed", keys = keys,
    old = old, new = new, object = object, file = object.file,
    line = native.line_of(object, table.concat(keys, ".", 3)) }
  edit.before, edit.after = show(edit, old), show(edit, new)
  found[#found + 1] = edit
end

--- An empty list means the same as none, but an empty mapping, such as a selector, need not.
local function is_void(path, member)
  return patch.is_list(member) and member[1] == nil and not path:find("%]$")
end

local function has_equal(elements, element)
  return list.filter(elements, function(other) return patch.are_equal(other, element) end)[1] ~= nil
end

--- The order of rules and entries means nothing, but that of a command's words does.
local function is_permutation(old, new)
  if #old ~= #new or #old * #new > PAIRS_MAX or not patch.is_map(old[1]) then return false end
  for at = 1, #old do
    if not (has_equal(new, old[at]) and has_equal(old, new[at])) then return false end
  end
  return true
end

local function compare(found, object, keys, path, old, new)
  if patch.are_equal(old, new) or not (old and new) and is_void(path, old or new) then return end
  -- In a rule of a NetworkPolicy, an empty list allows everything, so its first element is no mere addition.
  if path:find("gress%[%d+%]%.%l+$") and is_void(path, old) then old = nil end
  local is_emptied = path == "spec.selector" and patch.is_map(new) and not json.keys(new)[1]
  if is_emptied and old then new = nil end
  local count, is_explained = #found, false
  local function descend(key, suffix, before, after)
    compare(found, object, table.move({ key }, 1, 1, #keys + 1, { table.unpack(keys) }),
      (path .. suffix):gsub("^%.", ""), before, after)
  end
  -- Each label, and each kind of affinity, is an edit of its own.
  if (path:find("metadata%.%l+s$") or path:find("%.affinity$") or path:find("%.nodeAffinity$"))
    and patch.is_map(old or new) then
    old, new = old or setmetatable({}, {}), new or setmetatable({}, {})
  end
  if patch.is_map(old) and patch.is_map(new) then
    is_explained = true
    for key, member in json.pairs(new) do descend(key, "." .. key, old[key], member) end
    for key, member in json.pairs(old) do
      if new[key] == nil then descend(key, "." .. key, member, nil) end
    end
  elseif patch.is_list(old) and patch.is_list(new) then
    local before, after = index_names(old), index_names(new)
    if before and after then
      is_explained = patch.are_equal(before, after)
      for name, at in pairs(after) do
        descend(at, "[" .. name .. "]", old[before[name]], new[at])
      end
      for name, at in pairs(before) do
        if not after[name] then
          descend(math.min(at, #new + 1), "[" .. name .. "]", old[at], nil)
        end
      end
    elseif is_permutation(old, new) then
      return
    elseif #old == #new then
      is_explained = true
      for at = 1, #new do descend(at, ("[%d]"):format(at - 1), old[at], new[at]) end
    elseif #old * #new <= PAIRS_MAX then
      for at, element in ipairs(new) do
        if not has_equal(old, element) then descend(at, ("[%d]"):format(at - 1), nil, element) end
      end
      for at, element in ipairs(old) do
        if not has_equal(new, element) then
          descend(math.min(at, #new + 1), ("[%d]"):format(at - 1), element, nil)
        end
      end
    end
  end
  if #found == count and not is_explained then add(found, object, keys, path, old, new) end
end

---@param old preflight.Model
---@param new preflight.Model
---@return preflight.Edit[]
function edits.between(old, new)
  local found, before, after = {}, edits.by_key(old), edits.by_key(new)
  for index, object in ipairs(new.objects) do
    local key = edits.key(object)
    if not before[key] then
      add(found, object, { index }, "", nil, object)
    elseif after[key] == object then
      compare(found, object, { index, "value" }, "", before[key].value, object.value)
    end
  end
  for key, object in pairs(before) do
    if not after[key] then add(found, object, { #new.objects + 1 }, "", object, nil) end
  end
  for _, edit in ipairs(found) do
    local was = before[edits.key(edit.object)] or {}
    edit.use, edit.is_frozen = edit.object.use or was.use, (was.value or {}).immutable == true
  end
  return found
end

--- Returns the new model with its objects in the order of the old one, since that order decides which pod a seed hits.
---@param old preflight.Model
---@param new preflight.Model
---@return preflight.Model
function edits.align(old, new)
  local position = {}
  for index, object in ipairs(old.objects) do position[edits.key(object)] = index end
  local function position_of(object) return position[edits.key(object)] or math.huge end
  local known = list.filter(new.objects, function(object) return position[edits.key(object)] end)
  if patch.are_equal(known, list.sort_by(list.copy(known), position_of)) then return new end
  local aligned = native.import(list.sort_by(list.copy(new.objects), position_of), true)
  return aligned and list.copy(aligned, { files = new.files, provided = new.provided,
    referenced = new.referenced, needed = new.needed, unjudged = new.unjudged,
    notes = new.notes }) or new
end

local function restore(holder, edit, depth)
  local key, copy = edit.keys[depth], {}
  for own, member in next, holder do copy[own] = member end
  if edit.keys[depth + 1] then
    copy[key] = restore(holder[key] or {}, edit, depth + 1)
  elseif type(key) == "string" or edit.action == "changed" then
    copy[key] = edit.old
  elseif edit.action == "added" then
    table.remove(copy, key)
  else
    table.insert(copy, key, edit.old)
  end
  if type(key) ~= "string" then return copy end
  local keys = list.filter(json.keys(holder), function(own) return copy[own] ~= nil end)
  keys[#keys + 1] = holder[key] == nil and key or nil
  return setmetatable(copy, keys)
end

--- Groups the edits that are the same in several objects, whose containers may have different names.
---@param all preflight.Edit[]
---@return preflight.Edit[][]
function edits.group(all)
  local function field_of(edit) return (edit.path:gsub("%.containers%b[]", ".containers")) end
  return list.group(all, function(edit)
    return list.filter(all, function(other)
      return other == edit or edit.path ~= "" and other.kind == edit.kind
        and field_of(other) == field_of(edit) and patch.are_equal(other.new, edit.new)
    end)[1]
  end)
end

--- Returns the objects of the new manifests without one edit.
---@param new preflight.Model
---@param group preflight.Edit[] that edit, in each object that has it
---@return preflight.Object[]
function edits.undo(new, group)
  local objects = new.objects
  for _, edit in ipairs(group) do objects = restore(objects, edit, 1) end
  return objects
end

return edits

-- Applies strategic merge patches to parsed Kubernetes objects, and writes patches as YAML.
--
-- Only what changes.lua uses is implemented: merge keys, null, and `$patch: delete` in lists. kubectl puts new list
-- elements first, and this module puts them last. Both keep the order of the elements that the patch names, so a patch
-- of `env` must name each variable before a $(NAME) reference to it.
local json = require "sim.base.lua.json"

local patch = {}

--- Removes the field that it is assigned to.
patch.NULL = function() end

--- A patch replaces any list that is not named here.
local MERGE_KEYS =
  { containers = "name", env = "name", volumes = "name", volumeMounts = "mountPath" }
local YAML_KEYWORDS = " y n yes no on off true false null "

local function is_list(value)
  return json.is_array(value) and (value[1] ~= nil or next(value) == nil)
end

local function is_map(value)
  return type(value) == "table" and not is_list(value)
end

patch.MERGE_KEYS, patch.is_list, patch.is_map = MERGE_KEYS, is_list, is_map

---@param left any
---@param right any
---@return boolean
function patch.are_equal(left, right)
  if left == right or type(left) ~= "table" or type(right) ~= "table" then return left == right end
  for key, value in next, left do
    if not patch.are_equal(value, right[key]) then return false end
  end
  for key in next, right do
    if left[key] == nil then return false end
  end
  return true
end

--- Returns the index of the first element whose field `key` has this value, and that element.
---@param list? table[]
---@param key string
---@param value any
---@return integer?, table?
function patch.find(list, key, value)
  for index, element in ipairs(list or {}) do
    if type(element) == "table" and element[key] == value then return index, element end
  end
end

local function merge_list(list, changes, key, is_patch)
  local merged, previous = table.move(list, 1, #list, 1, {}), 0
  for _, change in ipairs(changes) do
    local index, element = patch.find(merged, key, change[key])
    if index then table.remove(merged, index) end
    if change["$patch"] ~= "delete" or is_patch then
      previous = index and math.max(index, previous) or #merged + 1
      table.insert(merged, previous, patch.merge(element, change, is_patch))
    elseif index and index <= previous then
      previous = previous - 1
    end
  end
  return merged
end

--- Returns the patched value. It shares unchanged parts with `value`, which is not modified.
---@param value any
---@param changes any
---@param is_patch? boolean `value` is a patch too, so the result keeps nulls and directives
---@return any
function patch.merge(value, changes, is_patch)
  if not is_map(changes) then return changes end
  local merged, keys = {}, {}
  for key, member in json.pairs(is_map(value) and value or {}) do
    if changes[key] == nil or member ~= nil and (changes[key] ~= patch.NULL or is_patch) then
      merged[key], keys[#keys + 1] = member, key
    end
  end
  for key, change in json.pairs(changes) do
    if change ~= patch.NULL or is_patch then
      if merged[key] == nil then keys[#keys + 1] = key end
      if MERGE_KEYS[key] and is_list(change) then
        merged[key] = merge_list(merged[key] or {}, change, MERGE_KEYS[key], is_patch)
      else
        merged[key] = patch.merge(merged[key], change, is_patch)
      end
    end
  end
  return setmetatable(merged, keys)
end

local function scalar(value)
  if value == patch.NULL then return "null" end
  if type(value) == "table" then return is_list(value) and "[]" or "{}" end
  if type(value) ~= "string" then return tostring(value) end
  local is_keyword = YAML_KEYWORDS:find(" " .. value:lower() .. " ", 1, true)
  if value:find("^[%a/][%w_./-]*$") and not is_keyword then return value end
  local escaped = value:gsub('[\\"]', "\\%0"):gsub("\n", "\\n")
  return '"' .. escaped:gsub("[^ -~][\128-\191]*", function(character)
    return ("\\U%08X"):format(utf8.len(character) and utf8.codepoint(character) or 0xFFFD)
  end) .. '"'
end

--- Returns a map or list as a YAML document in block style.
---@param value table
---@return string
function patch.yaml(value)
  local lines = {}
  for key, member in json.pairs(value) do
    local is_block = type(member) == "table" and next(member) ~= nil
    local text = is_block and patch.yaml(member):sub(1, -2):gsub("\n", "\n  ") or scalar(member)
    if is_list(value) then
      lines[#lines + 1] = "- " .. text
    elseif member ~= nil then
      local line = scalar(key) .. (is_block and ":\n  " or ": ") .. text
      table.insert(lines, key == "name" and 1 or #lines + 1, line)
    end
  end
  return table.concat(lines, "\n") .. "\n"
end

return patch

-- Functions on sequences.
local list = {}

--- Returns the results of `convert` that are not nil or false.
---@param items any[]
---@param convert fun(item: any, index: integer): any
---@return any[]
function list.map(items, convert)
  local results = {}
  for index, item in ipairs(items) do results[#results + 1] = convert(item, index) or nil end
  return results
end

--- Returns the items for which `is_wanted` returns a true value.
---@param items any[]
---@param is_wanted fun(item: any): any
---@return any[]
function list.filter(items, is_wanted)
  return list.map(items, function(item) return is_wanted(item) and item end)
end

--- Returns at most `limit` leading items of a list, and the number of the remaining ones.
---@generic T
---@param items T[]
---@param limit integer
---@return T[], integer
function list.head(items, limit)
  return table.move(items, 1, math.min(#items, limit), 1, {}), math.max(#items - limit, 0)
end

--- Groups the items of a list by key, in order of first appearance. An item without a key is skipped.
---@generic T
---@param items T[]
---@param key_of fun(item: T): any
---@return T[][]
function list.group(items, key_of)
  local groups, by_key = {}, {}
  for _, item in ipairs(items) do
    local key = key_of(item)
    if key and not by_key[key] then
      by_key[key] = {}
      groups[#groups + 1] = by_key[key]
    end
    if key then table.insert(by_key[key], item) end
  end
  return groups
end

--- Sorts a list in place, and returns it. Each result of `keys_of` is a key, which breaks ties in the earlier ones.
--- Items with equal keys keep their order.
---@generic T
---@param items T[] distinct tables
---@param keys_of function returns any number of strings or numbers for an item
---@return T[]
function list.sort_by(items, keys_of)
  local keys = {}
  for index, item in ipairs(items) do
    keys[item] = { keys_of(item) }
    table.insert(keys[item], index)
  end
  table.sort(items, function(left, right)
    for index, key in ipairs(keys[left]) do
      if key ~= keys[right][index] then return key < keys[right][index] end
    end
    return false
  end)
  return items
end

return list

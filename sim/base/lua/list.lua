-- Functions on sequences and other tables.
local list = {}

--- Returns the results of `convert` that are not nil or false.
---@param items any[]
---@param convert fun(item: any, index: integer): any
---@return any[]
function list.map(items, convert)
  local results, count, index = {}, 0, 1
  while items[index] ~= nil do -- This is faster than ipairs.
    local result = convert(items[index], index)
    if result then count, results[count + 1] = count + 1, result end
    index = index + 1
  end
  return results
end

--- Returns the items for which `is_wanted` returns a true value.
---@param items any[]
---@param is_wanted fun(item: any): any
---@return any[]
function list.filter(items, is_wanted)
  local results, count, index = {}, 0, 1
  while items[index] ~= nil do
    local item = items[index]
    if is_wanted(item) and item then count, results[count + 1] = count + 1, item end
    index = index + 1
  end
  return results
end

--- Appends the items of `more` to `target`, and returns `target`.
---@param target any[]
---@param more any[]
---@return any[]
function list.extend(target, more) return table.move(more, 1, #more, #target + 1, target) end

--- Returns a shallow copy of a table, in which the members of `changes` replace those with the same key.
---@param source table
---@param changes? table
---@return table
function list.copy(source, changes)
  local copy = {}
  for key, member in next, source do copy[key] = member end
  for key, member in next, changes or {} do copy[key] = member end
  return copy
end

--- Returns the set of the words in a text.
---@param words string
---@return table<string, boolean>
function list.set_of(words)
  local set = {}
  for word in words:gmatch("%S+") do set[word] = true end
  return set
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

-- Operations on sequences, and a map that remembers the order of its keys.
local list = {}

---@generic T
---@param items T[]
---@param item T
function list.add(items, item)
  items[#items + 1] = item
end

--- Appends all of `more`, and returns `items`.
---@generic T
---@param items T[]
---@param more T[]
---@return T[]
function list.extend(items, more)
  return table.move(more, 1, #more, #items + 1, items)
end

--- Appends the item unless the list has it already or is full.
---@param items any[]
---@param item any
---@param count_max integer
function list.add_distinct(items, item, count_max)
  if #items < count_max and not list.index_of(items, item) then list.add(items, item) end
end

---@param items any[]
---@param wanted any
---@return integer?
function list.index_of(items, wanted)
  for index, item in ipairs(items) do
    if item == wanted then return index end
  end
end

---@generic T
---@param items T[]
---@param predicate fun(item: T): any
---@return T?
function list.find(items, predicate)
  for _, item in ipairs(items) do
    if predicate(item) then return item end
  end
end

---@generic T
---@param items T[]
---@param predicate fun(item: T): any
---@return T[]
function list.filter(items, predicate)
  local kept = {}
  for _, item in ipairs(items) do
    if predicate(item) then kept[#kept + 1] = item end
  end
  return kept
end

--- Converts each item, and drops those that become nil. A string stands for the field of that name.
---@param items any[]
---@param convert string|fun(item: any): any
---@return any[]
function list.map(items, convert)
  local results = {}
  for _, item in ipairs(items) do
    if type(convert) == "string" then
      results[#results + 1] = item[convert]
    else
      results[#results + 1] = convert(item)
    end
  end
  return results
end

---@generic T
---@param items T[]
---@param count integer
---@return T[]
function list.first(items, count)
  return table.move(items, 1, math.min(#items, count), 1, {})
end

---@param words string separated by white space
---@return table<string, true>
function list.set(words)
  local set = {}
  for word in words:gmatch("%S+") do set[word] = true end
  return set
end

--- Returns "a, b, c", or "a, b and 1 more".
---@param items any[]
---@param count_max integer
---@param describe? fun(item: any): string
---@return string
function list.join(items, count_max, describe)
  local text = table.concat(list.map(list.first(items, count_max), describe or tostring), ", ")
  return #items > count_max and ("%s and %d more"):format(text, #items - count_max) or text
end

--- Sorts in place by several keys. Unlike table.sort, this merge sort keeps the order of ties.
---@param items any[]
---@param ... string|fun(item: any): any the name of a field, or a function that returns the key
function list.sort(items, ...)
  local keys, lower = { ... }, {}
  local function precedes(left, right)
    for _, key in ipairs(keys) do
      local a, b
      if type(key) == "string" then
        a, b = left[key], right[key]
      else
        a, b = key(left), key(right)
      end
      if a ~= b then return a < b end
    end
    return false
  end
  local function sort(first, last)
    if first >= last then return end
    local middle = (first + last) // 2
    sort(first, middle)
    sort(middle + 1, last)
    if not precedes(items[middle + 1], items[middle]) then return end
    table.move(items, first, middle, 1, lower)
    local left, right = 1, middle + 1
    for index = first, last do
      if index == right then break end -- The lower half is used up.
      if right <= last and precedes(items[right], lower[left]) then
        items[index], right = items[right], right + 1
      else
        items[index], left = lower[left], left + 1
      end
    end
  end
  sort(1, #items)
end

--- Sets a string key of an ordered map, which is a table whose array part lists the keys by first insertion.
---@param map table
---@param key string
---@param value any
function list.put(map, key, value)
  if map[key] == nil then map[#map + 1] = key end
  map[key] = value
end

---@param map table an ordered map
---@return any[]
function list.values(map)
  return list.map(map, function(key) return map[key] end)
end

return list

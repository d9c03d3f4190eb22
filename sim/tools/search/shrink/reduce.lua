-- Delta debugging: finds a small sublist that still has a property of the whole list.
--
-- The caller tests several sublists at a time, so that it can run them in parallel. The result depends only on the
-- outcomes of those tests.

local PAIRS_LIMIT = 12 -- Removing two items at once is tried only on lists up to this length.
local BATCH_MAX = 32 -- the most sublists that are built and tested at a time

local function without(items, first, last)
  return table.move(items, last + 1, #items, first, table.move(items, 1, first - 1, 1, {}))
end

--- Tries once to remove each chunk of `size` items. The last chunk goes first, because late steps are the least likely
--- to matter.
local function remove_chunks(items, size, find_first, is_over)
  local last = #items
  while last >= 1 and not is_over() do
    local parts, next_last = {}, {}
    while last >= 1 and #parts < BATCH_MAX do
      local first = math.max(last - size + 1, 1)
      table.insert(parts, without(items, first, last))
      last = first - 1
      next_last[#parts] = last
    end
    local index = find_first(parts)
    if index then items, last = parts[index], next_last[index] end
  end
  return items
end

local function reduce_by_chunks(items, find_first, is_over)
  local size = #items
  while size > 0 do
    items = remove_chunks(items, size, find_first, is_over)
    size = size > 1 and (math.min(size, #items) + 1) // 2 or 0
  end
  return items
end

--- Returns every sublist that lacks two items. Some items can only be removed together, such as a kill and the restart.
local function sublists_without_each_pair(items)
  local parts = {}
  for left = 1, #items do
    for right = left + 1, #items do
      parts[#parts + 1] = without(without(items, right, right), left, left)
    end
  end
  return parts
end

--- Returns a sublist from which no single item can be removed (nor any two, if it is short), unless stopped early.
---@generic T
---@param items T[]
---@param find_first fun(parts: T[][]): integer? returns the index of the first part that has the property
---@param is_over fun(): boolean
---@param is_quick? boolean tries each item only once and no pairs, so that more items may remain
---@return T[]
return function(items, find_first, is_over, is_quick)
  items = reduce_by_chunks(items, find_first, is_over)
  while not is_quick and not is_over() do
    local count = #items
    items = remove_chunks(items, 1, find_first, is_over)
    if #items == count then
      local parts = count <= PAIRS_LIMIT and sublists_without_each_pair(items) or {}
      items = parts[find_first(parts)] or items
    end
    if #items == count then break end
  end
  return items
end

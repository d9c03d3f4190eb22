-- Delta debugging: finds a small sublist that still has a property of the whole list.
--
-- The caller tests several sublists at a time, so that it can run them in parallel. The result depends only on the
-- outcomes of those tests.

local PAIRS_LIMIT = 12 -- Removing two items at once is tried only on lists up to this length.

--- Returns the items from `first` to `last`, or with `is_complement` all items outside that range.
local function slice(items, first, last, is_complement)
  if not is_complement then return table.move(items, first, last, 1, {}) end
  return table.move(items, last + 1, #items, first, table.move(items, 1, first - 1, 1, {}))
end

--- Splits the items into `count` chunks and returns the chunks, or with `is_complement` the list without each chunk.
--- The last chunk is dropped first, because late steps are the least likely to matter.
local function chunks_or_complements(items, count, is_complement)
  local parts = {}
  for chunk = 1, count do
    local first, last = #items * (chunk - 1) // count + 1, #items * chunk // count
    parts[is_complement and count + 1 - chunk or chunk] = slice(items, first, last, is_complement)
  end
  return parts
end

local function reduce_by_chunks(items, try, is_over)
  if #items == 0 or try({ {} }) then return {} end
  local count = 2
  while #items >= 2 and not is_over() do
    count = math.min(count, #items)
    local chunk = count < #items and try(chunks_or_complements(items, count, false))
    local complement = not chunk and try(chunks_or_complements(items, count, true))
    if chunk then
      items, count = chunk, 2
    elseif complement then
      items, count = complement, math.max(count - 1, 2)
    elseif count == #items then
      break
    else
      count = count * 2
    end
  end
  return #items == 1 and not is_over() and try({ {} }) or items
end

--- Returns every sublist that lacks two items. Some items can only be removed together, such as a kill and the restart.
local function sublists_without_each_pair(items)
  local parts = {}
  for left = 1, #items do
    for right = left + 1, #items do
      parts[#parts + 1] = slice(slice(items, right, right, true), left, left, true)
    end
  end
  return parts
end

--- Returns a sublist from which no single item can be removed (nor any two, if it is short), unless stopped early.
---@generic T
---@param items T[]
---@param find_first fun(parts: T[][]): integer? returns the index of the first part that has the property
---@param is_over fun(): boolean
---@return T[]
return function(items, find_first, is_over)
  local function try(parts) return parts[find_first(parts)] end
  while true do
    items = reduce_by_chunks(items, try, is_over)
    local has_pairs = not is_over() and #items >= 2 and #items <= PAIRS_LIMIT
    local smaller = has_pairs and try(sublists_without_each_pair(items))
    if not smaller then return items end
    items = smaller
  end
end

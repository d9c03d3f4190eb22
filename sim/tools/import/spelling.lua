-- Finds the name that a misspelled one probably stands for.
local spelling = {}

local DISTANCE_MAX = 2
local LETTERS_PER_EDIT = 4 -- a short name resembles too many others

local byte = string.byte

--- Returns true if this many insertions, deletions and substitutions can turn one text into the other, from the given
--- positions on.
local function is_within(left, left_at, right, right_at, edits)
  local surplus = (#left - left_at) - (#right - right_at)
  if surplus > edits or -surplus > edits then return false end
  while left_at <= #left and byte(left, left_at) == byte(right, right_at) do
    left_at, right_at = left_at + 1, right_at + 1
  end
  if left_at > #left or right_at > #right then return true end
  return edits > 0 and (is_within(left, left_at + 1, right, right_at + 1, edits - 1)
    or is_within(left, left_at, right, right_at + 1, edits - 1)
    or is_within(left, left_at + 1, right, right_at, edits - 1))
end

-- Many names have the same beginning, so a comparison of the reversed names ends sooner.
local normalized = setmetatable({}, { __index = function(cache, name)
  cache[name] = name:lower():gsub("[-_.]", ""):reverse()
  return cache[name]
end })

--- Returns the first of the most similar names, or nil if none is close. Case and punctuation are ignored.
---@param name string
---@param known string[]
---@return string?
function spelling.nearest(name, known)
  local given, nearest = normalized[name], nil
  local edits = math.min(#given // LETTERS_PER_EDIT, DISTANCE_MAX)
  for _, candidate in ipairs(known) do
    while is_within(given, 1, normalized[candidate], 1, edits) do
      nearest, edits = candidate, edits - 1
    end
  end
  return nearest
end

return spelling

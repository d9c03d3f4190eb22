-- Finds the name that a misspelled one probably stands for.
local spelling = {}

local DISTANCE_MAX = 2
local LETTERS_PER_EDIT = 4 -- a short name resembles too many others

--- Returns true if this many insertions, deletions and substitutions can turn one text into the other.
local function is_within(left, right, edits)
  if edits == 0 or math.abs(#left - #right) > edits then return left == right end
  local index = 1
  while index <= #left and left:byte(index) == right:byte(index) do index = index + 1 end
  local left_rest, right_rest = left:sub(index + 1), right:sub(index + 1)
  return is_within(left_rest, right_rest, edits - 1)
    or is_within(left:sub(index), right_rest, edits - 1)
    or is_within(left_rest, right:sub(index), edits - 1)
end

local normalized = setmetatable({}, { __index = function(cache, name)
  cache[name] = name:lower():gsub("[-_.]", "")
  return cache[name]
end })

--- Returns the first of the most similar names, or nil if none is close. Case and punctuation are ignored.
---@param name string
---@param known string[]
---@return string?
function spelling.nearest(name, known)
  local given = normalized[name]
  for edits = 0, math.min(#given // LETTERS_PER_EDIT, DISTANCE_MAX) do
    for _, candidate in ipairs(known) do
      if is_within(given, normalized[candidate], edits) then return candidate end
    end
  end
  return nil
end

return spelling

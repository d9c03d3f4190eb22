-- Finds the name that a misspelled one probably stands for.
local spelling = {}

local DISTANCE_MAX = 2
local LETTERS_PER_EDIT = 4 -- a short name resembles too many others

--- Returns the number of insertions, deletions and substitutions that turn one text into the other.
local function distance(left, right)
  local row = {}
  for column = 0, #right do row[column] = column end
  for index = 1, #left do
    local diagonal, byte = row[0], left:byte(index)
    row[0] = index
    for column = 1, #right do
      local substituted = diagonal + (byte == right:byte(column) and 0 or 1)
      diagonal, row[column] = row[column],
        math.min(row[column] + 1, row[column - 1] + 1, substituted)
    end
  end
  return row[#right]
end

local function normalize(name) return (name:lower():gsub("[-_.]", "")) end

--- Returns the first of the most similar names, or nil if none is close. Case and punctuation are ignored.
---@param name string
---@param known string[]
---@return string?
function spelling.nearest(name, known)
  local given = normalize(name)
  local best, limit = nil, math.min(#given // LETTERS_PER_EDIT, DISTANCE_MAX)
  for _, candidate in ipairs(known) do
    local other = normalize(candidate)
    local edits = math.abs(#other - #given) <= limit and distance(given, other)
    if edits and edits <= limit then best, limit = candidate, edits - 1 end
  end
  return best
end

return spelling

-- Decides whether a symptom is clearly smaller in one series of runs than in another with the same seeds.
--
-- Any change to a scenario redraws its timing, so a seed that stops failing proves nothing. A difference is clear if a
-- sign test over the seeds rules out luck, and if it is large enough to matter.
local list = require "sim.base.lua.list"

local effect = {}

--- The size of a symptom in one run. It is false if the run does not fail by that symptom.
---@alias preflight.Size {seconds: number?, files: integer?}|false

-- The accepted probability that equal series differ this much. It is small because a check makes dozens of comparisons,
-- and repeats each as its seeds grow. Eight wins without a loss reach it.
local LUCK = 0.004
-- If equal series fail at any rate, a seed is a win with a probability of at most 1/4. So this many wins suffice if
-- there are no other seeds.
effect.SEEDS_MIN = 6
--- Queries that miss this many more files are worse even if they do so for no longer. A defect that keeps one file
--- away for minutes would otherwise hide a pod that answers while it is empty.
local MISSING_FILES_MIN = 20

--- Returns the probability of at least `wins` heads in `wins + losses` tosses of a coin.
local function tail_probability(wins, losses)
  local term, sum = 0.5 ^ (wins + losses), 0
  for tails = 0, losses do
    sum, term = sum + term, term * (wins + losses - tails) / (tails + 1)
  end
  return sum
end

--- How one series of amounts compares with another.
---@class preflight.Effect
---@field wins integer the seeds in which the first is larger by enough to count
---@field losses integer likewise for the second
---@field first_sum number
---@field second_sum number
---@field is_clear boolean the first is larger by the factor, and luck is ruled out

--- The one test behind the table, remedies, baselines and --from.
---@param first number[]
---@param second number[] for the same seeds
---@param factor number
---@param exceeds fun(amount: number, other: number): boolean whether a seed counts
---@return preflight.Effect
function effect.test(first, second, factor, exceeds)
  local wins, losses, first_sum, second_sum = 0, 0, 0, 0
  for index, amount in ipairs(first) do
    wins = wins + (exceeds(amount, second[index]) and 1 or 0)
    losses = losses + (exceeds(second[index], amount) and 1 or 0)
    first_sum, second_sum = first_sum + amount, second_sum + second[index]
  end
  return { wins = wins, losses = losses, first_sum = first_sum, second_sum = second_sum,
    is_clear = first_sum >= factor * second_sum
      and (wins == #first and wins >= effect.SEEDS_MIN or tail_probability(wins, losses) <= LUCK) }
end

local function mean(sizes, key)
  local sum = 0
  for _, size in ipairs(sizes) do sum = sum + (size and (size[key] or size.files or 1) or 0) end
  return sum / math.max(#sizes, 1)
end

--- Returns true if the mean size shrinks by this factor, whether or not that is luck.
---@param before preflight.Size[]
---@param after preflight.Size[]
---@param symptom {kind: preflight.SymptomKind, limit_s: number?}
---@param factor number
---@return boolean
function effect.has_shrunk(before, after, symptom, factor)
  local function shrinks(key, saving_min)
    local old, new = mean(before, key), mean(after, key)
    return old >= factor * new and old - new > saving_min
  end
  return shrinks(symptom.limit_s and "seconds" or "bytes", 0)
    or symptom.kind == "incomplete" and shrinks("files", MISSING_FILES_MIN)
end

local function compare_amounts(before, after, key, factor, saving_min)
  local function amount_of(size) return size and (size[key] or 1) or 0 end
  local found = effect.test(list.map(before, amount_of), list.map(after, amount_of), factor,
    function(amount, other) return amount > 2 * other end)
  local old_sum, new_sum = found.first_sum, found.second_sum
  if found.wins <= found.losses or old_sum - new_sum < saving_min * #before then return "no" end
  -- A series that is short of the factor may reach it with more seeds, unless some seed contradicts it.
  if old_sum < factor * new_sum and (old_sum < 2 * new_sum or found.losses > 0) then return "no" end
  return found.is_clear and "yes" or "maybe"
end

--- Returns true if the symptom is gone in some seed, or less than half as large.
---@param before preflight.Size[]
---@param after preflight.Size[] for the same seeds
---@return boolean
function effect.has_win(before, after)
  for index, old in ipairs(before) do
    local new = after[index]
    if old and (not new or (old.seconds or 0) > 2 * (new.seconds or 0)
      or (old.files or 0) > 2 * (new.files or 0)) then
      return true
    end
  end
  return false
end

--- Returns "yes" if the symptom is clearly smaller in `after`, and "maybe" if more seeds could show that.
---@param before preflight.Size[]
---@param after preflight.Size[] for the same seeds
---@param symptom {kind: preflight.SymptomKind, limit_s: number?} an outage must shrink by its limit, on average
---@param factor number by how much its mean size must shrink
---@return "yes"|"maybe"|"no"
function effect.is_smaller(before, after, symptom, factor)
  assert(#before == #after)
  if not symptom.limit_s then return compare_amounts(before, after, "files", factor, 0) end
  local by_time = compare_amounts(before, after, "seconds", factor, symptom.limit_s)
  if by_time == "yes" or symptom.kind ~= "incomplete" then return by_time end
  local by_files = compare_amounts(before, after, "files", factor, MISSING_FILES_MIN)
  return by_files == "no" and by_time or by_files
end

return effect

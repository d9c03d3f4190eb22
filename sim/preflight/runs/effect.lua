-- Decides whether a symptom is clearly smaller in one series of runs than in another with the same seeds.
--
-- Any change to a scenario redraws its timing, so a seed that stops failing proves nothing. A difference is clear if a
-- sign test over the seeds rules out luck, and if it is large enough to matter.
local effect = {}

--- The size of a symptom in one run. It is false if the run does not fail by that symptom.
---@alias preflight.Size {seconds: number?, files: integer?}|false

-- The accepted probability that equal series differ this much. It is small because a check makes dozens of comparisons,
-- and repeats each as its seeds grow. Eight wins without a loss reach it.
local LUCK = 0.004
-- If equal series fail at any rate, a seed is a win with a probability of at most 1/4. So this many wins suffice if
-- there are no other seeds.
local ALL_WINS_MIN = 6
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

local function compare_amounts(before, after, key, factor, saving_min)
  local wins, losses, old_sum, new_sum = 0, 0, 0, 0
  for index, size in ipairs(before) do
    local old, new = size and (size[key] or 1) or 0, after[index] and (after[index][key] or 1) or 0
    wins, losses = wins + (old > 2 * new and 1 or 0), losses + (new > 2 * old and 1 or 0)
    old_sum, new_sum = old_sum + old, new_sum + new
  end
  if wins <= losses or old_sum - new_sum < saving_min * #before then return "no" end
  -- A series that is short of the factor may reach it with more seeds, unless some seed contradicts it.
  if old_sum < factor * new_sum and (old_sum < 2 * new_sum or losses > 0) then return "no" end
  local is_certain = wins == #before and wins >= ALL_WINS_MIN
    or tail_probability(wins, losses) <= LUCK
  return old_sum >= factor * new_sum and is_certain and "yes" or "maybe"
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

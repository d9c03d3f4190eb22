-- The screen of a change: a few seeds at the true load decide whether more are needed
-- (docs/reference/check-rules.md, "The screen").
local list = require "sim.base.lua.list"
local ruling = require "sim.tools.check.runs.ruling"

local screen = {}

screen.SEED_COUNT = 3

--- Returns true if a symptom's amount exceeds its allowance in every pair of runs.
local function has_always_risen(symptom, new, old)
  local key = symptom.percentile and "visible." .. symptom.percentile or symptom.kind
  for _, seed in ipairs(new.seeds) do
    local now, before = new.amounts[seed][key], old.amounts[seed][key]
    if not ruling.has_grown("screen", now, before) then return false end
  end
  return true
end

--- Returns true if the old runs have each kind of these failures too, and none has grown in all seeds.
---@param failures preflight.Symptom[] of `new`
---@param new preflight.Outcome
---@param old preflight.Outcome with the same seeds
---@return boolean
function screen.passes(failures, new, old)
  if new.verdict ~= "fail" or old.verdict ~= "fail" or new.is_cut_short or old.is_cut_short then
    return false
  end
  for _, symptom in ipairs(failures) do
    local alike = list.filter(old.symptoms,
      function(each) return each.is_failure and each.seed and each.kind == symptom.kind end)
    local is_measured = symptom.percentile or new.amounts[symptom.seed][symptom.kind]
    if not (alike[1] and is_measured) or has_always_risen(symptom, new, old) then return false end
  end
  return true
end

return screen

-- Compares the metrics of an operation between two sets of manifests, seed by seed, for the table of a check.
local effect = require "sim.tools.check.runs.effect"
local list = require "sim.base.lua.list"
local ruling = require "sim.tools.check.runs.ruling"

local contrast = {}

--- "same" means that no difference was found, and "unsure" that the seeds are too few to tell.
---@alias preflight.Contrast "same"|"unsure"|"smaller"|"larger"

local CELL, SUSPECT = ruling.RULES.table_cell, ruling.RULES.suspect
local IS_COUNT = { lost = true, unregistered = true, stuck = true }

--- Returns the amounts of both outcomes by seed. If one lacks the full run of a seed, the cheap runs stand in.
local function pair_runs(old, new, metric, seeds)
  local before, after = {}, {}
  for _, seed in ipairs(seeds) do
    local left, right = old.amounts[seed], new.amounts[seed]
    if not (left and right) then
      left, right = (old.cheap or old).amounts[seed], (new.cheap or new).amounts[seed]
    end
    if left and right then before[#before + 1], after[#after + 1] = left[metric], right[metric] end
  end
  return before, after
end

local function compare(metric, before, after)
  local function exceeds(amount, other)
    return ruling.has_grown("table_cell", amount, other, IS_COUNT[metric] and 0 or nil)
  end
  local fall = effect.test(before, after, CELL.factor, exceeds)
  local rise = effect.test(after, before, CELL.factor, exceeds)
  if fall.is_clear or rise.is_clear then return fall.is_clear and "smaller" or "larger" end
  if fall.wins + rise.wins == 0 then return "same" end
  local low, high =
    math.min(fall.first_sum, rise.first_sum), math.max(fall.first_sum, rise.first_sum)
  return (high >= SUSPECT.factor * low or #before < effect.SEEDS_MIN) and "unsure" or "same"
end

local function find_worst(outcome, metric)
  local worst = 0
  for _, amounts in pairs(outcome.amounts) do worst = math.max(worst, amounts[metric]) end
  return worst
end

--- Returns what the further seeds of an experiment or of the gate have established, by the same test.
local function find_proof(old, new, metric)
  local function has(outcome, is_proven)
    return list.filter(outcome.symptoms,
      function(symptom) return symptom.kind == metric and is_proven(symptom) end)[1]
  end
  if has(new, function(each) return (each.baseline or {}).grown_by end) then return "larger" end
  return has(old, function(each)
    return each.experiment and each.experiment.answer == "yes"
      and not each.experiment.is_provisional
  end) and "smaller"
end

local function compare_metric(old, new, metric, seeds)
  local found = find_proof(old, new, metric)
    or compare(metric, pair_runs(old, new, metric, seeds))
  -- The table shows the worst runs, so those must agree with the verdict.
  local before, after = find_worst(old, metric), find_worst(new, metric)
  local high, low = math.max(before, after), math.min(before, after)
  if found == "same" and ruling.has_grown("clear", high, low, CELL.margin) then return "unsure" end
  local is_contrary = found == "smaller" and after > before or found == "larger" and after < before
  if found ~= "unsure" and not is_contrary then return found end
  return high <= CELL.factor * low and "same" or "unsure"
end

--- Returns the contrast of each metric, or nil unless both outcomes have runs.
---@param old preflight.Outcome
---@param new preflight.Outcome
---@param seeds integer[]
---@return table<string, preflight.Contrast>?
function contrast.of(old, new, seeds)
  local _, sample = next(old.amounts)
  if not (sample and next(new.amounts)) then return nil end
  local found = {}
  for metric in pairs(sample) do found[metric] = compare_metric(old, new, metric, seeds) end
  return found
end

return contrast

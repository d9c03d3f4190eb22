-- Describes the change of single metrics: the member `changes` of `report --json`, and the choices of a study.
local comparison = require "reports.lag.comparison"
local figures = require "reports.lag.figures"
local list = require "sim.base.lua.list"
local statistics = require "reports.lag.statistics"
local summary = require "reports.lag.summary"

local changes = {}

local NAN = statistics.NAN

local function five_percent(name)
  return { figure = name, unit = "seconds", factor = 1.05, amount = 0 }
end

local DEFAULT_GATES = figures.with_implied(
  list.map({ "lag.p50", "lag.p99", "visible.p50", "visible.p99" }, five_percent))

--- Returns why a metric is not fully known, if that is so.
local function find_doubt(test)
  if test.pairs == 0 then return "absent" end
  if test.old.never_count + test.new.never_count > 0 then return "never arrived" end
  return (test.old.is_bound or test.new.is_bound) and "lower bound" or nil
end

local function outcome_of(test)
  if test.is_exceeded then return "slower" end
  if test.is_relieved then return "faster" end
  return test.is_within and not find_doubt(test) and "same" or "cannot tell"
end

--- Returns the median run with its interval, and the value over all runs. Counts are sums.
local function describe_side(test, sample)
  if test.pairs == 0 then return { NAN, NAN, NAN } end
  local sum = statistics.mean(sample.values) * #sample.values
  if test.is_sum then return { math.floor(sum + 0.5), NAN, NAN }, math.floor(sum + 0.5) end
  return statistics.median(sample.values), summary.pooled(sample.runs, test.figure.name)
end

--- Returns the change in a typical run, with its interval. One below both the least change and the allowance is 0.
local function typical_change(test, before, now, is_factor)
  local negligible = math.min(test.figure.least.amount or 0, test.allowed or 0)
  local function change(old, new)
    if is_factor then return new == old and 1.0 or new / old end
    local difference = statistics.subtract(new, old)
    return math.abs(difference) < negligible and 0.0 or difference
  end
  if test.is_sum then return list.map({ 1, 2, 3 }, function() return now[1] - before[1] end) end
  if test.is_unpaired then
    return { change(before[1], now[1]), change(before[3], now[2]), change(before[2], now[3]) }
  end
  return statistics.median(list.map(test.new.values,
    function(value, index) return change(test.old.values[index], value) end))
end

local function describe(test, scenario, is_gated)
  local gate, outcome = test.figure.gate, outcome_of(test)
  local before, pooled_before = describe_side(test, test.old)
  local now, pooled_now = describe_side(test, test.new)
  local is_factor = gate.factor > 0 and test.old.mean >= test.figure.allowance.floor
  return { scenario = scenario, figure = gate.figure, before = before, now = now,
    pooled_before = pooled_before, pooled_now = pooled_now, pairs = test.pairs,
    change = typical_change(test, before, now, is_factor),
    change_is = is_factor and "factor" or "difference",
    verdict = gate.unit ~= "seconds" and ({ slower = "more", faster = "less" })[outcome] or outcome,
    closed = is_gated and outcome == "slower", probability = test.probability,
    seeds_needed = outcome == "cannot tell" and test.seeds_needed or 0,
    undecided = outcome == "cannot tell" and find_doubt(test) or nil }
end

--- Describes the gates on metrics in their order. Without any, it compares p50 and p99 of each delay that both sides
--- have, with an allowance of 5 %.
---@param judged table[] the result of comparison.judge
---@param gates lag.Gate[] those with which it was made
---@param is_unpaired boolean
---@return table[]
function changes.list(judged, gates, is_unpaired)
  local is_gated = list.filter(gates, function(gate) return not gate.share end)[1] ~= nil
  if not is_gated then
    judged = comparison.judge(list.map(judged, function(sides) return sides.match end),
      list.map(DEFAULT_GATES, figures.of_gate), is_unpaired)
  end
  local all = {}
  for _, sides in ipairs(judged) do
    local tests = list.filter(sides.tests, function(test)
      local gate = test.figure.gate
      return gate and not gate.share and (test.pairs > 0 or is_gated)
    end)
    list.sort_by(tests, function(test) return test.figure.gate.position end)
    list.extend(all,
      list.map(tests, function(test) return describe(test, sides.match.new.name, is_gated) end))
  end
  return all
end

--- Compares each of some groups with the one that looks best, with an allowance of 5 %.
---@param best lag.Group
---@param others lag.Group[]
---@param figure string a delay
---@return { outcome: string, seeds_needed: integer }[] one for each of the others
function changes.from_best(best, others, figure)
  local matches = list.map(others, function(other) return { old = best, new = other } end)
  local judged = comparison.judge(matches, { figures.of_gate(five_percent(figure)) })
  return list.map(judged, function(sides)
    local test = sides.tests[1]
    local outcome = outcome_of(test)
    return { outcome = outcome, seeds_needed = outcome == "cannot tell" and test.seeds_needed or 0 }
  end)
end

return changes

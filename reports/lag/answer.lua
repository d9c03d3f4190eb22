-- Chooses what a page and report.md say first: the headline, the settings that the charts overlay, and the assumptions.
local comparison_view = require "reports.lag.comparison_view"
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local palette = require "reports.run.palette"
local remarks = require "reports.run.remarks"
local varied_words = require "reports.lag.varied_words"
local words = require "reports.lag.words"

local answer = {}

---@alias lag.Side { name: string, scenario: table } `scenario` may be a baseline

---@class lag.Answer
---@field sentence string? without its period; nil if nothing is compared
---@field verdict string? that of the gates
---@field delay "visible"|"lag" that of the first chart
---@field study lag.Study? the one whose capacity the sentence gives
---@field sides lag.Side[]
---@field scenarios lag.Scenario[] those among the sides

local function delay_of(scenario)
  return scenario.visible and scenario.visible.copies > 0 and "visible" or "lag"
end

--- Returns one scenario, after its baseline if it has one.
---@param scenario lag.Scenario
---@return lag.Answer
function answer.of_scenario(scenario)
  local sides = { { name = scenario.name, scenario = scenario } }
  if scenario.baseline then
    sides = { { name = "before", scenario = scenario.baseline },
      { name = "after", scenario = scenario } }
  end
  return { delay = delay_of(scenario), sides = sides, scenarios = { scenario } }
end

--- Takes the first scenario, the last, and as many between them as there are colours left.
local function overlay(scenarios)
  local sides, count = {}, math.min(#scenarios, #palette.SERIES)
  for at = 0, count - 1 do
    local scenario = scenarios[1 + at * (#scenarios - 1) // math.max(count - 1, 1)]
    local name = scenario.is_studied and words.combination(scenario.varied) or scenario.name
    sides[at + 1] = { name = name, scenario = scenario }
  end
  return { delay = delay_of(scenarios[1]), sides = sides, scenarios = scenarios }
end

--- Describes the first capacity of a study.
local function of_capacity(report, study, quote)
  local capacity, other_key = study.capacities[1], 3 - study.load_key
  local made = overlay(list.map(study.points,
    function(point) return point.values[other_key] == capacity.with and point.scenario end))
  local scope = { report.studies[2] and study.scenario }
  scope[#scope + 1] = capacity.with and study.keys[other_key] .. "=" .. capacity.with
  made.sentence = (scope[1] and ("With %s: "):format(quote(table.concat(scope, " "))) or "")
    .. varied_words.bounds(study.keys[study.load_key], capacity, quote)
    .. (capacity.exceeded and "; the limit is " .. load.limit(capacity, quote) or "")
  made.study = study
  return made
end

---@param report lag.Report
---@param quote lag.Quote
---@return lag.Answer
function answer.of(report, quote)
  local first = report.comparisons[1]
  local study = list.filter(report.studies, function(each) return each.capacities[1] end)[1]
  if study and not report.comparison then return of_capacity(report, study, quote) end
  if not first then
    local ranked = report.ranked[1] and report.ranked or report.scenarios
    return overlay((list.head(ranked, #palette.SERIES)))
  end
  local scenarios = list.map(first.indexes, function(index) return report.scenarios[index] end)
  local made = report.comparison and answer.of_scenario(scenarios[1]) or overlay(scenarios)
  made.sentence, made.verdict = comparison_view.headline(report, quote), report.verdict
  if not report.comparison then
    local has_several =
      list.group(report.comparisons, function(each) return each.old .. each.new end)[2]
    made.sentence = ("From %s to %s, %s"):format(
      has_several and "the first value" or quote(first.old),
      has_several and "the others" or quote(first.new), made.sentence)
  end
  return made
end

--- Says what ran, and on which hardware.
---@param report lag.Report
---@param made lag.Answer
---@param quote lag.Quote
---@return string
function answer.assumptions(report, made, quote)
  local first = made.scenarios[1]
  local rates = list.group(made.scenarios, function(scenario)
    return scenario.load and ("%.2g"):format(scenario.load.files_per_s) or ""
  end)
  local params = (" " .. first.params):gsub(" release=%S+", ""):gsub(" $", "")
  local rate = first.load and not rates[2]
    and "; " .. load.rate(first.load.files_per_s, first.load.bytes_per_s)
  local parts = { ("Scenario %s, %s; release %s%s%s."):format(
    quote(first.base_name .. params),
    words.counted(first.seeds, first.is_traced and "run" or "seed"),
    quote(remarks.release(report.remarks)),
    rate or "", report.window and "; only the window " .. quote(report.window) or "") }
  parts[2] = varied_words.basis(made.scenarios, quote)
  if made.delay == "visible" then
    parts[#parts + 1] = first.counts_ready and "Only pods that get queries count."
      or "Pods that are down may count too."
  end
  return table.concat(parts, " ")
end

return answer

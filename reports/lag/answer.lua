-- Chooses what a page and report.md say first: the effect, the settings that the charts overlay, and the assumptions.
local effect = require "reports.lag.effect"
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
---@field remark string?
---@field delay "visible"|"lag" the one that the sentence is about
---@field sides lag.Side[]
---@field scenarios lag.Scenario[] those among the sides

local function delay_of(change, scenario)
  local is_visible = not change or change.figure:find("^visible")
  return is_visible and scenario.visible and scenario.visible.copies > 0 and "visible" or "lag"
end

--- Returns one scenario, after its baseline if it has one.
---@param report lag.Report
---@param scenario lag.Scenario
---@return lag.Answer
function answer.of_scenario(report, scenario)
  local sides = { { name = scenario.name, scenario = scenario } }
  if scenario.baseline then
    local compared = assert(effect.of_report(report))
    sides = { { name = compared.old, scenario = scenario.baseline },
      { name = compared.new, scenario = scenario } }
  end
  return { delay = delay_of(nil, scenario), sides = sides, scenarios = { scenario } }
end

--- Takes the first scenario, the last, and as many between them as there are colours left.
local function overlay(scenarios, name_of)
  local sides, count = {}, math.min(#scenarios, #palette.SERIES)
  for at = 0, count - 1 do
    local scenario = scenarios[1 + at * (#scenarios - 1) // math.max(count - 1, 1)]
    sides[at + 1] = { name = name_of(scenario), scenario = scenario }
  end
  return { delay = delay_of(nil, scenarios[1]), sides = sides, scenarios = scenarios }
end

local function own_name(scenario) return scenario.name end

local function of_sweeps(report, compared, quote)
  local lead = effect.leads(compared)[1]
  local scenario =
    list.filter(report.scenarios, function(each) return each.name == lead.scenario end)[1]
  local made = report.comparison and answer.of_scenario(report, scenario) or overlay(
    list.filter(report.scenarios, function(each) return each.scenario == scenario.scenario end),
    own_name)
  made.delay, made.sentence, made.remark =
    delay_of(lead, scenario), effect.sentence(compared, quote)
  return made
end

local function of_study(report, study, compared, quote)
  local lead = effect.leads(compared)[1]
  local made = overlay(list.map(compared.indexes, function(at) return report.scenarios[at] end),
    function(scenario) return words.combination(scenario.varied) end)
  made.delay, made.sentence, made.remark =
    delay_of(lead, made.scenarios[1]), effect.sentence(compared, quote)
  local is_load = compared.key == study.keys[study.load_key]
  for _, capacity in ipairs(is_load and study.capacities or {}) do
    if capacity.with == compared.with then
      local is_same_pair = compared.old_value == capacity.sustained
        and compared.new == compared.key .. "=" .. (capacity.exceeded or "")
      local pair = (" from %s to %s,"):format(quote(compared.old), quote(compared.new))
      made.sentence = ("%s:%s %s"):format(varied_words.bounds(compared.key, capacity, quote),
        is_same_pair and "" or pair, effect.clause(lead))
      made.remark = capacity.exceeded and ("The limit is %s."):format(load.limit(capacity, quote))
        or made.remark
    end
  end
  local scope = { report.studies[2] and study.scenario }
  scope[#scope + 1] =
    compared.with and words.combination(made.scenarios[1].varied, nil, compared.key)
  if scope[1] then
    made.sentence = ("With %s: %s"):format(quote(table.concat(scope, " ")), made.sentence)
    made.remark = made.remark .. " This is the largest effect; the others follow below."
  end
  return made
end

---@param report lag.Report
---@param quote lag.Quote
---@return lag.Answer
function answer.of(report, quote)
  local compared, effects, study_of = effect.of_report(report), {}, {}
  if compared then return of_sweeps(report, compared, quote) end
  for _, study in ipairs(report.studies) do
    for _, each in ipairs(study.effects) do effects[#effects + 1], study_of[each] = each, study end
  end
  compared = effect.largest(effects)
  if compared then return of_study(report, study_of[compared], compared, quote) end
  return overlay(list.head(report.ranked[1] and report.ranked or report.scenarios, #palette.SERIES),
    own_name)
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

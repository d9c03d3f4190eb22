-- Arranges a report over many runs (document.lua) in the one layout that terminal.lua, markdown.lua and pages.lua
-- render: the answer, what was simulated, one chart, one table, where the time goes, and the next command. All else is
-- in folded sections.
local answer = require "reports.lag.answer"
local comparison_view = require "reports.lag.comparison_view"
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local loads = require "reports.lag.loads"
local metric_table = require "reports.lag.metric_table"
local outcome = require "reports.run.outcome"
local palette = require "reports.run.palette"
local remarks = require "reports.run.remarks"
local sections = require "reports.lag.sections"
local time_shares = require "reports.lag.time_shares"
local words = require "reports.lag.words"

local layout = {}

---@alias lag.Quote fun(text: string): string marks a text that comes from a user
---@alias lag.Side { name: string, scenario: table } `scenario` may be a baseline
---@alias lag.Share { name: string, percent: number }

---@alias lag.Line { label: string, text: string }

---@class lag.Chart
---@field delay "visible"|"lag"
---@field sides lag.Side[]
---@field omitted integer how many of the table's scenarios have no curve
---@field limit_s number? the limit on the maximum of that delay

---@class lag.Layout: lag.Answer
---@field context lag.Line[] two lines, and those of the request
---@field chart lag.Chart
---@field table metric_table.Table
---@field time { text: string, shares: lag.Share[] }?
---@field warnings string[]
---@field commands { label: string, text: string }[]
---@field accept string? the names that --accept needs for the gates to pass
---@field sections lag.Section[]

local LINE_BYTES_MAX = 105 -- of each line of the context
local FINDINGS_MAX, IDS_MAX = 10, 100

--- Takes the first scenario, the last, and as many between them as there are colours left.
local function overlay(scenarios)
  local sides, count = {}, math.min(#scenarios, #palette.SERIES)
  for at = 0, count - 1 do
    local scenario = scenarios[1 + at * (#scenarios - 1) // math.max(count - 1, 1)]
    local name = scenario.is_studied and words.combination(scenario.varied) or scenario.name
    sides[at + 1] = { name = name, scenario = scenario }
  end
  return sides
end

local function new_chart(report, shown)
  local first = shown[1]
  local delay = first.visible and first.visible.copies > 0 and "visible" or "lag"
  -- The limits of one scenario need not apply to the curves of others.
  local own_limits = shown[2] and {} or first.own_limits
  local limits = list.filter(list.extend(list.extend({}, report.limits), own_limits),
    function(limit) return limit.figure == delay .. ".max" end)
  local strictest = list.sort_by(limits, function(limit) return limit.at_most end)[1]
  return { delay = delay, omitted = math.max(#shown - #palette.SERIES, 0),
    limit_s = strictest and strictest.at_most,
    sides = first.baseline
      and { { name = "before", scenario = first.baseline }, { name = "after", scenario = first } }
      or overlay(shown) }
end

--- Returns the phrases that all scenarios have, as far as they fit into a line.
local function common_line(scenarios, phrases_of, quote)
  local all, parts, used, is_cut = {}, {}, 0, false
  for _, scenario in ipairs(scenarios) do list.extend(all, phrases_of(scenario)) end
  for _, alike in ipairs(list.group(all, function(phrase) return phrase.text end)) do
    local phrase = alike[1]
    if #alike >= #scenarios and (used + #phrase.text < LINE_BYTES_MAX or phrase.is_essential) then
      parts[#parts + 1] = phrase.is_name and quote(phrase.text) or phrase.text
      used = used + #phrase.text + 2
    elseif #alike >= #scenarios then
      is_cut = true
    end
  end
  parts[#parts + 1] = is_cut and "..." or nil
  return table.concat(parts, "; ")
end

local function describe_setup(report, scenario)
  local machine, found = scenario.machine or {}, scenario.load
  local function counted(count, noun) return words.counted(math.tointeger(count) or 0, noun) end
  local phrases = list.map({
    { text = (report.remarks.releases[1] and "" or "release ") .. remarks.release(report.remarks),
      is_name = true, is_essential = true },
    { text = report.window and "only the window " .. report.window, is_name = true,
      is_essential = true },
    { text = machine.writers and machine.readers
      and counted(machine.writers, "writer") .. ", " .. counted(machine.readers, "reader") },
    { text = scenario.writes },
    { text = loads.has_rate(found) and format.bytes(found.bytes_per_s) .. "/s" },
  }, function(phrase) return phrase.text and phrase end)
  local first_setting = #phrases + 1
  for key, value in pairs(scenario.config) do -- The buffer often decides the delay, so it comes first.
    table.insert(phrases, key == "ingest.max_buffer_age_ms" and first_setting or #phrases + 1,
      { text = key .. "=" .. value, is_name = true })
  end
  return phrases
end

local function new_context(report, shown, quote)
  local first = shown[1]
  local subject
  if report.comparison then
    subject = { label = "changed", text = quote(words.differences(report, LINE_BYTES_MAX)) }
  elseif #list.group(shown, function(each) return each.base_name end) == 1 then
    local text = first.base_name .. (first.about and ": " .. first.about or "")
    subject = { label = "scenario", text = quote(words.shorten(text, LINE_BYTES_MAX)) }
  else
    subject = { label = "scenarios", text = words.count(#report.scenarios) }
  end
  local lines = { subject, { label = words.origin(shown), text =
    common_line(shown, function(scenario) return describe_setup(report, scenario) end, quote) } }
  -- The line of `lag` about a reduced load also covers what needs no reservation.
  local given = list.extend(list.copy(report.context or {}), report.reduced.lines)
  return list.extend(lines, list.map(given, function(line, index)
    local is_covered = line.label == "reduced" and report.context and index > #report.context
    return not is_covered and { label = line.label, text = quote(line.text) }
  end))
end

--- Returns the runs that show why a gate or a limit is not passed, or else the worst run.
local function list_commands(report, made, worst)
  local findings = list.head(comparison_view.findings(report), FINDINGS_MAX)
  local commands = list.map(findings, function(finding)
    return finding.command
      and { label = findings[2] and "reproduce " .. finding.scenario or "reproduce",
        text = finding.command }
  end)
  local command = made.command or worst.example["repeat"]
  return commands[1] and commands or { command and { label = "reproduce", text = command } }
end

--- Returns the scenarios that the chart and the table show. A comparison shows its gravest one.
---@param report lag.Report
---@return lag.Scenario[]
function layout.choose_scenarios(report)
  local gravest = report.comparison and report.comparisons[1]
  if gravest then return { report.scenarios[gravest.index] } end
  if report.by or report.studies[1] or report.comparisons[1] then return report.scenarios end
  return report.ranked
end

---@param report lag.Report
---@param quote lag.Quote
---@return lag.Layout
function layout.of(report, quote)
  local made, shown = answer.of(report, quote), layout.choose_scenarios(report)
  local chart = new_chart(report, shown)
  local worst = list.sort_by(list.extend({}, shown),
    function(scenario) return outcome.harm(scenario.outcome) end)[1]
  return list.copy(made, {
    text = table.concat(list.extend(made.harms, { made.text }), "; "),
    context = new_context(report, shown, quote), chart = chart,
    table = metric_table.of(report, shown),
    time = time_shares.of(report, shown, chart.delay, quote),
    warnings = list.map(remarks.warnings(report.remarks, false), quote),
    commands = list.extend(list.extend(list_commands(report, made, worst), report.more_seeds),
      { report.reduced.command }),
    accept = report.failing[1] and table.concat(list.head(report.failing, IDS_MAX), ","),
    sections = sections.of(report, shown, chart, quote),
  })
end

return layout

-- The folded sections of a report, which have all that its first screen omits.
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local load = require "reports.run.load"
local metric_table = require "reports.lag.metric_table"
local remarks = require "reports.run.remarks"
local tables = require "reports.lag.tables"
local varied_words = require "reports.lag.varied_words"
local words = require "reports.lag.words"

local sections = {}

--- A block has one of the members from `text` on. Only pages draw plots and timelines.
---@class lag.Block
---@field label string? introduces the block
---@field is_detail boolean? Markdown omits it, because it grows with the cluster
---@field text string?
---@field command string?
---@field grid grid.Grid?
---@field plot { delay: "visible"|"lag", kind: "over-time"|"percentiles" }?
---@field timeline lag.Scenario?

---@class lag.Section: { [integer]: lag.Block }
---@field title string

--- Returns a section of the blocks that have some content, or nil if none has.
local function new_section(title, blocks)
  local filled = list.filter(blocks, function(block)
    return block.text or block.command or block.plot or block.timeline
      or block.grid and block.grid.rows[1]
  end)
  return filled[1] and list.extend({ title = title }, filled)
end

local function add_table(blocks, label, made)
  return list.extend(blocks,
    { { label = label, grid = made.grid }, { text = table.concat(made.notes, " "):match(".+") } })
end

local function failures(report, quote)
  local blocks = {}
  for _, failure in ipairs(words.failures(report.scenarios)) do
    list.extend(blocks, {
      { text = failure.text .. (failure.reason and ": " .. quote(failure.reason) or ".") },
      { label = "violated", text = failure.violated },
      { label = "reproduce", command = failure.command } })
  end
  return new_section("Failures and losses", blocks)
end

local function other_scenarios(report, shown, quote)
  local blocks = {}
  for index, each in ipairs(report.comparison and report.comparisons or {}) do
    if index > 1 then
      add_table(blocks, quote(each.scenario), metric_table.of_comparison(report, each))
      blocks[#blocks + 1] = { label = "reproduce", command = each["repeat"] }
    end
  end
  if not report.comparison and #shown > metric_table.shown_max(report, shown) then
    add_table(blocks, nil, metric_table.of_scenarios(report, shown))
  end
  return new_section("Other scenarios", blocks)
end

local function capacity(report, quote)
  return new_section("Capacity", list.map(varied_words.advice(report, quote),
    function(text) return { text = text } end))
end

local function replication(report, shown, chart)
  local blocks = { { text = words.answer(report, report.totals) },
    { grid = tables.scenarios(report) },
    { label = "real and simulated runs",
      grid = report.is_side_by_side and tables.side_by_side(report) },
    { plot = chart.delay ~= "lag" and { delay = "lag", kind = "over-time" } },
    { plot = chart.delay ~= "lag" and { delay = "lag", kind = "percentiles" } } }
  for _, make in ipairs(shown[2] and {}
    or { tables.stages, tables.nodes, tables.transfers, tables.slow_copies }) do
    local made = make(shown[1], report)
    blocks[#blocks + 1] = { label = made.title, grid = made, is_detail = true }
  end
  return new_section("Replication alone: lag and its stages", blocks)
end

local function worst_run(report, scenario, chart)
  local baseline = scenario.baseline and scenario.baseline.example or {}
  if scenario.seeds == 0 then return nil end
  return new_section("Percentiles, and the timeline of the worst run", {
    { plot = { delay = chart.delay, kind = "percentiles" } },
    { timeline = not report.is_study and scenario },
    { label = "worst run", command = scenario.example["repeat"] },
    { label = "the same seed before", command = baseline["repeat"] } })
end

--- Returns the text that all scenarios have in common, or says that they differ.
local function common_text(scenarios, quote, text_of)
  local groups = list.group(scenarios, function(scenario) return text_of(scenario) or "" end)
  local text = text_of(scenarios[1])
  return groups[2] and "depends on the scenario" or text and text ~= "" and quote(text) or nil
end

local function describe_settings(scenario)
  local config, parts = list.copy(scenario.config), {}
  for _, key in ipairs(scenario.varied) do config[key.name] = nil end
  for key, value in pairs(config) do parts[#parts + 1] = key .. "=" .. value end
  return table.concat(parts, " ")
end

local function circumstances(report, shown, quote)
  local counts, blocks = {}, {}
  local function add(label, text) blocks[#blocks + 1] = { label = label, text = text or nil } end
  local function add_common(label, text_of) add(label, common_text(shown, quote, text_of)) end
  for _, alike in ipairs(list.group(report.scenarios,
    function(each) return each.about and each.scenario .. "\n" .. each.about end)) do
    add("about", quote(alike[1].scenario .. ": " .. alike[1].about))
  end
  for _, scenario in ipairs(report.scenarios) do
    for _, count in ipairs(scenario.guarantees) do guarantees.merge(counts, count) end
    for _, note in ipairs(scenario.notes) do add("note", quote(note)) end
  end
  for _, line in ipairs(guarantees.of_runs(counts, report.scenarios[2] ~= nil)) do
    add("guarantees", quote(line))
  end
  add("not checked", shown[1].is_traced and "No properties are checked in traces.")
  add("not checked", words.lean(report.scenarios))
  add("changed", report.comparison and quote(words.differences(report, math.huge)))
  add("simulator", report.comparison and words.wall_time(report.comparison))
  add_common("load", function(each)
    return each.load and load.rate(each.load.files_per_s, each.load.bytes_per_s)
  end)
  add("hardware", varied_words.basis(shown, quote))
  add("manifests", remarks.manifests(report.remarks))
  add_common("settings", describe_settings)
  add_common("parameters", function(each) return (each.params:gsub("%-%-config %S+ ?", "")) end)
  add_common(shown[1].is_traced and "traces" or "file", function(each) return each.path end)
  add_common("replisim", function(each) return each.program end)
  for _, text in ipairs(remarks.warnings(report.remarks, true)) do add("warning", quote(text)) end
  return new_section("Hardware, settings, and what was checked", blocks)
end

---@param report lag.Report
---@param shown lag.Scenario[] those of the chart and the table
---@param chart lag.Chart
---@param quote lag.Quote
---@return lag.Section[]
function sections.of(report, shown, chart, quote)
  return list.map({ failures(report, quote) or false,
    other_scenarios(report, shown, quote) or false, capacity(report, quote) or false,
    worst_run(report, shown[1], chart) or false, replication(report, shown, chart),
    circumstances(report, shown, quote) or false }, function(section) return section end)
end

return sections

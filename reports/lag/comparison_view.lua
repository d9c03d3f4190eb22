-- The headline and the tables of a comparison (comparison.lua), which all formats share.
local grid = require "reports.lag.grid"
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local view = {}

local NAMES_MAX = 5
local TONES = { worse = "bad", better = "good", ["cannot tell"] = "warn" }

local function join(names)
  local shown, rest =
    list.head(list.map(list.group(names, tostring), function(same) return same[1] end), NAMES_MAX)
  return shown[1]
    and table.concat(shown, ", ") .. (rest > 0 and (" and %d more"):format(rest) or "")
end

--- Names the rows that changed, the worse ones first, and counts the scenarios that were not compared in full.
---@param report lag.Report
---@param quote lag.Quote
---@return string headline
---@return string? verdict that of the gates, if there are any
function view.headline(report, quote)
  local facts = report.comparison or {}
  local labels = { worse = {}, allowed = {}, better = {}, suspect = {} }
  local parts, seeds_needed, early_count = {}, 0, 0
  for _, each in ipairs(report.comparisons) do
    for _, row in ipairs(list.filter(each.rows, function(row) return not row.is_detail end)) do
      local kind = row.is_suspect and "suspect" or row.verdict
      if kind == "worse" and facts.is_gated and not row.closed then kind = "allowed" end
      table.insert(labels[kind] or {}, row.label)
      seeds_needed = math.max(seeds_needed, row.seeds_needed or 0)
    end
    if each.seeds < each.seeds_needed then
      seeds_needed = math.max(seeds_needed, each.seeds_needed)
    end
    early_count = early_count + math.min(each.ended_early, 1)
  end
  local function add(template, text) parts[#parts + 1] = text and template:format(text) or nil end
  local function add_count(template, count)
    add(template, (count or 0) > 0 and words.counted(count, "scenario"))
  end
  add("gate failed: %s",
    join(list.map(report.changes, function(change) return change.closed and change.figure end)))
  add("worse: %s", join(labels.worse))
  add("newly failing: %s", join(list.map(report.newly_failing, quote)))
  add(report.has_failed and "also worse: %s" or "worse but allowed: %s", join(labels.allowed))
  add("cannot tell: %s", join(labels.suspect))
  add("better: %s", join(labels.better))
  parts[1] = parts[1] or "no significant change"
  add("try %d seeds", seeds_needed > 0 and not labels.worse[1] and seeds_needed)
  add_count("%s added", facts.only_new)
  add_count("%s removed", facts.only_old)
  add_count("%s ended early on both sides", early_count)
  add("%s", words.unfinished(report) and "a sweep has not finished")
  add("only the window %s", report.window and quote(report.window))
  if not facts.is_gated then return table.concat(parts, "; ") end
  local is_open = labels.suspect[1] or seeds_needed + early_count + #facts.weak_gates > 0
  local verdict = (is_open or report.undecided[1] or words.unfinished(report)) and "undecided"
  for _, scenario in ipairs(report.scenarios) do
    verdict = verdict or guarantees.has_measure_only(scenario.guarantees) and "measured only"
  end
  return table.concat(parts, "; "), report.has_failed and "fail" or verdict or "pass"
end

local function show(value, unit, is_lower_bound)
  if not value then return "-" end
  if unit == "failures" then return ("%.2g a run"):format(value) end
  if unit == "share" then return value > 1 and "over 100 %" or ("%.3g %%"):format(100 * value) end
  return value == math.huge and "never" or words.value(value, unit, is_lower_bound)
end

local COLUMNS = {
  { text = "figure", cell_of = function(row) return row.label end },
  { text = "before", is_number = true,
    cell_of = function(row) return show(row.before, row.unit, row.is_before_bound) end },
  { text = "after", is_number = true,
    cell_of = function(row) return show(row.now, row.unit, row.is_now_bound) end },
  { text = "verdict",
    cell_of = function(row) return { text = row.verdict, tone = TONES[row.verdict] } end },
}

--- Returns the tables, the gravest first. `command` reproduces the run in which the first worse row rose most.
---@param report lag.Report
---@return { heading: string, grid: grid.Grid, command: string?, is_notable: boolean }[]
function view.tables(report)
  return list.map(report.comparisons, function(each)
    local heading =
      ("%s against %s, %s"):format(each.scenario, each.old, words.counted(each.seeds, "seed"))
    local worse = list.filter(each.rows, function(row) return row.verdict == "worse" end)[1]
      or list.filter(each.rows, function(row) return row.is_suspect end)[1] or {}
    return { heading = heading, grid = grid.new(heading, each.rows, COLUMNS),
      command = worse["repeat"], is_notable = each.is_notable }
  end)
end

return view

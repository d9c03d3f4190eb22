-- The headline and the tables of a comparison (comparison.lua), which all formats share.
local grid = require "reports.lag.grid"
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local view = {}

local NAMES_MAX, SCENARIOS_MAX = 5, 3
local TONES = { worse = "bad", better = "good", ["cannot tell"] = "warn" }

local function join(names, limit)
  local shown, rest = list.head(names, limit or NAMES_MAX)
  return shown[1]
    and table.concat(shown, ", ") .. (rest > 0 and (" and %d more"):format(rest) or "")
end

local function label(row) return row.label .. (row.part and (" (%s)"):format(row.part) or "") end

--- Names the rows that `applies` selects, with their scenario if there are several.
local function name_rows(comparisons, quote, applies)
  return join(list.map(comparisons, function(each)
    local names = join(list.map(each.rows, function(row) return applies(row) and label(row) end))
    return names and names .. (comparisons[2] and " in " .. quote(each.scenario) or "")
  end), SCENARIOS_MAX)
end

--- Names the rows that changed, the worse ones first, and counts the scenarios that were not compared in full.
---@param report lag.Report
---@param quote lag.Quote
---@return string headline
---@return string? verdict that of the gates, if there are any
function view.headline(report, quote)
  local facts, parts = report.comparison or {}, {}
  local function add(template, text) parts[#parts + 1] = text and template:format(text) or nil end
  local function add_rows(template, applies)
    add(template, name_rows(report.comparisons, quote, applies))
  end
  local function add_count(template, count)
    add(template, (count or 0) > 0 and words.counted(count, "scenario"))
  end
  local function decides(row) return row.is_gated or not facts.is_gated end
  local function is_open(row) return row.is_suspect and decides(row) end
  local seeds_needed, early_count, has_open, has_few = 0, 0, facts.is_empty, false
  for _, each in ipairs(report.comparisons) do
    for _, row in ipairs(list.filter(each.rows, decides)) do
      seeds_needed = math.max(seeds_needed, row.seeds_needed or 0)
      has_open, has_few = has_open or row.is_suspect, has_few or row.is_weak
    end
    early_count = early_count + math.min(each.ended_early, 1)
  end
  local function is_worse(row) return row.verdict == "worse" and not is_open(row) end
  add_rows("worse: %s", function(row) return row.closed or is_worse(row) and not facts.is_gated end)
  add("newly failing: %s", join(list.map(report.newly_failing, quote)))
  local is_decided = parts[1] ~= nil
  add_rows("cannot tell: %s", is_open)
  add_rows("worse but allowed: %s",
    function(row) return is_worse(row) and row.is_gated and not row.closed end)
  add_rows("worse but not gated: %s", function(row) return is_worse(row) and not decides(row) end)
  add_rows("better: %s", function(row) return row.verdict == "better" end)
  parts[1] = parts[1] or facts.is_empty and "nothing was compared" or "no significant change"
  add(has_few and "too few seeds; try %d seeds" or "try %d seeds",
    seeds_needed > 0 and not is_decided and seeds_needed)
  add_count("%s added", facts.only_new)
  add_count("%s removed", facts.only_old)
  add_count("%s ended early on both sides", early_count)
  add("%s", words.unfinished(report) and "a sweep has not finished")
  add("only the window %s", report.window and quote(report.window))
  if not facts.is_gated then return table.concat(parts, "; ") end
  local is_undecided = has_open or has_few or early_count > 0 or report.undecided[1]
  local verdict = (is_undecided or words.unfinished(report)) and "undecided"
  for _, scenario in ipairs(report.scenarios) do
    verdict = verdict or guarantees.has_measure_only(scenario.guarantees) and "measured only"
  end
  return table.concat(parts, "; "), report.has_failed and "fail" or verdict or "pass"
end

local function show_amount(row, value, is_bound)
  if row.unit == "seconds" or row.unit == "bytes" then
    return words.value(value, row.unit, is_bound)
  end
  if row.is_sum then return words.count(value + 0.5) .. " in all" end
  return value < 100 and ("%.3g"):format(value) or words.count(value + 0.5)
end

local function show_side(row, side)
  if not side then return "-" end
  if side.value == math.huge then return "never" end
  local never = side.never_count > 0 and (", %d never"):format(side.never_count) or ""
  return show_amount(row, side.value, side.is_bound) .. never
end

local function verdict_cell(row)
  local remark = row.verdict == "worse" and row.is_gated and not row.closed
    and (row.is_suspect and ", may exceed its allowance" or " but allowed")
  return { text = row.verdict .. (remark or ""), tone = TONES[row.verdict] }
end

local function columns(is_gated)
  return list.filter({
    { text = "figure", cell_of = label },
    { text = "before", is_number = true,
      cell_of = function(row) return show_side(row, row.tested_before) end },
    { text = "after", is_number = true,
      cell_of = function(row) return show_side(row, row.tested_now) end },
    { text = "allowed", is_number = true, needs_gates = true, cell_of = function(row)
      return row.is_gated and row.allowance and "+" .. show_amount(row, row.allowance) or "-"
    end },
    { text = "verdict", cell_of = verdict_cell },
  }, function(column) return is_gated or not column.needs_gates end)
end

--- Returns the tables, the gravest first. `command` reproduces the run in which the gravest row rose most.
---@param report lag.Report
---@return { heading: string, grid: grid.Grid, command: string?, is_notable: boolean }[]
function view.tables(report)
  local used = columns(report.comparison and report.comparison.is_gated)
  return list.map(report.comparisons, function(each)
    local heading = ("%s against %s, mean of %s"):format(each.scenario, each.old,
      words.counted(each.seeds, "seed"))
    return { heading = heading, grid = grid.new(heading, each.rows, used),
      command = each["repeat"], is_notable = each.is_notable }
  end)
end

return view

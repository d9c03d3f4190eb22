-- The headline and the tables of a comparison (comparison.lua), which all formats share.
local grid = require "reports.lag.grid"
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local view = {}

local NAMES_MAX, SCENARIOS_MAX = 5, 3
local TONES = { worse = "bad", better = "good", ["cannot tell"] = "warn" }

local function join(names)
  local shown, rest = list.head(names, NAMES_MAX)
  return shown[1]
    and table.concat(shown, ", ") .. (rest > 0 and (" and %d more"):format(rest) or "")
end

local function label(row) return row.label .. (row.part and (" (%s)"):format(row.part) or "") end

local function is_gated(report) return (report.comparison or {}).is_gated end

--- Returns the rows that can fail a gate, or all rows if there are no gates.
local function deciding_rows(report)
  local rows = {}
  for _, each in ipairs(report.comparisons) do list.extend(rows, each.rows) end
  return list.filter(rows, function(row) return row.is_gated or not is_gated(report) end)
end

local function count_with(items, key)
  return #list.filter(items, function(item) return item[key] end)
end

local function count_early(report)
  return #list.filter(report.comparisons, function(each) return each.ended_early > 0 end)
end

--- Returns the verdict of the gates, or nil if there are none.
---@param report lag.Report|table also before document.load
---@return "fail"|"undecided"|"measured only"|"pass"|nil
function view.verdict(report)
  if not is_gated(report) then return nil end
  if report.has_failed then return "fail" end
  local rows = deciding_rows(report)
  local open_count = count_with(rows, "is_suspect") + count_with(rows, "is_weak")
    + count_with(report.limits, "undecided") + count_early(report)
  if open_count > 0 or report.comparison.is_empty or words.unfinished(report) then
    return "undecided"
  end
  for _, scenario in ipairs(report.scenarios) do
    if guarantees.has_measure_only(scenario.guarantees) then return "measured only" end
  end
  return "pass"
end

--- Returns the words under which the headline names a row, if it does.
local function kind_of(row, has_gates)
  if row.is_accepted then return nil end
  if row.closed or row.verdict == "worse" and not has_gates then return "worse" end
  if row.is_suspect and (row.is_gated or not has_gates) then
    return row.verdict == "not compared" and row.verdict or "cannot tell"
  end
  if row.verdict == "worse" then
    return row.is_gated and "worse but allowed" or "worse but not gated"
  end
  -- Further healthy nodes dilute a percentile of all copies, although no client gains anything.
  local may_be_diluted = row.figure == "lag.p99" and not row.is_gated
  return row.verdict == "better" and not may_be_diluted and "better" or nil
end

--- Returns a clause for each scenario that has rows of this kind.
local function name_rows(report, kind, quote)
  local clauses, rest = list.head(list.map(report.comparisons, function(each)
    local names = join(list.map(each.rows,
      function(row) return kind_of(row, is_gated(report)) == kind and label(row) end))
    local place = report.comparisons[2] and " in " .. quote(each.scenario) or ""
    return names and ("%s%s: %s"):format(kind, place, names)
  end), SCENARIOS_MAX)
  clauses[#clauses + 1] = rest > 0 and kind .. " in " .. words.counted(rest, "more scenario") or nil
  return clauses
end

--- Names the rows that changed, the worse ones first, and counts the scenarios that were not compared in full.
---@param report lag.Report
---@param quote lag.Quote
---@return string
function view.headline(report, quote)
  local facts, parts = report.comparison or {}, name_rows(report, "worse", quote)
  local function add(template, text) parts[#parts + 1] = text and template:format(text) or nil end
  local function add_count(template, count)
    add(template, (count or 0) > 0 and words.counted(count, "scenario"))
  end
  add("newly failing: %s", join(list.map(report.newly_failing, quote)))
  add("not compared: %s", join(list.map(report.not_compared, quote)))
  local rows, seeds_needed = parts[1] and {} or deciding_rows(report), 0
  for _, row in ipairs(rows) do seeds_needed = math.max(seeds_needed, row.seeds_needed or 0) end
  list.extend(parts, name_rows(report, "cannot tell", quote))
  list.extend(parts, name_rows(report, "not compared", quote))
  add("accepted: %s", report.accepted[1] and quote(table.concat(report.accepted, ", ")))
  for _, kind in ipairs { "worse but allowed", "worse but not gated", "better" } do
    list.extend(parts, name_rows(report, kind, quote))
  end
  parts[1] = parts[1] or facts.is_empty and "nothing was compared" or "no significant change"
  add("%s", count_with(rows, "is_weak") > 0 and "too few seeds")
  add("try %d seeds", seeds_needed > 0 and seeds_needed)
  add_count("%s added", facts.only_new)
  add_count("%s removed", facts.only_old)
  add_count("%s ended early on both sides", count_early(report))
  add("%s", words.unfinished(report) and "a sweep has not finished")
  add("only the window %s", report.window and quote(report.window))
  return table.concat(parts, "; ")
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
  return { text = row.verdict .. (row.is_accepted and ", accepted" or remark or ""),
    tone = TONES[row.verdict] }
end

local function columns(has_gates)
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
  }, function(column) return has_gates or not column.needs_gates end)
end

--- Returns the tables, the gravest first. `command` reproduces the run in which the gravest row rose most.
---@param report lag.Report
---@return { heading: string, grid: grid.Grid, command: string?, is_notable: boolean }[]
function view.tables(report)
  local used = columns(is_gated(report))
  return list.map(report.comparisons, function(each)
    local heading = ("%s against %s, %s"):format(each.scenario, each.old,
      each.seeds > 0 and "mean of " .. words.counted(each.seeds, "seed")
      or "with no seeds to compare")
    return { heading = heading, grid = grid.new(heading, each.rows, used),
      command = each["repeat"], is_notable = each.is_notable }
  end)
end

--- Returns a sentence for each scenario that fails its gate or leaves it undecided, with a command that shows why.
---@param report lag.Report
---@return { scenario: string, text: string, command: string? }[]
function view.findings(report)
  return list.extend(list.extend({}, report.problems), list.map(report.comparisons, function(each)
    local texts = list.map(each.rows, function(row)
      return (row.closed or row.is_suspect and row.is_gated) and ("%s from %s to %s%s"):format(
        label(row), show_side(row, row.tested_before), show_side(row, row.tested_now),
        row.closed and "" or " (not proven)")
    end)
    return texts[1] and { scenario = each.scenario, command = each["repeat"],
      text = ("%s, in the mean of %s"):format(table.concat(texts, "; "),
        words.counted(each.seeds, "run")) }
  end))
end

return view

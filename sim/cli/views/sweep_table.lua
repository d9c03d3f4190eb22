-- The table of a sweep with --vary: the outcome of each scenario for each combination of values.
local list = require "sim.base.lua.list"
local screen = require "sim.cli.views.screen"
local terminal = require "sim.cli.views.terminal"
local worst = require "reports.run.outcome".worst
local sweep_table = {}

---@class sweep_table.Table
---@field header string[]
---@field rows { [integer]: string, is_bad: boolean }[]

local CELL_COLUMNS_MAX = 44

---@param outcome summary.Outcome
---@return string
local function describe(outcome)
  local failed = outcome.runs - outcome.passed
  if outcome.runs == 0 then return "not run" end
  if outcome.errors > 0 then return ("ERROR %d/%d"):format(outcome.errors, outcome.runs) end
  if failed > 0 then return ("FAIL %d/%d"):format(failed, outcome.runs) end
  if outcome.is_undecided then return "UNDECIDED" end
  local remarks = { outcome.is_measure_only and "measured" or "pass" }
  remarks[#remarks + 1] = outcome.lost_runs > 0 and "data lost"
    or worst(outcome.figures.never_visible) > 0 and "writes never visible"
    or outcome.tolerating_runs > 0 and "with violations" or nil
  if outcome.is_unjudged then table.insert(remarks, "not judged") end
  if outcome.is_partial then
    table.insert(remarks, "only " .. terminal.count(outcome.runs, "run"))
  end
  return table.concat(remarks, ", ")
end

local function is_bad(outcome)
  return outcome.passed < outcome.runs or outcome.lost_runs > 0 or outcome.is_undecided
end

--- Returns a table with a row for each group of outcomes. All groups have the same length.
local function build(corner, groups, row_key, column_key)
  local function cells(first, outcomes, convert)
    return list.extend({ first }, list.map(outcomes, convert))
  end
  return {
    header = cells(corner, groups[1], function(outcome) return outcome[column_key] end),
    rows = list.map(groups, function(outcomes)
      return list.copy(cells(outcomes[1][row_key], outcomes, describe),
        { is_bad = list.filter(outcomes, is_bad)[1] ~= nil })
    end),
  }
end

--- Returns the lines of a table, the header first.
local function align(grid)
  local rows, widths = {}, {}
  for index, row in ipairs(list.extend({ grid.header }, grid.rows)) do
    rows[index] = list.map(row, function(cell, column)
      local text = screen.truncate(terminal.escape(cell), CELL_COLUMNS_MAX)
      widths[column] = math.max(widths[column] or 0, screen.width(text))
      return text
    end)
  end
  return list.map(rows, function(row)
    local cells = list.map(row, function(text, column)
      return text .. (row[column + 1] and (" "):rep(widths[column] - screen.width(text)) or "")
    end)
    return "  " .. table.concat(cells, "   ")
  end)
end

local function fits(grid)
  return not list.filter(align(grid),
    function(line) return screen.width(line) > screen.COLUMNS end)[1]
end

--- Returns the first form that fits on the screen: a column for each value, one for each scenario, or a single column.
---@param sweep sweep.Summary
---@return sweep_table.Table
function sweep_table.build(sweep)
  local outcomes, keys = sweep.outcomes, table.concat(sweep.varied, " ")
  local function by(key) return list.group(outcomes, function(outcome) return outcome[key] end) end
  local wide = build("scenario \\ " .. keys, by("path"), "base_name", "values")
  if fits(wide) then return wide end
  local tall = build(keys, by("values"), "values", "base_name")
  if fits(tall) then return tall end
  local narrow = build("scenario", by("name"), "name", "name")
  narrow.header[2] = "outcome"
  return narrow
end

--- Prints at most `limit` rows. If there are more, those with a failure or a loss come first.
---@param out terminal.Output
---@param sweep sweep.Summary
---@param limit? integer
function sweep_table.print(out, sweep, limit)
  local grid, rest = sweep_table.build(sweep), 0
  if limit and #grid.rows > limit then
    list.sort_by(grid.rows, function(row) return row.is_bad and 0 or 1 end)
    grid.rows, rest = list.head(grid.rows, limit - 1)
  end
  for _, line in ipairs(align(grid)) do out.raw("%s", line) end
  if rest > 0 then out.raw("  and %s", terminal.count(rest, "more row")) end
end

--- Prints the whole table as GitHub's Markdown. Names are code spans, in which only "`" and "|" have a meaning.
---@param out terminal.Output
---@param sweep sweep.Summary
function sweep_table.markdown(out, sweep)
  local function code(text)
    return "`" .. terminal.escape(text):gsub("[`|]", { ["`"] = "\\x60", ["|"] = "\\x7c" }) .. "`"
  end
  local grid = sweep_table.build(sweep)
  out.raw("| %s |\n|%s", table.concat(list.map(grid.header, code), " | "),
    (" --- |"):rep(#grid.header))
  for _, row in ipairs(grid.rows) do
    out.raw("| %s | %s |", code(row[1]), table.concat(row, " | ", 2))
  end
  out.raw("")
end

return sweep_table

-- Renders the layout of a report (layout.lua) for a terminal. --verbose adds the folded sections.
local answer = require "reports.lag.answer"
local document = require "reports.lag.document"
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local layout = require "reports.lag.layout"
local list = require "sim.base.lua.list"
local metric_table = require "reports.lag.metric_table"

local terminal = {}

local TONES = { pass = "good", fail = "bad", error = "bad" }
local CLOSING_LINES = 2 -- They name --verbose, and the page of --out.

--- Breaks a sentence before words, so that no new line begins like a command of a CI system.
local function wrap(text)
  local cut = #text > grid.COLUMNS and text:sub(1, grid.COLUMNS + 2):match("^.*[^%s%d]() %w")
  if not cut then return text end
  return text:sub(1, cut - 1) .. "\n" .. wrap("   " .. text:sub(cut))
end

--- `colours` has the escape sequence that begins each tone, and `plain`, which ends it.
local function new_screen(colours)
  local screen = { lines = {} }
  function screen.paint(tone, text)
    return tone and colours[tone] .. text .. colours.plain or text
  end
  function screen.raw(text) table.insert(screen.lines, text) end
  function screen.text(text, tone) screen.raw(screen.paint(tone, wrap(text))) end
  function screen.grid(source)
    if source.rows[1] then screen.raw(grid.terminal(source, screen.paint, 1)) end
  end
  return screen
end

local function print_section(screen, section)
  screen.raw("\n== " .. section.title)
  for _, block in ipairs(section) do
    local prefix = block.label and block.label .. ": " or ""
    if block.grid then
      screen.raw(block.label and "\n-- " .. block.label or "")
      screen.grid(block.grid)
    elseif block.command then
      screen.raw(prefix .. block.command)
    elseif block.text then
      screen.text(prefix .. block.text)
    end
  end
end

local function split(text, separator)
  local pieces = {}
  for piece in (text .. separator):gmatch("(.-)" .. separator) do pieces[#pieces + 1] = piece end
  return pieces
end

--- Returns the lines of each part of a table. A table that is too wide for a terminal has several.
local function split_table(source, paint)
  local parts = source.rows[1] and split(grid.terminal(source, paint, 1), "\n\n") or {}
  return list.map(parts, function(part) return split(part, "\n") end)
end

--- An answer with a limit on its lines omits these kinds of items, in this order.
local RANKS = { blank = 1, subject = 2, footnote = 3, minor = 4, warning = 5,
  legend = 6, row = 7, harm = 8 }

--- Returns the answer as items, each of which may have several lines.
local function list_items(made, screen)
  local items = {}
  local function add(text, kind) items[#items + 1] = { text = text, rank = RANKS[kind] } end
  local verdict = made.verdict:upper()
  local first = wrap(verdict .. "  " .. made.text)
  add(screen.paint(TONES[made.verdict], verdict) .. first:sub(#verdict + 1))
  for _, note in ipairs(made.notes) do
    add(screen.paint(note.tone, wrap("  " .. note.text)),
      note.tone == "bad" and "harm" or "warning")
  end
  for index, line in ipairs(made.context) do
    add(wrap(("%-10s %s"):format(line.label, line.text)), index == 1 and "subject")
  end
  if not made.table.grid.rows[1] then add("", "blank") end
  for _, part in ipairs(split_table(made.table.grid, screen.paint)) do
    add("", "blank")
    add(part[1])
    for index, row in ipairs(made.table.grid.rows) do
      add(part[index + 1], row[1].importance or "row")
    end
  end
  for index, text in ipairs(made.table.notes) do
    add(wrap(text), index > 1 and "footnote" or "legend")
  end
  if made.time then add(wrap(made.time.text)) end
  add("", "blank")
  for _, text in ipairs(made.warnings) do add(wrap("warning: " .. text), "warning") end
  for _, command in ipairs(made.commands) do add(command.label .. ": " .. command.text) end
  if made.accept then add("accept: --accept " .. format.shell_word(made.accept)) end
  return items
end

--- Omits items until at most `lines_max` lines are left.
local function fit(items, lines_max)
  local function count(item) return select(2, item.text:gsub("\n", "")) + 1 end
  local excess = -lines_max
  for index, item in ipairs(items) do excess, item.index = excess + count(item), index end
  local optional = list.sort_by(list.filter(items, function(item) return item.rank end),
    function(item) return item.rank, -item.index end)
  for _, item in ipairs(optional) do
    if excess > 0 then item.is_omitted, excess = true, excess - count(item) end
  end
  return list.filter(items, function(item) return not item.is_omitted end)
end

---@param source table the document of report.lua, with `colours` and `is_verbose`
---@return string
function terminal.render(source)
  local report = document.load(source)
  local made, screen = layout.of(report, tostring), new_screen(report.colours)
  local items = list_items(made, screen)
  local lines_max = not report.is_verbose and report.lines_max or math.huge
  local shown = fit(items, lines_max - CLOSING_LINES)
  for _, item in ipairs(shown) do screen.raw(item.text) end
  local omitted = list.filter(items,
    function(item) return item.is_omitted and item.rank >= RANKS.minor end)
  if not report.is_verbose then
    screen.raw("--verbose shows the details" .. (omitted[1]
      and (", and %d more of its warnings, notes and rows"):format(#omitted) or ""))
  end
  for _, section in ipairs(report.is_verbose and made.sections or {}) do
    print_section(screen, section)
  end
  return table.concat(screen.lines, "\n") .. "\n"
end

--- Returns the table for the summary of a sweep: the lines of each of its parts, its notes, and the grid.
---@param source table the document of report.lua
---@return string[][], string[], grid.Grid
function terminal.table(source)
  local report = document.load(source)
  local made = metric_table.of(report, layout.choose_scenarios(report))
  return split_table(made.grid, function(_, text) return text end), list.map(made.notes, wrap),
    made.grid
end

--- Returns the answer that a sweep prints below its summary, or "" if it compared nothing.
---@param source table the document of report.lua
---@return string
function terminal.answer(source)
  local report = document.load(source)
  if not (report.comparisons[1] or report.studies[1]) then return "" end
  report.verdict = "measured" -- The sweep has printed its verdict, and the reason for that.
  return wrap("effect: " .. answer.of(report, tostring).text) .. "\n"
end

return terminal

-- Renders the layout of a report (layout.lua) for a terminal. --verbose adds the folded sections.
local answer = require "reports.lag.answer"
local document = require "reports.lag.document"
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local layout = require "reports.lag.layout"

local terminal = {}

local TONES = { pass = "good", fail = "bad", error = "bad" }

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

---@param source table the document of report.lua, with `colours` and `is_verbose`
---@return string
function terminal.render(source)
  local report = document.load(source)
  local made, screen = layout.of(report, tostring), new_screen(report.colours)
  local verdict = made.verdict:upper()
  local first = wrap(verdict .. "  " .. made.text)
  screen.raw(screen.paint(TONES[made.verdict], verdict) .. first:sub(#verdict + 1))
  for _, note in ipairs(made.notes) do screen.text("  " .. note.text, note.tone) end
  for _, line in ipairs(made.context) do screen.text(("%-10s %s"):format(line.label, line.text)) end
  screen.raw("")
  screen.grid(made.table.grid)
  for _, text in ipairs(made.table.notes) do screen.text(text) end
  if made.time then screen.text(made.time.text) end
  screen.raw("")
  for _, text in ipairs(made.warnings) do screen.text("warning: " .. text) end
  for _, command in ipairs(made.commands) do screen.raw(command.label .. ": " .. command.text) end
  if made.accept then screen.raw("accept: --accept " .. format.shell_word(made.accept)) end
  if not report.is_verbose then screen.raw("--verbose shows the details") end
  for _, section in ipairs(report.is_verbose and made.sections or {}) do
    print_section(screen, section)
  end
  return table.concat(screen.lines, "\n") .. "\n"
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

-- Prints the result of `replisim check`.
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local markdown = require "reports.check.markdown"
local terminal = require "sim.cli.views.terminal"
local wording = require "reports.check.wording"

local view = {}

local WIDTH, LABEL_WIDTH, NOTES_MAX, DEFAULT_SEEDS = 100, 11, 3, 10
-- These are the colours of verdicts, of the tones of cells, and of labels.
local COLOURS = {
  pass = "green", fail = "red", error = "red", bad = "red", warn = "yellow", warning = "yellow",
}

--- Joins words into lines of at most `width` characters. A longer word gets a line of its own, and
--- so does each stage of a pipeline.
local function fill(words, width)
  local lines = { words[1] }
  for index = 2, #words do
    local joined = lines[#lines] .. " " .. words[index]
    local fits = grid.width(joined) <= width and words[index] ~= "|"
    lines[fits and #lines or #lines + 1] = fits and joined or words[index]
  end
  return lines
end

local function wrap_text(text, width)
  local words = {}
  for word in text:gmatch("%S+") do words[#words + 1] = word end
  return fill(words, width)
end

--- Continues a long command with backslashes, but not inside quotes or after an option such as -o.
local function wrap_command(command, width)
  if grid.width(command) <= width then return { command } end
  local words, quote = {}, nil
  for word in (command .. " "):gmatch("([^ ]*) ") do
    local is_joined = quote or (words[#words] or ""):find("^%-%a$")
    words[is_joined and #words or #words + 1] = is_joined and words[#words] .. " " .. word or word
    for mark in word:gsub("'\\''", ""):gmatch("['\"]") do
      if not quote then quote = mark elseif mark == quote then quote = nil end
    end
  end
  local lines = fill(words, width - 4)
  for index, line in ipairs(lines) do
    lines[index] = (index > 1 and "  " or "") .. line .. (index < #lines and " \\" or "")
  end
  return lines
end

--- Prints lines below each other, the first of them after `lead`.
local function print_hanging(out, lead, lines, colour)
  for index, line in ipairs(lines) do
    local before = index > 1 and (" "):rep(#lead) or colour and out.paint(colour, lead) or lead
    out.raw("%s%s", before, terminal.escape(line))
  end
end

---@param out terminal.Output
---@param indent string
---@param rows html.Row[]
local function print_rows(out, indent, rows)
  for _, row in ipairs(rows) do
    local lead = indent .. row[1] .. (" "):rep(LABEL_WIDTH - #row[1])
    for _, text in ipairs(row[2]) do
      -- The command that reproduces a finding stays on one line, so that it can be taken from a log with grep.
      local width = row[1] == "reproduce" and math.huge or WIDTH - #lead
      local lines = (row.is_command and wrap_command or wrap_text)(text, width)
      print_hanging(out, lead, lines, COLOURS[row[1]])
      if row.is_command then lead = (" "):rep(#lead) end -- Commands are pasted together.
    end
  end
end

--- Returns the table with names of pods that are as long as the width allows.
local function fit_table(check)
  for pod_width = WIDTH, 1, -1 do
    local operations, widest = wording.table(check, pod_width), 0
    for line in grid.terminal(operations, function(_, text) return text end):gmatch("[^\n]+") do
      widest = math.max(widest, grid.width(line))
    end
    if widest <= WIDTH or pod_width == 1 then return operations end
  end
end

local function print_table(out, check)
  local lead = check.verdict:upper() .. "  "
  print_hanging(out, lead, wrap_text(wording.subject(check), WIDTH - #lead), COLOURS[check.verdict])
  print_rows(out, "  ", wording.conditions(check))
  out.raw("\n%s\n", grid.terminal(fit_table(check), function(tone, text)
    return out.paint(COLOURS[tone], text)
  end))
end

local function first_notes(check, notes)
  local shown, rest = terminal.head(notes, check.is_verbose and #notes or NOTES_MAX)
  if rest > 0 then shown[#shown + 1] = ("--verbose shows %d more."):format(rest) end
  return shown
end

--- Returns the rows that say what to do next.
local function next_steps(check)
  if check.verdict == "error" then
    return { { "next", { "Reproduce the error with the command above." } } }
  elseif check.verdict == "pass" then
    local advice = check.load.defaults.data and "Give the real amount of data, as in --data 500GiB."
      or "Check each change in CI (docs/check.md)."
    if #check.seeds < DEFAULT_SEEDS then
      advice = ("Few seeds can miss a rare failure, so also run --seeds %d. %s"):format(
        DEFAULT_SEEDS, advice)
    end
    return { { "next", { advice } } }
  end
  local file = format.shell_word((check.folder or "OUT") .. "/check.json")
  return {
    { "next", { "To accept these findings and fail only on new ones, add this option:" } },
    { "", { "--baseline " .. file }, is_command = true },
  }
end

---@param out terminal.Output
---@param check table the result of report.document, with `has_page`
function view.text(out, check)
  print_table(out, check)
  for number, finding in ipairs(check.findings) do
    local lead = number .. ". "
    local text = (finding.is_accepted and "Accepted: " or "") .. wording.sentence(check, finding)
    print_hanging(out, lead, wrap_text(text, WIDTH - #lead), "bold")
    local is_short = finding.is_accepted and not check.is_verbose
    print_rows(out, (" "):rep(#lead),
      is_short and { wording.also(check, finding) } or wording.details(check, finding))
    out.raw("")
  end
  local internal, violations = wording.internal(check)
  if internal and not check.is_verbose then internal = internal .. " --verbose has the details." end
  print_rows(out, "", wording.footnotes(check))
  print_rows(out, "", {
    { "assumed", first_notes(check, check.assumed) },
    { "ignored", first_notes(check, check.ignored) },
    { "internal", { internal } },
  })
  if check.is_verbose then print_rows(out, "  ", violations) end
  print_rows(out, "", { { "page", { check.has_page and check.folder .. "/index.html" or nil } } })
  print_rows(out, "", wording.try_fixes(check))
  print_rows(out, "", next_steps(check))
end

---@param out terminal.Output
---@param check table the result of report.document
function view.markdown(out, check)
  out.write(markdown.render(check))
end

return view

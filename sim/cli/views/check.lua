-- Prints the result of `replisim check`.
local answer = require "reports.check.answer"
local brief = require "reports.check.brief"
local comparison = require "reports.check.comparison"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local markdown = require "reports.check.markdown"
local scenarios = require "reports.check.scenarios"
local summary = require "reports.check.summary"
local terminal = require "sim.cli.views.terminal"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"
local words = require "reports.lag.words"

local view = {}

local WIDTH, LABEL_WIDTH, LINES_MAX = 100, 11, 60
-- The answer of a gate has at most this many lines if it passes, and if it has one failure.
local BRIEF_WIDTH, PASS_LINES_MAX, FAILURE_LINES_MAX, FURTHER_FAILURE_LINES = 120, 8, 20, 6
-- These are the colours of verdicts, of the tones of cells, and of labels.
local COLOURS = {
  undecided = "yellow", review = "yellow",
  pass = "green", fail = "red", error = "red", bad = "red", warn = "yellow", warning = "yellow",
  caution = "yellow", ["trade-off"] = "yellow", ["one-way"] = "red",
}
-- The commands with these labels stay on one line, so that they can be taken from a log with grep.
local UNWRAPPED = { reproduce = true, example = true, accept = true }

--- Joins words into lines of at most `width` characters. A longer word gets a line of its own, and
--- so does each stage of a pipeline.
local function fill(parts, width)
  local lines = { parts[1] }
  for index = 2, #parts do
    local joined = lines[#lines] .. " " .. parts[index]
    local fits = grid.width(joined) <= width and parts[index] ~= "|"
    lines[fits and #lines or #lines + 1] = fits and joined or parts[index]
  end
  return lines
end

local function wrap_text(text, width)
  local parts = {}
  for word in text:gmatch("%S+") do parts[#parts + 1] = word end
  return fill(parts, width)
end

--- Continues a long command with backslashes, but not inside quotes or after an option such as -o.
local function wrap_command(command, width)
  if grid.width(command) <= width then return { command } end
  local parts, quote = {}, nil
  for word in (command .. " "):gmatch("([^ ]*) ") do
    local is_joined = quote or (parts[#parts] or ""):find("^%-%a$")
    parts[is_joined and #parts or #parts + 1] = is_joined and parts[#parts] .. " " .. word or word
    for mark in word:gsub("'\\''", ""):gmatch("['\"]") do
      if not quote then quote = mark elseif mark == quote then quote = nil end
    end
  end
  local lines = fill(parts, width - 4)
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

local function lead_of(row) return row[1] .. (" "):rep(math.max(LABEL_WIDTH - #row[1], 1)) end

---@param out terminal.Output
---@param indent string
---@param rows html.Row[]
local function print_rows(out, indent, rows)
  for _, row in ipairs(rows) do
    local lead = indent .. lead_of(row)
    for _, text in ipairs(row[2]) do
      local width = (UNWRAPPED[row[1]] or row.language) and math.huge or WIDTH - #lead
      local lines = (row.is_command and wrap_command or wrap_text)(text, width)
      print_hanging(out, lead, lines, COLOURS[row[1]])
      if row.is_command then lead = (" "):rep(#lead) end
    end
  end
end

--- Returns the table with names of pods that are as long as the width allows, and its legend.
local function fit_table(check)
  for pod_width = WIDTH, 1, -1 do
    local widest, operations, has_tolerated = 0, wording.table(check, pod_width)
    for line in grid.terminal(operations, function(_, text) return text end):gmatch("[^\n]+") do
      widest = math.max(widest, grid.width(line))
    end
    if widest <= WIDTH or pod_width == 1 then
      return operations, has_tolerated and "* tolerated: it is unavoidable, or --at-most allows it"
    end
  end
end

local function print_paragraph(out, lead, text, colour)
  print_hanging(out, lead, wrap_text(text, WIDTH - #lead), colour)
end

local function print_answer(out, check, short)
  local lead, reason = answer.verdict(check):upper() .. "  ", answer.reason(check)
  print_paragraph(out, lead, answer.counts(check), COLOURS[answer.verdict(check)] or "red")
  if reason then print_paragraph(out, (" "):rep(#lead), reason) end
  print_rows(out, "", short.head)
  if short.entries[1] then out.raw("") end
  for _, entry in ipairs(short.entries) do
    print_paragraph(out, "- ", entry.harm)
    print_paragraph(out, "    ", ("%s: %s"):format(entry.label, entry.remedy))
  end
  print_rows(out, "", short.cautions)
end

local function print_table(out, operations, legend)
  out.raw("\n%s", grid.terminal(operations, function(tone, text)
    return out.paint(COLOURS[tone], text)
  end))
  if legend then out.raw("%s", legend) end
end

local function print_heading(out, title)
  out.raw("\n%s", out.paint("bold", terminal.escape("== " .. title)))
end

local function print_part(out, check, part)
  print_heading(out, part.title)
  for index, number in ipairs(part.numbers) do
    local lead, finding = number .. ". ", check.findings[number]
    if index > 1 then out.raw("") end
    print_paragraph(out, lead, wording.excuse(finding) .. wording.sentence(check, finding), "bold")
    print_rows(out, (" "):rep(#lead), wording.details(check, finding))
  end
  if part.rollout[1] then print_heading(out, wording.ROLLOUT) end
  print_rows(out, "", part.rollout)
end

local function print_not_judged(out, check)
  local open, items = answer.open_items(check), check.not_judged
  if items[1] then print_heading(out, answer.NOT_JUDGED) end
  for _, item in ipairs(items) do
    out.line("%s", item.name)
    print_paragraph(out, "   ", answer.item_text(item))
  end
  print_rows(out, "", { answer.accept_all(check, open) })
end

local function print_summary(out, check, short)
  print_answer(out, check, short)
  if wording.has_runs(check) then
    print_table(out, (comparison.table(check) and comparison.table or fit_table)(check))
  end
  if not short.is_dense then out.raw("") end
  print_rows(out, "", short.notes)
  local page = check.has_page and check.folder .. "/index.html, or " or ""
  print_rows(out, "", { { "details", { page .. "--verbose." .. (answer.defect_names(check)[1]
    and " To look up a defect: replisim describe NAME" or "") } } })
  print_rows(out, "", answer.next(check))
end

--- Returns the paragraphs of a gate's answer, each with its `lead` and its `lines`.
local function list_paragraphs(check, short)
  local paragraphs = {}
  local function add(lead, text, is_command, colour)
    local lines = text and (is_command and { text } or wrap_text(text, BRIEF_WIDTH - #lead))
    paragraphs[#paragraphs + 1] = lines and { lead = lead, lines = lines, colour = colour } or nil
  end
  local function add_rows(rows)
    for _, row in ipairs(rows) do
      for _, text in ipairs(row[2]) do
        add(lead_of(row), text, row.is_command, COLOURS[row[1]])
      end
    end
  end
  local verdict = answer.verdict(check)
  add(verdict:upper() .. "  ", answer.counts(check), false, COLOURS[verdict] or "red")
  add((" "):rep(#verdict + 2), short.reason)
  add_rows(short.head)
  for _, failure in ipairs(short.failures) do
    add("- ", failure.text)
    add("    ", failure.label and ("%s: %s"):format(failure.label, failure.remedy))
    add("    reproduce: ", failure.command, true)
    add("    explain: ", failure.explain, true)
  end
  add_rows(short.tail)
  local page = check.has_page and check.folder .. "/index.html, or " or ""
  local warnings = wording.notes(check, "warnings")
  add_rows { short.accept, { "details", { page .. "--verbose"
    .. (warnings[1] and ", with " .. words.counted(#warnings, "warning") or "") } } }
  add_rows(verdict ~= "pass" and answer.next(check) or {})
  return paragraphs
end

--- Prints the answer of a gate. While it is too long, its longest paragraph loses a line. The one
--- on merging stays whole, since it ends with its advice.
local function print_brief(out, check)
  local short = brief.of(check)
  local paragraphs = list_paragraphs(check, short)
  local excess = answer.verdict(check) == "pass" and -PASS_LINES_MAX
    or -FAILURE_LINES_MAX - FURTHER_FAILURE_LINES * math.max(#short.failures - 1, 0)
  for _, paragraph in ipairs(paragraphs) do excess = excess + #paragraph.lines end
  for _ = 1, excess do
    local lines = list.sort_by(list.map(paragraphs,
      function(each) return each.lead ~= lead_of { "if merged" } and each.lines end),
      function(each) return -#each end)[1]
    if lines[2] then
      table.remove(lines)
      lines[#lines] = lines[#lines]:gsub(" *%S*%S%S%S%S$", "") .. " ..."
    end
  end
  for _, each in ipairs(paragraphs) do print_hanging(out, each.lead, each.lines, each.colour) end
end

local function print_scenarios(out, check)
  if not check.scenarios then return end
  print_heading(out, scenarios.TITLE)
  print_rows(out, "", scenarios.rows(check))
  for _, each in ipairs(scenarios.details(check)) do
    out.raw("")
    print_paragraph(out, "", each.text)
    print_table(out, each.grid)
    print_rows(out, "", each.rows)
  end
  print_rows(out, "", { scenarios.plots(check) })
end

local function print_all(out, check)
  print_answer(out, check, summary.build(check, 0))
  if comparison.table(check) then print_table(out, comparison.table(check)) end
  if wording.has_runs(check) then print_table(out, fit_table(check)) end
  out.raw("")
  print_rows(out, "", wording.conditions(check))
  print_rows(out, "", wording.footnotes(check))
  local way_back = upgrade.details(check)
  if way_back[1] then print_heading(out, upgrade.TITLE) end
  print_rows(out, "", way_back)
  for _, part in ipairs((answer.parts(check))) do
    if part.numbers[1] then print_part(out, check, part) end
  end
  print_scenarios(out, check)
  print_not_judged(out, check)
  out.raw("")
  print_rows(out, "", wording.warnings(check))
  local internal, violations = wording.internal(check)
  print_rows(out, "", { { "assumed", check.assumed },
    { "ignored", wording.notes(check, "ignored") }, { "internal", { internal } } })
  print_rows(out, "  ", violations)
  print_rows(out, "", { { "page", { check.has_page and check.folder .. "/index.html" or nil } } })
  print_rows(out, "", answer.next(check))
end

---@param out terminal.Output
---@param check table the result of report.document, with `has_page`
function view.text(out, check)
  if check.is_verbose then
    print_all(out, check)
    return
  elseif check.change and scenarios.has_own(check) then
    print_brief(out, check)
    return
  end
  out.write(summary.fit(check, function(short)
    local lines = {}
    local function raw(template, ...) lines[#lines + 1] = template:format(...) .. "\n" end
    print_summary({ raw = raw, paint = out.paint }, check, short)
    local text = table.concat(lines)
    return text, select(2, text:gsub("\n", "")) <= LINES_MAX
  end))
end

---@param out terminal.Output
---@param check table the result of report.document
function view.markdown(out, check)
  out.write(markdown.render(check))
end

return view

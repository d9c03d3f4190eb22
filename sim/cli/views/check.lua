-- Prints the result of `replisim check`.
local answer = require "reports.check.answer"
local grid = require "reports.lag.grid"
local markdown = require "reports.check.markdown"
local terminal = require "sim.cli.views.terminal"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"

local view = {}

local WIDTH, LABEL_WIDTH = 100, 11
-- These are the colours of verdicts, of the tones of cells, and of labels.
local COLOURS = {
  pass = "green", fail = "red", error = "red", bad = "red", warn = "yellow", warning = "yellow",
  caution = "yellow", ["one-way"] = "red",
}
-- The commands with these labels stay on one line, so that they can be taken from a log with grep.
local UNWRAPPED = { reproduce = true, example = true, accept = true }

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
    local lead = indent .. row[1] .. (" "):rep(math.max(LABEL_WIDTH - #row[1], 1))
    for _, text in ipairs(row[2]) do
      local width = (UNWRAPPED[row[1]] or row.language) and math.huge or WIDTH - #lead
      local number = row.is_list and text:match("^%d+%. ") or ""
      local lines =
        (row.is_command and wrap_command or wrap_text)(text:sub(#number + 1), width - #number)
      print_hanging(out, lead .. number, lines, COLOURS[row[1]])
      if row.is_command or row.is_list then lead = (" "):rep(#lead) end
    end
  end
end

--- Returns the table with names of pods that are as long as the width allows.
local function fit_table(check)
  for pod_width = WIDTH, 1, -1 do
    local widest, operations, has_tolerated = 0, wording.table(check, pod_width)
    for line in grid.terminal(operations, function(_, text) return text end):gmatch("[^\n]+") do
      widest = math.max(widest, grid.width(line))
    end
    if widest <= WIDTH or pod_width == 1 then return operations, has_tolerated end
  end
end

local function print_paragraph(out, lead, text, colour)
  print_hanging(out, lead, wrap_text(text, WIDTH - #lead), colour)
end

local function print_answer(out, check)
  local lead, reason = check.verdict:upper() .. "  ", answer.reason(check)
  print_paragraph(out, lead, answer.counts(check), COLOURS[check.verdict])
  if reason then print_paragraph(out, (" "):rep(#lead), reason) end
  print_rows(out, "  ", answer.brief(check))
end

local function print_table(out, check)
  local operations, has_tolerated = fit_table(check)
  out.raw("\n%s", grid.terminal(operations, function(tone, text)
    return out.paint(COLOURS[tone], text)
  end))
  if has_tolerated then out.raw("* tolerated: it is unavoidable, or --at-most allows it") end
  out.raw("")
  print_rows(out, "", wording.conditions(check, not check.is_verbose))
  print_rows(out, "", wording.footnotes(check, not check.is_verbose))
end

local function print_heading(out, title)
  out.raw("\n%s", out.paint("bold", terminal.escape("== " .. title)))
end

local function print_part(out, check, part)
  print_heading(out, part.title)
  for index, number in ipairs(part.numbers) do
    local lead, finding = number .. ". ", check.findings[number]
    if index > 1 then out.raw("") end
    print_paragraph(out, lead,
      (finding.is_accepted and "Accepted: " or "") .. wording.sentence(check, finding), "bold")
    print_rows(out, (" "):rep(#lead), finding.is_accepted and not check.is_verbose
      and wording.extent(check, finding) or wording.details(check, finding, not check.is_verbose))
  end
  if part.rollout[1] then print_heading(out, wording.ROLLOUT) end
  print_rows(out, "", part.rollout)
end

local function print_not_judged(out, check)
  local open = answer.open_items(check)
  local items = check.is_verbose and check.not_judged or open
  if items[1] then print_heading(out, answer.NOT_JUDGED) end
  for _, item in ipairs(items) do
    out.line("%s", item.name)
    print_paragraph(out, "   ", answer.item_text(item))
  end
  print_rows(out, "", { answer.accept(open) })
end

local function print_notes(out, check)
  local ignored, internal, violations = wording.notes(check, "ignored"), wording.internal(check)
  if check.is_verbose then
    print_rows(out, "",
      { { "assumed", check.assumed }, { "ignored", ignored }, { "internal", { internal } } })
    return print_rows(out, "  ", violations)
  end
  local texts = { check.assumed[1] and terminal.count(#check.assumed, "assumption") }
  texts[#texts + 1] = ignored[1] and terminal.count(#ignored, "ignored setting")
  texts[#texts + 1] = internal and "violated properties of the protocol"
  print_rows(out, "",
    { { "more", { texts[1] and "--verbose adds " .. table.concat(texts, ", ") .. "." } } })
end

---@param out terminal.Output
---@param check table the result of report.document, with `has_page`
function view.text(out, check)
  print_answer(out, check)
  print_table(out, check)
  local way_back = upgrade.details(check)
  if way_back[1] then print_heading(out, upgrade.TITLE) end
  print_rows(out, "", way_back)
  for _, part in ipairs((answer.parts(check))) do
    if part.numbers[1] then print_part(out, check, part) end
  end
  print_not_judged(out, check)
  out.raw("")
  print_rows(out, "", wording.warnings(check))
  print_notes(out, check)
  print_rows(out, "", { { "page", { check.has_page and check.folder .. "/index.html" or nil } } })
  print_rows(out, "", answer.next(check))
end

---@param out terminal.Output
---@param check table the result of report.document
function view.markdown(out, check)
  out.write(markdown.render(check))
end

return view

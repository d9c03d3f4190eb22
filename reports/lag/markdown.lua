-- A report over many runs as a comment on a pull request.
local answer = require "reports.lag.answer"
local comparison_view = require "reports.lag.comparison_view"
local document = require "reports.lag.document"
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local remarks = require "reports.run.remarks"
local tables = require "reports.lag.tables"
local varied_words = require "reports.lag.varied_words"
local words = require "reports.lag.words"

local markdown = {}

local MARK = "<!-- replisim -->\n" -- Only a report.md that ends with this may be replaced.

local CHARACTERS_MAX = 65536 -- GitHub's limit for a comment
local COMMAND_MAX = 4000 -- A longer command is omitted from the pull request comment.
local INLINE_MAX = 1000 -- the limit for a command or a reason inside a sentence
local WARNINGS_MAX = 6000 -- character limit for the warnings above the verdict, and separately for those below
local CONCLUSIONS_MAX = 12000 -- characters for the conclusions of studies
local UNCHANGED_MAX = 6 -- Further tables of a comparison are shown only if they have a change.
local FINDINGS_MAX, IDS_MAX = 10, 100 -- scenarios that a verdict describes; rows that it offers to accept
local HEADINGS_MAX = 4000 -- characters reserved for the text between tables

local function add_warnings(paragraphs, report, is_first)
  local used = 0
  for _, text in ipairs(remarks.warnings(report.remarks, is_first)) do
    used = used + #text + 32
    if used > WARNINGS_MAX then
      table.insert(paragraphs, "**Warning:** `replisim report` shows further warnings.")
      return
    end
    table.insert(paragraphs, "**Warning:** " .. grid.code(text))
  end
end

local function inline(text, suffix)
  return text and #text <= INLINE_MAX and grid.code(text) .. suffix or ""
end

local function add_conclusions(paragraphs, report)
  local used = 0
  for _, study in ipairs(report.studies) do
    for _, sentences in ipairs(varied_words.conclusions(study, grid.code)) do
      local text = (report.studies[2] and grid.code(study.scenario) .. ": " or "")
        .. table.concat(sentences, " ")
      used = used + #text
      if used > CONCLUSIONS_MAX then
        return table.insert(paragraphs, "`replisim report` shows further conclusions.")
      end
      table.insert(paragraphs, text)
    end
  end
end

--- Returns the paragraphs that accompany the tables.
local function render_summary(report)
  local paragraphs = {}
  local function add(template, text)
    if text then table.insert(paragraphs, template:format(text)) end
  end
  add("%s", words.unfinished(report))
  add("Only the window %s counts.", report.window and grid.code(report.window))
  for _, failure in ipairs(words.failures(report.scenarios)) do
    add("**%s", failure.text .. "** " .. inline(failure.reason, " ") .. inline(failure.command, ""))
    add("Violated: %s.", failure.violated)
  end
  add_warnings(paragraphs, report, true)
  add("**%s**", words.limits(report))
  add("%s", not report.verdict and words.counted_otherwise(report))
  add("What differs: %s", report.comparison and grid.code(words.differences(report)))
  add("%s", report.comparisons[1] and not report.comparison and words.POOLED)
  add("**Overloaded.** %s", varied_words.overload(report, report.scenarios, grid.code))
  add_conclusions(paragraphs, report)
  if not (report.comparisons[1] or report.is_study) then
    for _, row in ipairs(words.outcome(report.scenarios, grid.code)) do
      add(row.is_command and "```text\n%s\n```" or "- **" .. row[1] .. "** %s",
        row.is_command and table.concat(row[2], "\n") or row[2][1])
    end
    add("**Replication lag.** %s", words.answer(report, report.totals))
  end
  add_warnings(paragraphs, report, false)
  add("release %s\n\n", grid.code(remarks.release(report.remarks)))
  return table.concat(paragraphs, "\n\n")
end

local function choose_tables(report)
  local parts = list.map(comparison_view.tables(report), function(each, index)
    return index > 1 and (each.is_notable or index <= UNCHANGED_MAX) and each
  end)
  if report.unmet[1] then parts[#parts + 1] = { grid = tables.unmet_limits(report) } end
  if report.is_side_by_side then parts[#parts + 1] = { grid = tables.side_by_side(report) } end
  for _, study in ipairs(report.by and {} or report.studies) do
    parts[#parts + 1] =
      { heading = varied_words.title(study), grid = varied_words.table(study, false) }
  end
  for _, by in ipairs(tables.by(report)) do parts[#parts + 1] = by end
  if report.by or report.is_study or report.comparison then return parts end
  if report.has_clients then
    parts[#parts + 1] = { grid = tables.clients(report, false) }
  end
  parts[#parts + 1] = { grid = tables.scenarios(report, false) }
  return parts
end

--- Renders the tables, and takes rows from the longest until all fit into `room` characters.
local function trim_tables_to_fit(parts, room)
  local widths, sum = {}, 0
  local function render(index, row_count)
    local part = parts[index]
    part.row_count, part.text = row_count, grid.markdown(part.grid, row_count)
    sum = sum - (widths[index] or 0)
    widths[index] = grid.width(part.text)
    sum = sum + widths[index]
  end
  for index, part in ipairs(parts) do render(index, #part.grid.rows) end
  while sum > room do
    local longest, greatest = 1, 0
    for index = 1, #widths do
      if widths[index] > greatest then longest, greatest = index, widths[index] end
    end
    local row_count = parts[longest].row_count
    if row_count == 0 then return end
    render(longest, row_count - row_count // 8 - 1)
  end
end

local function worst_command(report)
  local command = (comparison_view.tables(report)[1] or {}).command
    or (report.ranked[1] or report.scenarios[1]).example["repeat"]
  if not command or #command > COMMAND_MAX then return "" end
  local block = command:find("```", 1, true) and "~~~~~~~~\n%s\n~~~~~~~~\n" or "```sh\n%s\n```\n"
  return "\nReproduce the worst run:\n\n" .. block:format(command)
end

local function block(part, text)
  return (part.heading and grid.code(part.heading) .. "\n\n" or "") .. text
end

local function render_trimmed_tables(parts, room)
  local blocks = {}
  trim_tables_to_fit(parts, room)
  for index, part in ipairs(parts) do blocks[index] = block(part, part.text) end
  return table.concat(blocks, "\n")
end

--- Returns the number of characters that the tables need without any of their rows.
local function empty_tables_length(parts)
  local width = 0
  for _, part in ipairs(parts) do
    width = width + grid.width(block(part, grid.markdown(part.grid, 0)))
  end
  return width
end

--- Renders as many complete --by tables as fit into half of `room` characters, and omits the remaining --by tables.
local function render_first_tables_only(parts, room)
  local others, blocks, used = {}, {}, 0
  for _, part in ipairs(parts) do
    if not part.heading then
      others[#others + 1] = part
    elseif used <= room // 2 then
      local text = block(part, grid.markdown(part.grid, #part.grid.rows))
      used = used + grid.width(text) + 1
      if used <= room // 2 then blocks[#blocks + 1] = text end
    end
  end
  local note = ("The first %d of %d tables; `replisim report` shows all.\n"):format(#blocks,
    #parts - #others)
  if #others > 0 then table.insert(blocks, 1, render_trimmed_tables(others, room // 2)) end
  blocks[#blocks + 1] = note
  return table.concat(blocks, "\n")
end

--- Returns the headline in its template and the first table of a comparison, or nil if nothing is compared.
local function render_opening(report, made, template)
  local first = comparison_view.tables(report)[1]
  local verdict = made.verdict and made.verdict:upper() .. ": " or ""
  return made.sentence and template:format(verdict .. made.sentence) .. "\n"
    .. (first and "\n" .. block(first, grid.markdown(first.grid, #first.grid.rows)) or "")
end

local function render(report, opening)
  local text = (opening and opening .. "\n" or "") .. render_summary(report)
  local parts, command = choose_tables(report), worst_command(report)
  local room = CHARACTERS_MAX - COMMAND_MAX - HEADINGS_MAX - grid.width(text)
  if empty_tables_length(parts) <= CHARACTERS_MAX then
    local comment = text .. render_trimmed_tables(parts, room) .. command
    if grid.width(comment) <= CHARACTERS_MAX then return comment end
  end
  return text .. render_first_tables_only(parts, room) .. command
end

--- Returns what a reviewer needs to act on the verdict of the gates. The GitHub action names the edits itself.
local function render_verdict(report, made)
  local findings, rest = list.head(comparison_view.findings(report), FINDINGS_MAX)
  local lines = list.map(findings, function(each)
    local command = inline(each.command, "")
    return ("- %s: %s.%s"):format(grid.code(each.scenario), each.text,
      command ~= "" and " Reproduce: " .. command or "")
  end)
  lines[#lines + 1] = rest > 0 and ("- The details have %d more."):format(rest) or nil
  local ids = table.concat(list.head(report.failing, IDS_MAX), ",")
  local accept = report.is_action
    and "To accept this, add a line to the description:\n```text\nreplisim-accept: " .. ids
    or "To accept this, add an option:\n```text\n--accept " .. format.shell_word(ids)
  return table.concat(list.map({
    ("**%s: %s**"):format(made.verdict:upper(), made.sentence),
    not report.is_action and "What differs: " .. grid.code(words.differences(report)),
    words.counted_otherwise(report) or false,
    lines[1] ~= nil and table.concat(lines, "\n"),
    report.unmet[1] ~= nil and grid.markdown(tables.unmet_limits(report), FINDINGS_MAX),
    ids ~= "" and accept .. "\n```",
  }, function(text) return text or nil end), "\n\n")
end

---@param source table the document of report.lua
---@return string
function markdown.render(source)
  local report = document.load(source)
  local made = answer.of(report, grid.code)
  if not made.verdict then return render(report, render_opening(report, made, "**%s**")) end
  local opening = render_verdict(report, made)
    .. "\n\n<details><summary>All figures, and the failures that both sides have</summary>\n"
  return render(report, opening .. render_opening(report, made, "")) .. "\n</details>\n"
end

--- Returns report.md, which begins like the page.
---@param report lag.Report
---@param pictures { file: string, title: string, caption: string? }[]
---@return string
function markdown.file(report, pictures)
  local made = answer.of(report, grid.code)
  local parts = { render_opening(report, made, "# %s") or "# Replication lag" }
  parts[2] = report.window and ("Only the window %s counts."):format(grid.code(report.window))
  parts[#parts + 1] = report.verdict and words.counted_otherwise(report)
  parts[#parts + 1] = select(2, words.verdict(report, report.scenarios))
  parts[#parts + 1] =
    made.sentence and "**Assumed:** " .. answer.assumptions(report, made, grid.code)
  for _, row in ipairs(words.abouts(report.scenarios)) do
    parts[#parts + 1] = ("About %s: %s"):format(grid.code(row[1]), grid.code(row[2][1]))
  end
  for _, picture in ipairs(pictures) do
    list.extend(parts, { ("![%s](%s)"):format(picture.title, picture.file), picture.caption })
  end
  return table.concat(list.extend(parts, { "## Details", render(report), MARK }), "\n\n")
end

return markdown

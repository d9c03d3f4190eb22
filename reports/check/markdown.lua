-- A check as a comment on a pull request, or as the summary of a CI job.
local answer = require "reports.check.answer"
local brief = require "reports.check.brief"
local comparison = require "reports.check.comparison"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local scenarios = require "reports.check.scenarios"
local summary = require "reports.check.summary"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"

local markdown = {}

local BYTES_MAX = 60000 -- GitHub accepts a comment of 65,536 characters.
local LINES_MAX = 40 -- that are not blank or folded

--- Puts every word that could be markup, a link or an @mention into a code span.
local function prose(text)
  return (text:gsub("%S+", function(word)
    local before, core, after = word:match("^(%(?)(.-)([,.:;)]*)$")
    local is_plain = core:find([[^"?%w[%w,'/-]*"?$]]) or core:find("^[%d.]*$")
    return is_plain and word or before .. grid.code(core) .. after
  end))
end

local function code_block(language, lines)
  local text, fence = table.concat(lines, "\n"), "```"
  while text:find(fence, 1, true) do fence = fence .. "`" end
  return ("%s%s\n%s\n%s"):format(fence, language, text, fence)
end

local function add_rows(blocks, rows)
  for _, row in ipairs(rows) do
    local label = row[1] == "" and "" or ("**%s:**"):format(row[1]:gsub("^.", string.upper))
    if row.is_command and row[2][1] then
      blocks[#blocks + 1] = label .. "\n" .. code_block(row.language or "sh", row[2])
    elseif not row.is_command then
      for _, text in ipairs(row[2]) do
        blocks[#blocks + 1] = label .. " " .. (text:find("^%-%-") and grid.code or prose)(text)
      end
    end
  end
  return blocks
end

local function fold(title, blocks)
  return blocks[1] and ("<details><summary>%s</summary>\n\n%s\n\n</details>"):format(title,
    table.concat(blocks, "\n\n"))
end

local function entitle(title, blocks)
  return blocks[1] and ("#### %s\n\n%s"):format(title, table.concat(blocks, "\n\n"))
end

local function render_finding(check, finding, number)
  local blocks = { ("**%d.** %s"):format(number,
    prose(wording.excuse(finding) .. wording.sentence(check, finding))) }
  if finding.is_accepted then
    return table.concat(add_rows(blocks, wording.extent(check, finding)), "\n\n")
  end
  add_rows(blocks, wording.details(check, finding))
  for _, patch in ipairs(finding.fix and finding.fix.patches or {}) do
    blocks[#blocks + 1] = grid.code(patch.file) .. "\n" .. code_block("yaml", patch.lines)
  end
  return table.concat(blocks, "\n\n")
end

local function render_table(operations)
  return grid.markdown(operations, #operations.rows):sub(1, -2)
end

--- Returns the sections of the details, each made by `section`.
local function list_sections(check, section)
  local sections = { (section(upgrade.TITLE, add_rows({}, upgrade.details(check)))) }
  sections[#sections + 1] = section(scenarios.TITLE, add_rows(list.map(scenarios.details(check),
    function(each)
      local blocks = { prose(each.text), render_table(each.grid) }
      return table.concat(add_rows(blocks, each.rows), "\n\n")
    end), { scenarios.plots(check) }))
  sections[#sections + 1] = section("Cautions", add_rows({}, summary.build(check, 0).cautions))
  for _, part in ipairs((answer.parts(check))) do
    sections[#sections + 1] = section(markup.escape(part.title), list.map(part.numbers,
      function(number) return render_finding(check, check.findings[number], number) end))
    sections[#sections + 1] = section(wording.ROLLOUT, add_rows({}, part.rollout))
  end
  local items = list.map(check.not_judged, function(item)
    return ("- %s: %s"):format(grid.code(item.name), prose(answer.item_text(item)))
  end)
  sections[#sections + 1] =
    section(answer.NOT_JUDGED, add_rows(items, { answer.accept(check, answer.open_items(check)) }))
  local blocks = { comparison.table(check) and render_table((wording.table(check))) }
  add_rows(blocks, wording.conditions(check))
  add_rows(blocks, wording.footnotes(check))
  add_rows(blocks, wording.warnings(check))
  add_rows(blocks, { { "assumed", check.assumed }, { "ignored", wording.notes(check, "ignored") },
    { "internal", { (wording.internal(check)) } } })
  sections[#sections + 1] = section("What was simulated, assumed and ignored", blocks)
  return sections
end

local function render_title(check)
  return ("### replisim check: %s, %s"):format(answer.verdict(check):upper(),
    prose(answer.counts(check)))
end

local function render_summary(check, short)
  local reason, operations, legend = answer.reason(check), comparison.table(check)
  local blocks = add_rows({ reason and prose(reason) }, short.head)
  blocks[#blocks + 1] = short.entries[1] and table.concat(list.map(short.entries, function(entry)
    return ("- %s **%s:** %s"):format(prose(entry.harm), (entry.label:gsub("^.", string.upper)),
      prose(entry.remedy))
  end), "\n")
  add_rows(blocks, short.cautions)
  blocks[#blocks + 1] =
    wording.has_runs(check) and render_table(operations or wording.table(check)) or nil
  blocks[#blocks + 1] = legend and legend:gsub("\n", ". ")
  add_rows(blocks, short.notes)
  local advice, command = table.unpack(answer.next(check))
  blocks[#blocks + 1] = (check.verdict == "fail" or check.stopped_by)
    and "**Next:** " .. prose(advice[2][1])
    .. (command[2][1] and " " .. grid.code(command[2][1]) or "") or nil
  return table.concat(blocks, "\n\n")
end

local function render_failure(failure)
  local remedy = failure.label
    and (" **%s:** %s"):format(failure.label:gsub("^.", string.upper), prose(failure.remedy))
  return ("- %s%s"):format(prose(failure.text), remedy or "")
end

local function render_change(check)
  local short = brief.of(check)
  local blocks = add_rows({ render_title(check) }, short.head)
  blocks[#blocks + 1] = short.reason and prose(short.reason)
  blocks[#blocks + 1] =
    short.failures[1] and table.concat(list.map(short.failures, render_failure), "\n")
  if check.is_action then short.accept[1] = "to accept this, add a line to the description" end
  return table.concat(add_rows(add_rows(blocks, short.tail), { short.accept }), "\n\n")
end

--- Appends as many sections as fit into a comment.
local function append_sections(text, sections)
  local is_cut = #text > BYTES_MAX
  if is_cut then text = text:sub(1, BYTES_MAX):match("^(.*)\n\n") end
  for _, section in ipairs(sections) do
    is_cut = is_cut or #text + #section > BYTES_MAX
    if is_cut then
      return text
        .. "\n\nThe rest does not fit into a comment. The page of `--out` has all of it.\n"
    end
    text = text .. "\n\n" .. section
  end
  return text .. "\n"
end

--- Returns a deep copy without the places in the manifests. Those are usually rendered, so the reader's repository has
--- no such file.
local function without_places(member)
  if type(member) ~= "table" then return member end
  local copy = {}
  for key, child in next, member do copy[key] = without_places(child) end
  if copy.line then copy.file, copy.line = nil, nil end
  return copy
end

---@param check table the result of report.document
---@return string
function markdown.render(check)
  check = without_places(check)
  if check.change then
    local sections = list.extend({ render_summary(check, summary.build(check, 0)) },
      list_sections(check, entitle))
    return append_sections(render_change(check)
      .. "\n\n<details><summary>All operations, findings and assumptions</summary>", sections)
      .. "\n</details>\n"
  end
  local sections = list_sections(check, fold)
  return append_sections(summary.fit(check, function(short)
    local shown = render_title(check) .. "\n\n" .. render_summary(check, short)
    return shown,
      select(2, shown:gsub("[^\n]+", "")) + #sections <= LINES_MAX and #shown < BYTES_MAX
  end), sections)
end

return markdown

-- Renders the layout of a report (layout.lua) as a comment on a pull request, or as report.md.
local document = require "reports.lag.document"
local format = require "sim.base.lua.format"
local grid = require "reports.lag.grid"
local layout = require "reports.lag.layout"
local list = require "sim.base.lua.list"

local markdown = {}

local MARK = "<!-- replisim -->\n" -- Only a report.md that ends with this may be replaced.

local CHARACTERS_MAX = 60000 -- GitHub accepts a comment of 65,536.
local TABLE_MAX = 20000 -- characters of one table
local COMMAND_MAX = 2000 -- A longer command is omitted.
local OMITTED = "`replisim report --verbose` shows what does not fit here."

--- Returns as many rows of the table as fit.
local function render_grid(source)
  local count = #source.rows
  while count > 0 and #grid.markdown(source, count) > TABLE_MAX do
    count = count - count // 4 - 1
  end
  return count > 0 and grid.markdown(source, count):sub(1, -2) or nil
end

local function render_command(label, command)
  return #command <= COMMAND_MAX and label .. ": " .. grid.code(command) or nil
end

local function render_block(block)
  if block.command then return render_command(block.label, block.command) end
  local content = block.grid and not block.is_detail and render_grid(block.grid) or block.text
  local separator = block.grid and "\n\n" or ": "
  return content and (block.label and block.label .. separator or "") .. content
end

--- Appends the paragraphs that fit into a comment. Returns false if it omitted some.
local function append(comment, paragraphs)
  for _, paragraph in ipairs(paragraphs) do
    comment.size = comment.size + #paragraph + 2
    if comment.size > CHARACTERS_MAX then return false end
    comment[#comment + 1] = paragraph
  end
  return true
end

local function render_accept(names)
  return "To accept this, add an option:\n```text\n--accept " .. format.shell_word(names) .. "\n```"
end

local function render(made, template, pictures)
  local verdict = made.verdict:upper() .. ": "
  local comment = { template:format(verdict .. made.text), size = #made.text }
  local evidence = list.map(made.context, function(line) return line.label .. ": " .. line.text end)
  evidence = list.extend({ table.concat(evidence, "  \n") }, pictures)
  evidence[#evidence + 1] = render_grid(made.table.grid)
  list.extend(evidence, made.table.notes)
  evidence[#evidence + 1] = made.time and made.time.text
  list.extend(evidence, list.map(made.warnings, function(text) return "**Warning:** " .. text end))
  local commands = list.map(made.commands,
    function(each) return render_command(each.label, each.text) end)
  commands[#commands + 1] = made.accept and render_accept(made.accept)
  for _, text in ipairs(commands) do comment.size = comment.size + #text + 2 end
  local is_whole = append(comment, list.map(made.notes, function(note) return note.text end))
    and append(comment, evidence)
  list.extend(comment, commands)
  local folded = {}
  for _, section in ipairs(made.sections) do
    local blocks = list.map(section, render_block)
    list.extend(list.extend(folded, { blocks[1] and "#### " .. section.title }), blocks)
  end
  comment[#comment + 1] = "<details><summary>Details</summary>"
  if not (append(comment, folded) and is_whole) then comment[#comment + 1] = OMITTED end
  return table.concat(comment, "\n\n") .. "\n\n</details>\n"
end

---@param source table the document of report.lua
---@return string
function markdown.render(source)
  local report = document.load(source)
  return render(layout.of(report, grid.code), "**%s**", {})
end

--- Returns report.md.
---@param report lag.Report
---@param picture { file: string, title: string }?
---@return string
function markdown.file(report, picture)
  local pictures = picture and { ("![%s](%s)"):format(picture.title, picture.file) }
  return render(layout.of(report, grid.code), "# %s", pictures or {}) .. "\n" .. MARK
end

return markdown

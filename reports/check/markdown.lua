-- A check as a comment on a pull request, or as the summary of a CI job.
local answer = require "reports.check.answer"
local grid = require "reports.lag.grid"
local list = require "sim.base.lua.list"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"

local markdown = {}

local BYTES_MAX = 60000 -- GitHub accepts a comment of 65,536 characters.

--- Puts every word that could be markup, a link or an @mention into a code span.
local function prose(text)
  return (text:gsub("%S+", function(word)
    local before, core, after = word:match("^(%(?)(.-)([,.:;)]*)$")
    local is_plain = core:find("^%w[%w,'/-]*$") or core:find("^[%d.]*$")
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
    elseif row.is_list and row[2][1] then
      blocks[#blocks + 1] = label .. "\n\n" .. table.concat(list.map(row[2], prose), "\n")
    elseif not row.is_command then
      for _, text in ipairs(row[2]) do
        blocks[#blocks + 1] = label .. " " .. (text:find("^%-%-") and grid.code or prose)(text)
      end
    end
  end
  return blocks
end

local function folded(summary, blocks)
  return blocks[1] and ("<details><summary>%s</summary>\n\n%s\n\n</details>"):format(summary,
    table.concat(blocks, "\n\n"))
end

local function render_finding(check, finding, number)
  local blocks = { ("**%d.%s** %s"):format(number, finding.is_accepted and " Accepted:" or "",
    prose(wording.sentence(check, finding))) }
  if finding.is_accepted then
    return table.concat(add_rows(blocks, wording.extent(check, finding)), "\n\n")
  end
  local patches = {}
  for index, patch in ipairs(finding.fix and finding.fix.patches or {}) do
    patches[index] = grid.code(patch.file) .. "\n" .. code_block("yaml", patch.lines)
  end
  local details = add_rows({}, wording.details(check, finding))
  blocks[2] = finding.is_failing and details[1] and table.concat(details, "\n\n")
    or folded("Details", details)
  blocks[#blocks + 1] = folded("The patch", patches)
  return table.concat(blocks, "\n\n")
end

local function add_not_judged(blocks, check)
  blocks[#blocks + 1] = check.not_judged[1] and "#### " .. answer.NOT_JUDGED
  for _, item in ipairs(check.not_judged) do
    blocks[#blocks + 1] = ("- %s: %s"):format(grid.code(item.name), prose(answer.item_text(item)))
  end
  add_rows(blocks, { answer.accept(answer.open_items(check)) })
end

---@param check table the result of report.document
---@return string
function markdown.render(check)
  local operations, reason = wording.table(check), answer.reason(check)
  local title = ("### replisim check: %s, %s"):format(check.verdict:upper(), answer.counts(check))
  local blocks = { title, reason and prose(reason) }
  add_rows(blocks, answer.brief(check))
  blocks[#blocks + 1] = grid.markdown(operations, #operations.rows):sub(1, -2)
  add_rows(blocks, wording.conditions(check, true))
  add_rows(blocks, wording.footnotes(check, true))
  local way_back = upgrade.details(check)
  blocks[#blocks + 1] = way_back[1] and "#### " .. upgrade.TITLE
  add_rows(blocks, way_back)
  for _, part in ipairs((answer.parts(check))) do
    blocks[#blocks + 1] = part.numbers[1] and "#### " .. prose(part.title)
    for _, number in ipairs(part.numbers) do
      blocks[#blocks + 1] = render_finding(check, check.findings[number], number)
    end
    blocks[#blocks + 1] = part.rollout[1] and "#### " .. wording.ROLLOUT
    add_rows(blocks, part.rollout)
  end
  add_not_judged(blocks, check)
  add_rows(blocks, wording.warnings(check))
  if check.verdict == "fail" then add_rows(blocks, answer.next(check)) end
  blocks[#blocks + 1] = folded("What was assumed and ignored", add_rows({}, {
    { "assumed", check.assumed }, { "ignored", wording.notes(check, "ignored") },
    { "internal", { (wording.internal(check)) } },
  }))
  local bytes = 0
  for index, block in ipairs(blocks) do
    bytes = bytes + #block + 2
    if bytes > BYTES_MAX then
      return table.concat(blocks, "\n\n", 1, index - 1)
        .. "\n\nThe rest does not fit into a comment. The page of `--out` has all of it.\n"
    end
  end
  return table.concat(blocks, "\n\n") .. "\n"
end

return markdown

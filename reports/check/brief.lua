-- What the reviewer of a change must read: the edits, each failure, and what was accepted. A comment shows it above its
-- folded details, and with --scenarios it is all that a terminal shows.
local answer = require "reports.check.answer"
local list = require "sim.base.lua.list"
local scenarios = require "reports.check.scenarios"
local summary = require "reports.check.summary"
local wording = require "reports.check.wording"

local brief = {}

local FAILURES_MAX = 10

---@class brief.Failure
---@field text string
---@field label? string names the kind of the remedy
---@field remedy? string
---@field command? string reproduces it
---@field explain? string explains it

---@class brief.Brief
---@field head html.Row[]
---@field reason? string
---@field failures brief.Failure[]
---@field tail html.Row[]
---@field accept html.Row

--- Returns one row with the texts of all rows of the summary that have this label.
local function join_rows(short, label)
  local texts = {}
  for _, row in ipairs(list.extend(list.extend({}, short.head), short.notes)) do
    list.extend(texts, row[1] == label and row[2] or {})
  end
  return { label, { texts[1] and (table.concat(texts, "; "):gsub("%.;", ";")) } }
end

local function describe_failure(check, entry)
  local _, evidence = table.unpack(wording.extent(check, entry.finding))
  local has_runs = entry.finding.seed and not entry.is_shared
  local comparisons = list.head(evidence[2], has_runs and 2 or 0)
  return { text = table.concat(list.extend({ entry.harm }, comparisons), " "),
    label = entry.label, remedy = entry.remedy, command = entry.finding.reproduce }
end

---@param check table the result of report.document, with `change`
---@return brief.Brief
function brief.of(check)
  local short = summary.build(check, math.huge)
  local head = { join_rows(short, "changed"), join_rows(short, "no effect"),
    join_rows(short, "if merged"), join_rows(short, "improves"), join_rows(short, "as before"),
    join_rows(short, "accepted"), wording.cap(check) }
  local failures = list.map(short.entries,
    function(entry) return entry.finding.is_failing and describe_failure(check, entry) end)
  local made = { head = list.extend(head, scenarios.rows(check)), tail = {}, accept = { "", {} },
    failures = list.extend(list.head(failures, FAILURES_MAX),
      (list.head(scenarios.findings(check), FAILURES_MAX))) }
  if check.verdict == "pass" then return made end
  local items = check.is_strict and answer.open_items(check) or {}
  local texts = list.map(list.head(answer.group(items), FAILURES_MAX), function(group)
    return ("%s: %s%s"):format(answer.name(group), answer.item_text(group[1]), answer.also(group))
  end)
  made.tail = list.extend({ { "not judged", texts } }, wording.errors(check))
  table.insert(made.tail, join_rows(short, "version"))
  made.reason, made.accept = answer.reason(check), answer.accept_all(check, items)
  return made
end

return brief

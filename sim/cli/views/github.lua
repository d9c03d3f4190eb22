-- Reports a sweep or a check to GitHub Actions: annotations, and the summary page of the job.
local answer = require "reports.check.answer"
local clients = require "reports.run.clients"
local outcome = require "reports.run.outcome"
local scenarios = require "reports.check.scenarios"
local sweep_view = require "sim.cli.views.sweep"
local terminal = require "sim.cli.views.terminal"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"
local count, head = terminal.count, terminal.head
local github = {}

-- GitHub shows ten annotations of each level for a step.
local ANNOTATIONS_MAX = 10

local function percent_encode(character) return ("%%%02X"):format(character:byte()) end

--- Prints a workflow command, escaping the characters that would end one of its parts.
local function annotate(out, level, title, message, path, line)
  local function escape_property(text) return (text:gsub("[%%\r\n:,]", percent_encode)) end
  out.raw("::%s %stitle=%s::%s", level,
    path and ("file=%s,line=%d,"):format(escape_property(path), line) or "",
    escape_property(title), (message:gsub("[%%\r\n]", percent_encode)))
end

--- Returns the line of a failed check, or the one that a Lua error such as "file.lua:12: ..." names. Returns 1 for the
--- file as a whole.
local function error_line_number(group)
  local name = group.path:match("[^/]*$")
  if group.property ~= "" then
    return group.file:match("[^/]*$") == name and math.max(group.line, 1) or 1
  end
  local _, name_end = group.detail:find(name, 1, true)
  local digits = name_end and group.detail:match("^:(%d+)", name_end + 1) or "1"
  return math.max(tonumber(digits:sub(1, 9), 10), 1)
end

---@param out terminal.Output
---@param sweep sweep.Summary
function github.annotations(out, sweep)
  local limit = #sweep.reasons > ANNOTATIONS_MAX and ANNOTATIONS_MAX - 1 or ANNOTATIONS_MAX
  local groups, rest = head(sweep.reasons, limit)
  for _, group in ipairs(groups) do
    local rows = outcome.rows(outcome.read(group.outcome))
    table.insert(rows, outcome.defect(group.diagnosis))
    local lines = outcome.lines(rows)
    local has_reason = group.property ~= "" and group.reason ~= ""
    table.insert(lines, 1, has_reason and group.reason or group.detail)
    local message =
      ("%s\n%s\n%s"):format(table.concat(lines, "\n"), count(group.runs, "run"), group["repeat"])
    annotate(out, "error", group.property ~= "" and group.property or group["end"], message,
      group.path, error_line_number(group))
  end
  if rest > 0 then
    annotate(out, "error", "replisim", rest .. " more causes are in the summary of this job")
  end
  for _, loss in ipairs((head(sweep.lost.scenarios, ANNOTATIONS_MAX))) do
    local title = ("%d %s lost in %s"):format(loss.files,
      clients.lost_noun(loss.files, loss.writes), count(loss.runs, "run"))
    annotate(out, "warning", title, loss.example .. "\n" .. loss["repeat"], loss.path, 1)
  end
  for _, warning in ipairs((head(sweep.warnings, ANNOTATIONS_MAX))) do
    annotate(out, "warning", "replisim", warning.text)
  end
end

---@param out terminal.Output
---@param sweep sweep.Summary
function github.page(out, sweep)
  local fence = ("~"):rep(16)
  sweep.is_quiet, sweep.is_verbose = false, false
  out.raw("### replisim sweep\n")
  out.raw("%stext", fence)
  sweep_view.summary(out, sweep)
  sweep.is_verbose = true
  out.raw("%s\n\n<details><summary>With --verbose</summary>\n\n%stext", fence, fence)
  sweep_view.summary(out, sweep)
  out.raw("\n  version: %s\n%s\n\n</details>\n", sweep.program, fence)
end

local function annotate_place(out, level, name, message, place)
  local path = place.file ~= "standard input" and place.file and place.file:gsub("^%./", "")
  annotate(out, level, "replisim check: " .. name, message, path, place.line or 1)
end

--- Annotates the line of the manifests that causes each finding, and each item that was not judged. Only what fails
--- the check is an error.
---@param out terminal.Output
---@param check table the result of report.document
function github.check(out, check)
  local rollout = wording.rollout(check, true)
  local one_way = upgrade.one_way(check)
  if one_way then annotate(out, "warning", "replisim check: one-way upgrade", one_way) end
  for _, preview in ipairs(check.previews) do
    annotate(out, "notice", "replisim check: preview", preview.text)
  end
  if rollout[1] then
    annotate(out, rollout[1][1] == "caution" and "warning" or "notice", "replisim check: rollout",
      wording.ROLLOUT .. wording.plain(rollout))
  end
  for _, finding in ipairs(check.findings) do
    annotate_place(out, finding.is_failing and "error" or "notice", finding.id,
      wording.sentence(check, finding) .. wording.plain(wording.details(check, finding)),
      finding.cause or {})
  end
  for _, each in ipairs((head(scenarios.with_verdict(check, "fail"), ANNOTATIONS_MAX))) do
    annotate_place(out, "error", each.name, scenarios.sentence(check, each), { file = each.path })
  end
  for _, item in ipairs((head(answer.open_items(check), ANNOTATIONS_MAX))) do
    annotate_place(out, check.is_strict and "error" or "warning", "not judged: " .. item.name,
      answer.item_text(item) .. wording.plain { answer.accept(check, { item }) }, item)
  end
  for _, operation in ipairs(check.operations) do
    if operation.verdict == "error" then
      annotate(out, "error", "replisim check: " .. operation.name, operation.reason)
    end
  end
  for _, warning in ipairs((head(wording.notes(check, "warnings"), ANNOTATIONS_MAX))) do
    annotate(out, "warning", "replisim check", warning)
  end
end

return github

-- The text and the page of `replisim explain`, and the summary of `replisim shrink`.
local defect_cards = require "sim.base.lua.defect_cards"
local format = require "sim.base.lua.format"
local html = require "reports.run.html"
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local outcome = require "reports.run.outcome"
local remarks = require "reports.run.remarks"
local story = require "sim.tools.search.explain.story"
local terminal = require "sim.cli.views.terminal"
local verdict = require "sim.cli.views.verdict"

local explain = {}

local LINES_MAX = 40 -- of all that the command prints
local STORY_LINES_MIN = 8
local FAULT_BYTES_MAX = 300
local MODEL_NOTICE = "This is a result of replisim's model of Arc. Arc's own code did not run."

---@class explain.Document: explain.Explanation
---@field out? string the value of --out
---@field stages { visible: { key: string, label: string }[] } see reports/run/stages.h
---@field template string the text of reports/page.html.in

local function node_suffix(run)
  return (run.node ~= "" and " on " .. run.pod or "")
    .. (run.final_checks and ", in the final checks" or "")
end

local function print_next_command(out, small, command, arguments, rest)
  local property = small.property and command ~= "run" and " --property " .. small.property or ""
  out.line("next: replisim %s %s%s %s", command, arguments.text, property, rest)
end

local function print_other_properties(out, first)
  if first.other_properties and first.other_properties[1] then
    out.raw("also violated: %s; select one with --property",
      table.concat(first.other_properties, ", "))
  end
end

--- Returns the rows that name each defect with its place in Arc's source, or say what it means that there is none.
local function defect_rows(explanation)
  local rows, diagnosis = {}, explanation.diagnosis or {}
  for _, name in ipairs(diagnosis.defects or {}) do
    local card = defect_cards.get(name)
    list.extend(rows, { outcome.defect { defects = { name }, is_partial = diagnosis.is_partial },
      { "Arc's source", { card.source } },
      { "Arc's notes", { card.notes or "no description was found" } } })
  end
  if rows[1] then return rows end
  local row = outcome.defect(explanation.diagnosis)
  if explanation.is_model then table.insert(row[2], explanation.advice) end
  return { row }
end

local function print_failure(out, explanation)
  local failure, first = explanation.failure, explanation.first
  if failure.is_crash then
    out.raw("the program crashes: %s", first.error)
    if first.last_words then out.line("  %s", first.last_words) end
  else
    out.raw("%s at %s", out.paint("red", failure.property), failure.place)
    out.line("  at %.3f s%s: %s", first.time_s, node_suffix(first), first.detail)
  end
  verdict.remarks(out, first, function() verdict.rows(out, defect_rows(explanation)) end)
  verdict.late_warnings(out, first)
  if first.lost_count > 0 and not failure.is_loss then
    out.line("the run also lost %s, the first at %.3f s: %s",
      terminal.count(first.lost_count, "file"), first.lost_s, first.lost)
  end
  print_other_properties(out, first)
end

local function reduced_fault_count(explanation)
  return #explanation.necessary + #explanation.contributing + explanation.untried_count
end

local function print_fault_list(out, heading, faults, explanation)
  if #faults > 0 then out.raw("%s (%d of %d):", heading, #faults, explanation.fault_count) end
  for _, tried in ipairs(faults) do
    local fault = #tried.fault > FAULT_BYTES_MAX and tried.fault:sub(1, FAULT_BYTES_MAX) .. " ..."
      or tried.fault
    if reduced_fault_count(explanation) > 2 then
      out.line("  %s -- without it: the run %s", fault, tried.without)
    else
      out.line("  %s", fault)
      out.line("    without it: the run %s", tried.without)
    end
  end
end

local function print_faults(out, explanation)
  local untried_count, fault_count = explanation.untried_count, explanation.fault_count
  out.write("\n")
  if reduced_fault_count(explanation) == 0 and explanation.text ~= "" then
    out.raw("no fault was necessary: %s",
      fault_count == 0 and "there was none" or "it fails in the same way without any")
  end
  print_fault_list(out, "necessary faults", explanation.necessary, explanation)
  print_fault_list(out, "contributing faults, whose removal alone does not make the run pass",
    explanation.contributing, explanation)
  if explanation.text == "" then
    out.raw("the faults were not tested, because %s", explanation.is_cut_short
      and "there was no time" or "the run does not fail when it is rewritten as a list of calls")
  elseif explanation.has_hidden_faults then
    out.raw("faults that were not tested, because they are not separate statements: %d of %d",
      untried_count, fault_count)
  elseif untried_count > 0 and not explanation.is_cut_short then
    out.raw("the search left %d of %d faults, too many to list; most of them probably only affect \z
      the timing", untried_count, fault_count)
  elseif untried_count > 0 then
    out.raw("faults that were not tested, and may be unnecessary: %d of %d",
      untried_count, fault_count)
  end
  if explanation.is_cut_short then
    out.raw("the search was stopped early: fewer faults may be enough, and %s",
      explanation.try_count >= explanation.tries_max and "a higher --tries allows more runs"
      or "--budget 10m allows more time")
  end
end

--- Prints where the slowest write or copy spent its time. Stages of less than 1 % are omitted.
local function print_stages(out, account, stages)
  local slowest = account.slowest
  local delay_s = slowest.visible_s or slowest.lag_s
  local parts = terminal.map(stages, function(stage)
    local stage_s = slowest[stage.key] or 0
    return stage_s >= delay_s / 100 and stage.label .. " " .. format.seconds(stage_s)
  end)
  out.raw("the slowest %s took %s: %s", slowest.visible_s and "write" or "copy",
    format.seconds(delay_s), table.concat(parts, ", "))
  if account.is_mostly_buffered then
    out.raw("  ingest.max_buffer_age_ms sets how long a writer buffers a write")
  end
end

local function print_story(out, explanation, lines_max)
  local reduced, count = explanation.reduced, reduced_fault_count(explanation)
  local account = explanation.story
  local is_other_run = explanation.is_story_reduced and explanation.fault_count > 0
  out.write("\n")
  if reduced and is_other_run then
    local faults = count == 0 and "without faults" or count == 1 and "with only this fault"
      or "with only these faults"
    out.line("in a run %s it fails at %.3f s%s: %s", faults, reduced.time_s, node_suffix(reduced),
      reduced.message)
  end
  if not account then return end
  if account.slowest then print_stages(out, account, explanation.stages.visible) end
  local lines, omitted_count = story.lines(account, lines_max)
  if #account.steps > 0 then
    out.line("what led to it in %s run, without %d other events%s%s:",
      is_other_run and "that" or "the original", omitted_count,
      account.shows_code and "; [code in protocol/ that decided]" or "",
      account.path and "; the file is " .. account.path or "")
  end
  for _, line in ipairs(lines) do out.line("  %s", line) end
  for _, line in ipairs(account.endings) do out.line("%s", line) end
end

local function print_text(out, explanation, story_lines_max)
  local property, rule = explanation.failure.property, explanation.rule
  if explanation.is_model then out.raw(MODEL_NOTICE) end
  if explanation.majority_lost then
    out.line("the majority of voters was lost %s", explanation.majority_lost)
  end
  print_failure(out, explanation)
  if rule then
    out.raw("the rule: %s: %s (replisim describe %s)", property, rule.about, property)
  end
  print_faults(out, explanation)
  print_story(out, explanation, story_lines_max)
  out.write("\n")
  out.line("reproduce: replisim run %s", explanation.arguments.text)
end

--- Prints all but the story, so that its lines can be counted.
---@param out terminal.Output
---@param explanation explain.Document
function explain.frame(out, explanation) print_text(out, explanation, 0) end

--- Prints the text that the terminal and the page share. The story gets the lines that the rest leaves.
---@param out terminal.Output
---@param explanation explain.Document
function explain.text(out, explanation)
  local frame = terminal.render { view = "explain.frame", document = explanation }
  local other_count = select(2, frame:gsub("\n", "")) + (explanation.out and 2 or 1)
  print_text(out, explanation, math.max(LINES_MAX - other_count, STORY_LINES_MIN))
end

--- Prints the text and suggests a command: first to write the page, then to shrink the scenario if it can shrink.
---@param out terminal.Output
---@param explanation explain.Document
function explain.summary(out, explanation)
  local command, rest = "explain", "--out cause"
  explain.text(out, explanation)
  if explanation.out then
    out.line("page: %s/index.html", explanation.out)
    local is_small = reduced_fault_count(explanation) == explanation.fault_count
    command = is_small and "run" or "shrink"
    rest = is_small and "--trace run.json" or "--out " .. verdict.shrunk_name(explanation.arguments)
  end
  print_next_command(out, explanation, command, explanation.arguments, rest)
end

---@param out terminal.Output
---@param explanation explain.Document
function explain.page(out, explanation)
  local failure, first, page = explanation.failure, explanation.first, html.page()
  local title = failure.is_crash and "The program crashes"
    or failure.is_loss and terminal.count(first.lost_count, "file is", "files are") .. " lost"
    or failure.limit and ("The limit on %s is exceeded"):format(failure.limit)
    or failure.property .. " is violated"
  local reason = failure.is_crash and first.error or failure.is_loss and first.lost
    or ("At %.3f s%s: %s"):format(first.time_s, node_suffix(first), first.detail)
  local faults = terminal.map(explanation.necessary[1] and explanation.necessary
    or explanation.contributing, function(tried) return tried.fault end)
  page:paragraph("soft", explanation.is_model and MODEL_NOTICE or nil)
  page:header({
    verdict = "fail", title = title, reason = reason, remarks = first.remarks,
    outcome = defect_rows(explanation),
  }, {
    remarks.configuration(first.config),
    { "run", { explanation.arguments.text } },
    { "faults", faults, is_command = true },
  })
  if explanation.picture ~= "" then
    page:put("<section>\n%s</section>\n", markup.raw(explanation.picture))
  end
  page:put("<h2>Explanation</h2>\n<pre>%s</pre>\n",
    terminal.render { view = "explain.text", has_colour = false, document = explanation })
  out.write(page:document(explanation.template, title))
end

---@class explain.Shrunk: shrink.Written
---@field out? string the value of --out
---@field wall_s number
---@field run_count integer

---@param out terminal.Output
---@param small explain.Shrunk
function explain.shrunk(out, small)
  if small.failure.is_crash then
    out.raw("the program crashes: %s", small.last.error)
  else
    out.raw("%s at %s", small.failure.property, small.failure.place)
  end
  verdict.remarks(out, small.first)
  verdict.late_warnings(out, small.first)
  print_other_properties(out, small.first)
  out.raw("faults left: %d of %d, after %s and %d runs%s", small.kept_count, small.fault_count,
    format.seconds(small.wall_s), small.run_count,
    small.is_cut_short and "; the search was stopped early" or "")
  if small.out then
    out.line("reproduce: replisim run %s", small.own_arguments.text)
    print_next_command(out, small, "explain", small.own_arguments, "--out cause")
  end
end

return explain

-- The text and the page of `replisim explain`, and the summary of `replisim shrink`.
local format = require "sim.base.lua.format"
local html = require "reports.run.html"
local markup = require "sim.base.lua.markup"
local remarks = require "reports.run.remarks"
local terminal = require "sim.cli.views.terminal"
local verdict = require "sim.cli.views.verdict"
local violations = require "reports.run.violations"

local explain = {}

---@class explain.Document: explain.Explanation
---@field out? string the value of --out
---@field template string the text of reports/page.html.in

local function node_suffix(run)
  return (run.node ~= "" and " on " .. violations.subject(run.node, run.pod) or "")
    .. (run.final_checks and ", in the final checks" or "")
end

local function print_next_command(out, small, command, arguments, rest)
  local property = small.property and command ~= "run" and " --property " .. small.property or ""
  out.line("next: replisim %s %s%s %s", command, arguments.text, property, rest)
end

local function print_failure(out, failure, first)
  if failure.is_crash then
    out.raw("the program crashes: %s", first.error)
  else
    out.raw("%s at %s", out.paint("red", failure.property), failure.place)
    out.line("  at %.3f s%s: %s", first.time_s, node_suffix(first), first.detail)
  end
  verdict.remarks(out, first)
  if first.lost_count > 0 and not failure.is_loss then
    out.raw("\nthe run also lost %s, the first at %.3f s:",
      terminal.count(first.lost_count, "file"), first.lost_s)
    out.line("  %s", first.lost)
  end
end

local function reduced_fault_count(explanation)
  return #explanation.necessary + #explanation.contributing + explanation.untried_count
end

local function print_fault_list(out, heading, faults, fault_count)
  if #faults > 0 then out.raw("\n%s (%d of %d):", heading, #faults, fault_count) end
  for _, tried in ipairs(faults) do
    out.line("  %s", tried.fault)
    out.line("    without it: the run %s", tried.without)
  end
end

local function print_faults(out, explanation)
  local untried_count, fault_count = explanation.untried_count, explanation.fault_count
  if reduced_fault_count(explanation) == 0 then
    out.raw("\nno fault was necessary: %s",
      fault_count == 0 and "there was none" or "it fails in the same way without any")
  end
  print_fault_list(out, "necessary faults", explanation.necessary, fault_count)
  print_fault_list(out, "contributing faults, whose removal alone does not make the run pass",
    explanation.contributing, fault_count)
  if untried_count > 0 then
    out.raw("\nfaults that were not tested, and may be unnecessary: %d of %d",
      untried_count, fault_count)
  end
end

local function print_reduced_run(out, explanation)
  local reduced, count = explanation.reduced, reduced_fault_count(explanation)
  if reduced then
    local faults = count == 0 and "without faults" or count == 1 and "with only this fault"
      or "with only these faults"
    out.write("\n")
    out.line("in a run %s it fails at %.3f s%s: %s", faults, reduced.time_s, node_suffix(reduced),
      reduced.message)
  end
  for _, section in ipairs(explanation.sections) do
    out.line("%s, in that run:", section.heading)
    for _, line in ipairs(section.lines) do out.line("  %s", line) end
  end
  if explanation.omitted_count > 0 then
    out.raw("not shown: %d other events, such as heartbeats", explanation.omitted_count)
  end
end

--- Prints the text that the terminal and the page share.
---@param out terminal.Output
---@param explanation explain.Document
function explain.text(out, explanation)
  local property, rule = explanation.failure.property, explanation.rule
  if explanation.majority_lost then
    out.line("the majority of voters was lost %s", explanation.majority_lost)
  end
  print_failure(out, explanation.failure, explanation.first)
  print_faults(out, explanation)
  print_reduced_run(out, explanation)
  if rule then
    out.raw("\nthe rule: %s\n  %s\n  %s", property, rule.about, rule.judged)
    out.raw("  docs/properties.md; replisim describe %s", property)
  end
  if explanation.is_cut_short then
    out.raw("\nthe search was stopped early: fewer faults may be enough")
  end
  out.write("\n")
  out.line("reproduce: replisim run %s", explanation.arguments.text)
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
    rest = is_small and "--trace run.json" or "--out small.lua"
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
  page:header({ verdict = "fail", title = title, reason = reason, remarks = first.remarks }, {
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
  out.raw("faults left: %d of %d, after %s and %d runs%s", small.kept_count, small.fault_count,
    format.seconds(small.wall_s), small.run_count,
    small.is_cut_short and "; the search was stopped early" or "")
  if small.out then
    out.line("reproduce: replisim run %s", small.own_arguments.text)
    print_next_command(out, small, "explain", small.own_arguments, "--out cause")
  end
end

return explain

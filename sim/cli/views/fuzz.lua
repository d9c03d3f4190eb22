-- The summaries of `replisim fuzz`, and the steps of its cases.
local format = require("sim.base.lua.format")
local rules = require("sim.tools.peer.rules")
local terminal = require("sim.cli.views.terminal")
local fuzz = {}

local VERDICTS = {
  pass = { "green", "PASS" }, fail = { "red", "FAIL" },
  interrupted = { "yellow", "INTERRUPTED" }, incomplete = { "yellow", "INCOMPLETE" },
  undecided = { "yellow", "UNDECIDED" },
}

--- Returns the first word of an answer of `fuzz` or `conform`.
---@param out terminal.Output
---@param verdict string
---@return string
function fuzz.verdict_word(out, verdict) return out.paint(table.unpack(VERDICTS[verdict])) end

local STEPS_MAX, OUTPUT_LINES_MAX = 12, 20

-- Prints the lines below each other, with the label before the first.
local function print_rows(out, label, lines)
  for index, line in ipairs(lines) do out.line("  %-8s  %s", index == 1 and label or "", line) end
end

local function print_finding(out, finding, subject)
  if finding.rule then
    out.line("%s: The %s %s", finding.rank, subject, rules.BY_NAME[finding.rule].text)
  else
    out.line("difference: The %s behaves differently from the model, which fails with --strict.",
      subject)
  end
  out.line("  id        %s (wire.md %s)", finding.id, finding.section)
  out.line("  expected  %s", finding.expected)
  out.line("  observed  %s", finding.observed)
  local steps, more = terminal.head(finding.steps, STEPS_MAX)
  print_rows(out, "steps", steps)
  if more > 0 then out.line("%12sand %d more", "", more) end
  if finding.exit then out.line("  process   %s", finding.exit) end
  local lines = {}
  for line in (finding.output or ""):gmatch("[^\n]+") do lines[#lines + 1] = line end
  print_rows(out, "output", { table.unpack(lines, math.max(#lines - OUTPUT_LINES_MAX, 0) + 1) })
  if not finding.reproduced and finding.rerun then
    out.line("  note      These steps %s. To rerun the search:",
      finding.reproduced == false and "alone have not reproduced it" or "were not tried again")
    out.line("%12s%s", "", finding.rerun)
  end
  if finding.replay then out.line("replay: %s", finding.replay) end
end

local function print_differences(out, differences)
  out.line("%s from the model, which wire.md allows and only --strict fails:",
    terminal.count(#differences, "difference"))
  for _, difference in ipairs(differences) do
    out.line("  wire.md %-4s %s", difference.section, table.concat(difference.steps, "; "))
    out.line("%15sexpected %s", "", difference.expected)
    out.line("%15sobserved %s", "", difference.observed)
  end
end

local UNTESTED = {
  fixed_cases = "some fixed cases were skipped", time_limits = "time limits were skipped",
}

-- Returns what --cases or --budget has excluded from a PASS of these reports, for the line of the verdict.
local function describe_untested(verdict, reports)
  local text, seen = "", {}
  for _, report in ipairs(verdict == "pass" and reports or {}) do
    for _, name in ipairs(report.untested or {}) do
      if UNTESTED[name] and not seen[name] then text = text .. "; " .. UNTESTED[name] end
      seen[name] = true
    end
  end
  return text
end

-- Prints the verdict of each file of --replay.
local function print_files(out, report)
  for _, row in ipairs(report.files or {}) do out.line("  %-8s  %s", row.verdict, row.file) end
end

local function describe_verdict(report)
  local worst = report.findings[1]
  return ("%s in %s %s %s%s"):format(
    worst and terminal.count(#report.findings, "finding")
    or report.known[1] and "no new finding" or "no finding",
    terminal.count(report.requests, "request"), report.side == "client" and "from" or "to",
    report.peer,
    worst and worst.rank and "; worst rank: " .. worst.rank
    or report.fails_for_skipped and "; --strict fails on skipped messages" or "")
end

---@param out terminal.Output
---@param report table the output of `fuzz --peer --json`
function fuzz.summary(out, report)
  out.write(fuzz.verdict_word(out, report.verdict) .. "  ")
  local is_search_pass = report.verdict == "pass" and not report.files[1]
  out.line("%s%s%s%s", describe_verdict(report), report.reason and "; " .. report.reason or "",
    is_search_pass and "; " .. terminal.count(report.random_cases, "random case") or "",
    describe_untested(report.verdict, { report }))
  print_files(out, report)
  out.line("  release   %s", report.release)
  out.line("  cases     %d in %s with seed %s, %.0f requests a second", report.cases,
    format.seconds(report.seconds), report.seed, report.requests / math.max(report.seconds, 0.001))
  if report.skipped[1] then
    out.line("  skipped   %s: the node does not answer them", table.concat(report.skipped, ", "))
  end
  print_rows(out, "known", terminal.map(report.known, function(finding)
    return ("%s (%s)"):format(finding.id, finding.rank or "difference")
  end))
  print_rows(out, "resolved", terminal.map(report.resolved, function(id)
    return id .. " of the baseline did not appear"
  end))
  if report.unconfirmed > 0 then
    out.line("  note      %s went wrong but could not be confirmed, as on an overloaded host.",
      terminal.count(report.unconfirmed, "case"))
  end
  for _, note in ipairs(report.notes) do out.line("  note      %s", note) end
  for _, finding in ipairs(report.findings) do
    out.write("\n")
    print_finding(out, finding, report.side == "client" and "client" or "node")
  end
  if report.differences[1] then
    out.write("\n")
    print_differences(out, report.differences)
  end
end

---@param out terminal.Output
---@param target { verdict: string, name: string }
function fuzz.target(out, target)
  out.raw("%s  %s finding in the target %s", fuzz.verdict_word(out, target.verdict),
    target.verdict == "fail" and "1" or "no", target.name)
end

---@param out terminal.Output
---@param finding table the result of fuzz_finding_json
function fuzz.target_finding(out, finding)
  out.line("%s", finding.cause)
  print_rows(out, "expected", { finding.expected })
  print_rows(out, "observed", { finding.observed })
  print_rows(out, "exchange", finding.exchange or {})
  print_rows(out, "stack", finding.stack)
  print_rows(out, "input",
    { finding.file, finding.input_base64 and "Base64: " .. finding.input_base64 })
  if finding.passes_alone then out.line("  note      This input alone has not reproduced it.") end
  if finding.replay then out.line("replay: %s", finding.replay) end
end

--- Prints the findings of one part of the protocol, and why it has no verdict.
---@param out terminal.Output
---@param part table
function fuzz.part_details(out, part)
  for _, finding in ipairs(part.findings) do
    if finding.cause then
      fuzz.target_finding(out, finding)
    else
      print_finding(out, finding, "node")
    end
  end
  if part.fails_for_skipped then
    out.line("The node does not answer: %s", table.concat(part.skipped, ", "))
  end
  if part.exit then out.line("%s", part.exit) end
  for line in (part.error or ""):gmatch("[^\n]+") do out.line("  %s", line) end
end

---@param out terminal.Output
---@param report table the output of `fuzz --json` without a target
function fuzz.protocol(out, report)
  local function parts_with(verdict)
    return terminal.map(report.parts,
      function(part) return part.verdict == verdict and part.name end)
  end
  local failed, absent = parts_with("fail"), parts_with("not installed")
  out.raw("%s  %s; %d of %s passed, with seed %s%s",
    fuzz.verdict_word(out, report.verdict),
    failed[1] and "a finding in " .. table.concat(failed, ", ") or "no finding",
    #parts_with("pass"), terminal.count(#report.parts, "part"), report.seed,
    describe_untested(report.verdict, report.parts))
  for _, part in ipairs(report.parts) do
    out.raw("  %-13s %s%s", part.name, part.verdict, part.cases == 0 and ""
      or ("  %s in %s, %d random"):format(terminal.count(part.cases, "case"),
        format.seconds(part.seconds), part.random_cases))
    print_files(out, part)
  end
  for _, part in ipairs(report.parts) do
    for _, note in ipairs(part.notes or {}) do
      out.line("  %-13s %s: %s", "note", part.name, note)
    end
    if (part.unconfirmed or 0) > 0 then
      out.line("  %-13s %s: %s went wrong but could not be confirmed, as on an overloaded host.",
        "note", part.name, terminal.count(part.unconfirmed, "case"))
    end
  end
  for _, part in ipairs(report.parts) do
    local has_error = part.verdict == "incomplete" and (part.error or part.exit)
    if part.verdict == "fail" or has_error or part.name == absent[1] then
      out.raw("\n%s:", part.name == absent[1] and "not installed" or part.name)
      fuzz.part_details(out, part)
    end
  end
end

local SIDES = {
  server = "For a server a case is a list of these steps. The steps of one request must follow "
    .. "this order. In a TEXT, %XX is a byte, $FILE and $UNREGISTERED are the paths of those "
    .. "options, and $PEER is the node's id.",
  puller = "With --listen or --client a case has a file and up to three answers; later answers are "
    .. "correct. In a TEXT, %XX is a byte, $size, $offset and $sha256 are the fields of the ack, "
    .. "$forged is the hash of the file as it is served, and $deep is 100,000 opening brackets.",
}

---@param out terminal.Output
---@param sides table<string, string[][]> the usage and the effect of each step
function fuzz.steps(out, sides)
  for index, side in ipairs({ "server", "puller" }) do
    out.raw("%s%s\n", index > 1 and "\n" or "", terminal.wrap("", SIDES[side], 0))
    for _, step in ipairs(sides[side]) do
      out.raw("%s", terminal.wrap("  " .. step[1], step[2], 29))
    end
  end
end

return fuzz

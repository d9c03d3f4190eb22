-- JUnit XML in the dialect that Jenkins, GitLab and GitHub Actions read. It is valid whatever bytes the texts hold.
local answer = require "reports.check.answer"
local clients = require "reports.run.clients"
local guarantees = require "reports.run.guarantees"
local list = require "sim.base.lua.list"
local markup = require "sim.base.lua.markup"
local outcome = require "reports.run.outcome"
local remarks = require "reports.run.remarks"
local scenarios = require "reports.check.scenarios"
local terminal = require "sim.cli.views.terminal"
local violations = require "reports.run.violations"
local upgrade = require "reports.check.upgrade"
local wording = require "reports.check.wording"
local junit = {}

local tag = markup.formatter(function(value) return markup.escape_xml(value, true) end)
local text = markup.escape_xml

---@class junit.Suite
---@field name string
---@field is_root_named boolean? the element <testsuites> repeats the name
---@field failures integer
---@field errors integer
---@field skipped integer
---@field seconds number
---@field verdict string that of the command
---@field reason string? explains the verdict
---@field release string
---@field warnings string[]
---@field cases string[] <testcase> elements

--- The content is XML.
local function test_case(name, class, seconds, content)
  return tag('<testcase name="%s" classname="%s" time="%.3f">', name, class, seconds) .. content
    .. "</testcase>"
end

local function output(details) return "<system-out>" .. text(details) .. "</system-out>" end

---@param element "failure"|"error"|"skipped"|"system-out"
---@param kind string the type of a failure or an error
---@param message string
---@param details string
---@return string
local function result_element(element, kind, message, details)
  if element == "system-out" then return output(details) end
  if element == "skipped" then return tag('<skipped message="%s"/>', message) .. output(details) end
  return tag('<%s message="%s" type="%s">%s</%s>', element, message, kind,
    markup.raw(text(details)), element)
end

local function error_case(name, class, kind, reason)
  return test_case(name, class, 0, result_element("error", kind, reason, reason))
end

--- Prints a suite. If its command does not succeed and no test case shows why, it gets one that does.
---@param out terminal.Output
---@param suite junit.Suite
local function print_suite(out, suite)
  local is_success = suite.verdict == "pass" or suite.verdict == "measured"
  if not is_success and suite.failures + suite.errors == 0 then
    suite.errors = 1
    table.insert(suite.cases,
      error_case("complete", "replisim", suite.verdict, suite.reason or suite.verdict))
  end
  local name = tag(' name="%s"', suite.name)
  local counts = tag(' tests="%d" failures="%d" errors="%d" time="%.3f"',
    #suite.cases, suite.failures, suite.errors, suite.seconds)
  out.raw('<?xml version="1.0" encoding="UTF-8"?>')
  out.raw("<testsuites%s%s>", suite.is_root_named and name or "", counts)
  out.raw('  <testsuite%s%s skipped="%d">\n    <properties>', name, counts, suite.skipped)
  out.write(tag('      <property name="verdict" value="%s"/>\n', suite.verdict))
  out.write(tag('      <property name="release" value="%s"/>\n', suite.release))
  for _, warning in ipairs(suite.warnings) do
    out.write(tag('      <property name="warning" value="%s"/>\n', warning))
  end
  out.raw("    </properties>")
  for _, case in ipairs(suite.cases) do out.raw("    %s", case) end
  out.raw("  </testsuite>\n</testsuites>")
end

--- Returns "scenarios.rotation.pod" for "scenarios/rotation/pod.lua". CI systems show this class name as a package.
local function class_name(path)
  local name = path:match("(.+)%.lua$") or path
  while name:find("^%.?%.?/") do name = name:match("/(.*)") end
  return (name:gsub("/", "."))
end

local function join_warnings(case, is_first, template)
  return table.concat(terminal.map(remarks.warnings(case.remarks, is_first), function(warning)
    return template:format(warning)
  end))
end

--- Returns one line for each of `runs`, and a count of the runs out of `total` that are not listed.
local function list_runs(runs, total, describe)
  return table.concat(terminal.map(runs, function(run)
    local command = run["repeat"] ~= "" and run["repeat"] or "-"
    return ("seed %s: %s\n  reproduce: %s\n"):format(run.seed, describe(run), command)
  end)) .. (total > #runs and ("and %d more\n"):format(total - #runs) or "")
end

--- Returns one line for each cause of a failed run, worst first, or how a run without a verdict ended.
local function describe_failure(run)
  local lines = terminal.map(run.causes, function(cause)
    return ("%s %s: %s"):format(cause.property, violations.circumstances({ cause }),
      violations.sentence(cause):sub(1, 300))
  end)
  return lines[1] and table.concat(lines, "\n  also ") or run.why
end

local function describe_loss(run)
  return ("%d lost, at %.3f s %s: %s"):format(run.files, run.time_s, run.path, run.reason)
end

local function describe_outcome(case)
  local rows = outcome.titled_rows(case.scenario, case.figures, case.runs)
  table.insert(list.extend(rows, guarantees.rows(case.guarantees)), outcome.defect(case.diagnosis))
  return table.concat(list.map(outcome.lines(rows), function(line) return "\n" .. line end))
end

--- Returns <error> if a run had no verdict, else <failure>. Some CI systems show only the message.
local function failure_or_error_element(case)
  local element, bad_runs = case.errors > 0 and "error" or "failure", case.runs - case.passed
  local message = ("%s%s%d of %d runs failed%s"):format(join_warnings(case, true, "%s "),
    case.reason == "" and "" or case.reason .. "; ", bad_runs, case.runs,
    case.errors > 0 and (", %d of them without a verdict"):format(case.errors) or "")
  local runs = list_runs(case.failures, bad_runs, describe_failure)
  return tag('      <%s message="%s" type="%s">%s</%s>\n', element, message, case.type,
    markup.raw(text(runs .. describe_outcome(case))), element)
end

local function system_out(case)
  local lines = ("%s%d runs, %d %s%s"):format(join_warnings(case, true, "warning %s\n"),
    case.runs, case.passed - case.undecided_runs,
    guarantees.has_measure_only(case.guarantees) and "measured" or "passed",
    case.unreached ~= 0 and (", %s not run"):format(case.unreached) or "")
  if case.undecided_runs > 0 then
    lines = ("%s, %d undecided"):format(lines, case.undecided_runs)
  end
  if case.runs > 0 then
    lines = lines .. join_warnings(case, false, "\nwarning %s")
      .. "\nrelease " .. remarks.release(case.remarks) .. describe_outcome(case)
  end
  if case.lost_runs == 0 then return lines end
  if case.lost_writes > 0 then lines = lines .. "\n" .. clients.lost_writes(case.lost_writes) end
  return ("%s\n%d %s were lost in %d runs:\n%s"):format(lines, case.lost_files,
    clients.lost_noun(2, case.lost_writes), case.lost_runs,
    list_runs(case.losses, case.lost_runs, describe_loss))
end

local PARTIAL = " This report covers only the runs that had finished."
local PROBLEMS = {
  interrupted = "The sweep was interrupted." .. PARTIAL,
  broken = "The sweep stopped after an internal error." .. PARTIAL,
  missing_shards = "A shard is absent or was interrupted." .. PARTIAL,
  missing_runs = "Some of the planned runs were not made." .. PARTIAL,
  no_runs = "No run finished.",
  under_floor = "The runs reached some checks, faults or states too rarely for --reach.",
}

--- Prints a sweep, with one test case for each scenario. A sweep that fails as a whole gets a further test case with
--- an error, so that CI cannot show it as passed.
---@param out terminal.Output
---@param sweep { name: string, remarks: remarks.Remarks, cases: table[], reasons: table[]?, problem: string?,
--- verdict: string }
function junit.sweep(out, sweep)
  local suite = {
    name = sweep.name, is_root_named = true, failures = 0, errors = 0, skipped = 0, seconds = 0,
    release = remarks.release(sweep.remarks), warnings = remarks.warnings(sweep.remarks, true),
    cases = {}, verdict = sweep.verdict,
  }
  for _, line in ipairs(remarks.warnings(sweep.remarks, false)) do
    table.insert(suite.warnings, line)
  end
  for index, case in ipairs(sweep.cases) do
    case.diagnosis = list.map(sweep.reasons or {}, function(reason)
      return reason.scenario == case.scenario and reason.property == case.type and reason.diagnosis
    end)[1]
    local element, total = "", nil
    if case.passed < case.runs then
      element, total = failure_or_error_element(case), case.errors > 0 and "errors" or "failures"
    elseif case.undecided then
      element, total = tag('      <error message="%s" type="undecided">reproduce: %s</error>\n',
        case.undecided.reason, case.undecided["repeat"]), "errors"
    elseif case.runs == 0 then
      element = tag('      <skipped message="none of its %s runs finished"/>\n', case.unreached)
      total = "skipped"
    end
    if total then suite[total] = suite[total] + 1 end
    suite.seconds = suite.seconds + case.seconds
    suite.cases[index] = tag('<testcase name="%s" classname="%s" time="%.3f">\n',
        case.scenario, class_name(case.path), case.seconds)
      .. element .. "      <system-out>" .. text(system_out(case))
      .. "</system-out>\n    </testcase>"
  end
  if sweep.problem then
    suite.errors = suite.errors + 1
    table.insert(suite.cases, 1,
      error_case("sweep", "replisim", sweep.problem, PROBLEMS[sweep.problem]))
  end
  print_suite(out, suite)
end

local CONFORM_OUTCOMES = {
  held = "", failed = '<failure type="conform" message="%s">%s</failure>',
  skipped = '<skipped message="%s"/>',
  weak = "<system-out>known weakness: %s</system-out>",
  known = "<system-out>in the baseline: %s</system-out>",
  differs = "<system-out>allowed difference: %s</system-out>",
}

--- Prints a run of the conformance suite, with one test case for each item.
---@param out terminal.Output
---@param report conform.Report
function junit.conform(out, report)
  local seconds = 0
  local cases = terminal.map(report.items, function(item)
    seconds = seconds + item.seconds
    return tag('<testcase classname="wire.md %s" time="%.3f" name="%s: %s">',
        item.section, item.seconds, item.name, item.claim)
      .. tag(CONFORM_OUTCOMES[item.verdict], item.note, item.note) .. "</testcase>"
  end)
  print_suite(out, {
    name = "replisim conform, release " .. report.release, failures = report.failed, errors = 0,
    skipped = report.skipped, seconds = seconds, release = report.release, warnings = {},
    cases = cases, verdict = report.verdict, reason = report.reason,
  })
end

local FUZZ_ELEMENTS = { pass = "system-out", fail = "failure", stopped = "skipped" }

--- Prints a run of the fuzzer, with one test case for each part. Only a finding excuses a part that was stopped.
---@param out terminal.Output
---@param report table the output of `fuzz --json` without a target
function junit.fuzz(out, report)
  local counts, seconds = { ["system-out"] = 0, failure = 0, error = 0, skipped = 0 }, 0
  local cases = terminal.map(report.parts, function(part)
    local element = FUZZ_ELEMENTS[part.verdict] or "error"
    if element == "skipped" and report.verdict ~= "fail" then element = "error" end
    counts[element], seconds = counts[element] + 1, math.max(seconds, part.seconds)
    local details =
      terminal.render { view = "fuzz.part_details", has_colour = false, document = part }
    if details == "" and part.verdict ~= "pass" then details = part.verdict .. "\n" end
    return test_case(part.name, "replisim.fuzz", part.seconds, result_element(element, part.verdict,
      details:match("[^\n]+"), details .. table.concat(part.notes or {}, "\n")))
  end)
  print_suite(out, { name = "replisim fuzz", failures = counts.failure, errors = counts.error,
    skipped = counts.skipped, seconds = seconds, release = "current", warnings = {},
    cases = cases, verdict = report.verdict, reason = report.reason })
end

--- Returns the content of an operation's test case. `findings` has the finding of each symptom by its id.
local function describe_operation(check, operation, findings)
  if operation.verdict == "skipped" then return tag('<skipped message="%s"/>', operation.reason) end
  if operation.verdict == "one_way" then
    return tag("<system-out>one-way: %s</system-out>", assert(upgrade.one_way(check)))
  end
  if operation.verdict == "error" or operation.verdict == "undecided" then
    return result_element("error", operation.verdict, operation.reason,
      operation.reason .. "\n" .. (operation.reproduce or ""))
  end
  local first, has_fix, failures, others = nil, false, "", ""
  for _, symptom in ipairs(operation.symptoms) do
    local line, finding = wording.sentence(check, symptom), findings[symptom.id]
    if symptom.is_failing then
      first = first or symptom
      local details = finding and wording.plain(wording.details(check, finding)) or ""
      failures, has_fix = failures .. line .. details .. "\n\n", has_fix or finding and finding.fix
    else
      local label = symptom.reason == "accepted" and "accepted"
        or symptom.is_accepted and "as before" or symptom.is_failure and "release"
      local extent = finding and finding.id == symptom.id and wording.extent(check, finding) or {}
      others = ("%s%s: %s%s\n"):format(others, label or "tolerated", line, wording.plain(extent))
    end
  end
  local rollout = has_fix and wording.rollout(check, true) or {}
  if rollout[1] then failures = failures .. wording.ROLLOUT .. wording.plain(rollout) end
  return (first and result_element("failure", first.kind, first.sentence, failures) or "")
    .. output(others)
end

local CHECK_ELEMENTS =
  { fail = "failure", undecided = "error", error = "error", skipped = "skipped" }

--- Returns the test case of an item that was not judged, and its verdict. It passes once it is accepted.
local function describe_item(check, item)
  local message = answer.item_text(item)
  local verdict = item.is_accepted and "pass" or check.is_strict and "fail" or "skipped"
  local details = item.is_accepted and message
    or message .. "\n" .. answer.accept(check, { item })[2][1]
  local content =
    result_element(CHECK_ELEMENTS[verdict] or "system-out", "not_judged", message, details)
  return test_case(item.name, "replisim.check.not_judged", 0, content), verdict
end

--- Returns the test case of a scenario of --scenarios, and its verdict.
local function describe_scenario(check, each)
  local message, failure = scenarios.sentence(check, each), check.scenarios.error
  local verdict = each.verdict == "skipped" and failure and not failure.scenario and "error"
    or each.verdict
  local cause = verdict == "error" and failure or each
  local details = table.concat({ cause.reason or message, cause.reproduce }, "\n")
  local content = result_element(CHECK_ELEMENTS[verdict] or "system-out",
    verdict == "fail" and "scenario" or verdict, message, details)
  return test_case(each.name, "replisim.check.scenarios", 0, content), verdict
end

--- Prints a check of manifests, with one test case for each operation, scenario, and item that was not judged.
---@param out terminal.Output
---@param check table the result of report.document
function junit.check(out, check)
  local counts, findings = { fail = 0, error = 0, undecided = 0, skipped = 0 }, {}
  for _, finding in ipairs(check.findings) do
    for _, id in ipairs(finding.symptoms) do findings[id] = finding end
  end
  local cases = terminal.map(check.operations, function(operation)
    counts[operation.verdict] = (counts[operation.verdict] or 0) + 1
    local content = describe_operation(check, operation, findings)
    return test_case(operation.name, "replisim.check", 0, content)
  end)
  for _, each in ipairs(check.scenarios and check.scenarios.each or {}) do
    local case, verdict = describe_scenario(check, each)
    cases[#cases + 1], counts[verdict] = case, (counts[verdict] or 0) + 1
  end
  for _, item in ipairs(check.not_judged) do
    local case, verdict = describe_item(check, item)
    cases[#cases + 1], counts[verdict] = case, (counts[verdict] or 0) + 1
  end
  if check.stopped_by then
    counts.error = counts.error + 1
    cases[#cases + 1] =
      error_case("complete", "replisim.check", check.stopped_by, assert(answer.reason(check)))
  end
  local warnings = { (upgrade.one_way(check)) }
  for _, texts in ipairs { wording.previews(check)[2], wording.notes(check, "warnings") } do
    table.move(texts, 1, #texts, #warnings + 1, warnings)
  end
  print_suite(out, {
    name = "replisim check", is_root_named = true, failures = counts.fail,
    errors = counts.error + counts.undecided, skipped = counts.skipped, seconds = 0,
    release = check.release, cases = cases, warnings = warnings, verdict = check.verdict,
  })
end

return junit

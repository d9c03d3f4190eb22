-- Tests explore.lua with made-up runs, in which no reader answers for a given time. The limit is 20 s.
local Runner = require "sim.tools.check.runs.runner"
local candidate = require "sim.tools.check.remedies.candidate"
local contrast = require "sim.tools.check.runs.contrast"
local explore = require "sim.tools.check.runs.explore"
local findings = require "sim.tools.check.diagnosis.findings"
local flushes = require "sim.tools.check.model.flushes"
local native = require "sim.tools.check.model.native"
local report = require "sim.tools.check.report"
local scenario = require "sim.tools.check.runs.scenario"
local verdict = require "sim.tools.check.runs.verdict"
local wording = require "reports.check.wording"

rawset(native, "show_progress", function() end)
rawset(native, "print_line", function() end)

local LIMIT_S, ALL = 20, "1 2 3 4 5 6 7 8 9 10"

-- `small` and `full` have the seconds by seed, or "error"; other seeds have `usual`. `runs` lists the full-size seeds.
local CASES = {
  { name = "an operation that passes runs once", runs = "1", verdict = "pass" },
  { name = "each target is hit", variants = 3, runs = "1 2 3", verdict = "pass" },
  { name = "the worst seed gives the figure", small = { [4] = 5, [7] = 9 }, full = { [7] = 10 },
    runs = "7", verdict = "pass", seconds = 10 },
  { name = "the worst seed also serves its target", variants = 2, small = { [8] = 9 },
    full = { [8] = 9 }, runs = "1 8", verdict = "pass" },
  { name = "a rare failure is confirmed", small = { [6] = 30 }, full = { [6] = 31 },
    runs = "6", verdict = "fail", seconds = 31,
    remark = "(1 of 1 seed at full size, 1 of 10 with 64 files)" },
  { name = "the next worst seed follows", small = { [3] = 30, [5] = 60, [9] = 40 },
    full = { [9] = 40 }, runs = "5 9", verdict = "fail" },
  { name = "a disagreement adds a seed", variants = 2, small = { 30, 30 }, full = { 30 },
    runs = "1 2 3", verdict = "fail" },
  { name = "a failure that moves to another seed is found", small = { [2] = 30 },
    full = { [10] = 30 }, runs = ALL, verdict = "fail", remark = "(1 of 10 seeds)" },
  { name = "a failure of the small runs alone counts", small = { [2] = 30 }, usual = 1, runs = ALL,
    verdict = "fail", seconds = 1, reproduce = "replisim run out/op-small.lua --seed 2",
    remark = "(0 of 10 seeds at full size, 1 of 10 with 64 files)" },
  { name = "a long outage within the limit is sought at full size", limit = 1000,
    small = { [2] = 300, [9] = 200 }, full = { [1] = 310 }, runs = "1 2 9", verdict = "pass",
    seconds = 310 },
  { name = "a failure that the small runs lack runs all seeds", full = { 30 }, runs = ALL,
    verdict = "fail" },
  { name = "seeds near the limit run", usual = 3, small = { [2] = 19, [5] = 18.5 },
    full = { [2] = 19, [5] = 21 }, runs = ALL, verdict = "fail" },
  { name = "growth with the size widens that margin", usual = 1, small = { [2] = 12, [5] = 10 },
    full = { [2] = 19, [5] = 17 }, runs = "2 5", verdict = "pass" },
  { name = "a stuck run ends the choice", full = { "stuck" }, runs = "1", verdict = "fail" },
  { name = "an error in a small run is a warning", small = { [3] = "error" }, runs = ALL,
    verdict = "pass", error_seed = 3 },
  { name = "an error at full size is the verdict", full = { "error" }, runs = "1", verdict = "error" },
  { name = "a screen spares the seeds of a failing operation", files = 100, screen = { [7] = 30 },
    full = { [7] = 40 }, runs = "1 2 7", verdict = "fail", small_runs = 0,
    remark = "(1 of 3 seeds)" },
  { name = "a failure in the screen does not count", files = 100, screen = { [7] = 30 }, runs = ALL,
    verdict = "pass", small_runs = 0 },
  { name = "a screen hides no failure", files = 100, screen = {}, full = { [9] = 30 }, runs = ALL,
    verdict = "fail", small_runs = 0 },
  { name = "a failure that may be excused spares nothing", files = 100, screen = {}, usual = 30,
    fail_on = "manifests", runs = ALL, verdict = "fail", small_runs = 0 },
  { name = "a screen also spares runs with less data", screen = {}, usual = 30, runs = "1",
    verdict = "fail", small_runs = 3 },
  { name = "--exact explores nothing", is_exact = true, runs = ALL, verdict = "pass", small_runs = 0 },
  { name = "few files need no exploring", files = 1024, runs = ALL, verdict = "pass", small_runs = 0 },
}

local function make_result(seconds, limit_s)
  if seconds == "error" then return { verdict = "error", error = "crashed" } end
  local none = { seconds = 0 }
  if seconds == "stuck" then
    local result = make_result(0, limit_s)
    result.verdict, result.violations = "fail", { { place = "wait", detail = "it waits" } }
    return result
  end
  return {
    verdict = seconds > limit_s and "fail" or "pass",
    lost = { count = 0, bytes = 0, files = {} },
    violations = { seconds > limit_s and { measure = "no_reader" } or nil },
    metrics = { takes = { last = 60 } }, visible_seconds = { count = 0 },
    service = { pods = {}, unregistered = { count = 0, bytes = 0 },
      no_reader = { seconds = seconds },
      incomplete = none, no_writer = none, no_leader = none },
  }
end

local function check_case(case)
  local function expect(what, actual, wanted)
    assert(actual == wanted, ("%s: %s is %s, not %s"):format(case.name, what, actual, wanted))
  end
  local counts, limit_s = { screen = 0, small = 0, full = 0 }, case.limit or LIMIT_S
  rawset(flushes, "during", function()
    return { files_per_s = 0.2, file_bytes = 1, unmerged_count = 0, merges = {},
      sparse = case.screen }
  end)
  rawset(scenario, "write", function(...) return select(5, ...) and "screen" or "small" end)
  rawset(candidate, "new", function(context) return { context = context, operations = {} } end)
  rawset(candidate, "with", function() return nil end)
  rawset(native, "run", function(take, finish)
    for task in take do
      counts[task.text] = counts[task.text] + 1
      finish(task, make_result((case[task.text] or {})[task.seed] or case.usual or 0, limit_s))
    end
  end)
  ---@type any
  local context = { seeds = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 }, is_exact = case.is_exact, limits = {},
    no_fixes = true, load = { file_count = case.files or 50000 }, unjudged = {},
    warnings = {}, runner = Runner.new(false), fail_on = case.fail_on,
    model = { unjudged = {}, workloads = {}, placement = { nodes = {}, budgets = {} },
      notes = { warning = {}, assumed = {}, ignored = {} } } }
  ---@type any
  local operation = { name = "op", opening = "In it", text = "full", variants = case.variants or 1,
    symptoms = {}, limits = { no_reader = limit_s }, file_limits = {} }
  local outcome = explore.run(context, { operation })[1]
  expect("the list of seeds", table.concat(outcome.seeds, " "), case.runs)
  expect("the number of runs", counts.full, #outcome.seeds)
  expect("the number of small runs", counts.small, case.small_runs or 10)
  expect("the verdict", outcome.verdict, case.verdict)
  if case.seconds then expect("the outage", outcome.no_reader_s, case.seconds) end
  local check = report.json { context = context, outcomes = { outcome }, arguments = "",
    findings = case.reproduce and findings.list(context, { outcome }) or {},
    folder = "out", verdict = verdict.of_check(context, { outcome }) }
  expect("the number of warnings", #check.warnings, case.error_seed and 1 or 0)
  if case.error_seed then
    expect("the command", check.operations[1].small.error.reproduce,
      "replisim run out/op-small.lua --seed " .. case.error_seed)
  end
  if case.reproduce then expect("the command", check.findings[1].reproduce, case.reproduce) end
  if case.remark then
    expect("the remark", wording.sentence(check, check.operations[1].symptoms[1]):match("%b()"),
      case.remark)
  end
end

for _, case in ipairs(CASES) do check_case(case) end

-- A rollout may do what a restart does, but no more than twice as much by either measure.
do
  local is_like = require("sim.tools.check.gate").is_like
  local usual = { kind = "incomplete", seconds = 20, wrong_bytes = 2 }
  assert(is_like({ kind = "incomplete", seconds = 40, wrong_bytes = 4 }, usual))
  assert(not is_like({ kind = "incomplete", seconds = 41, wrong_bytes = 2 }, usual))
  assert(not is_like({ kind = "incomplete", seconds = 20, wrong_bytes = 5 }, usual))
  assert(not is_like({ kind = "lost", bytes = 1 }, usual))
end

-- Each row has the contrast, and the outages by seed before and after a change.
for index, row in ipairs {
  { "smaller", { 90, 80, 99, 70, 85, 95 }, { 9, 20, 9, 12, 9, 15 } },
  { "larger", { 0, 0, 0, 0, 0, 0 }, { 9, 20, 9, 12, 9, 15 } },
  { "unsure", { 90, 80, 99 }, { 9, 20, 9 } },
  { "unsure", { 90, 0, 0, 0, 0, 0 }, { 0, 0, 0, 0, 0, 0 } },
  { "same", { 28, 20, 25, 18, 27, 21 }, { 14, 42, 20, 24, 19, 22 } },
} do
  ---@return any
  local function outcome(outages)
    local amounts = {}
    for seed, seconds in ipairs(outages) do amounts[seed] = { no_reader = seconds } end
    return { amounts = amounts, symptoms = {} }
  end
  local found = assert(contrast.of(outcome(row[2]), outcome(row[3]), { 1, 2, 3, 4, 5, 6 }))
  assert(found.no_reader == row[1], ("row %d: %s"):format(index, found.no_reader))
end

-- If the fixes do not affect an operation, its runs are reused. An accepted symptom must not then excuse another.
do
  local operations = require "sim.tools.check.runs.operations"
  local outlook = require "sim.tools.check.diagnosis.outlook"
  local ruling = require "sim.tools.check.runs.ruling"
  local function symptom(id, is_reviewed)
    return { id = id, operation = "op", kind = "incomplete", seed = 1, is_failure = true,
      is_reviewed = is_reviewed }
  end
  local old, new = symptom("old", true), symptom("new", false)
  local same = { name = "op", text = "same", symptoms = {} }
  local fixed = { load = { file_count = 1 }, seeds = { 1 }, runner = {} } --[[@as any]]
  local outcomes = { { name = "op", operation = same, seeds = { 1 }, symptoms = { old, new },
    amounts = {} } }
  local found = { { symptoms = {}, fix = { context = fixed } }, { symptoms = { old } } }
  rawset(operations, "plan", function() return { same } end)
  rawset(explore, "run", function() return {} end)
  outlook.add(fixed, outcomes, found)
  assert(not ruling.is_excused(new), "a new symptom is accepted")
end

-- Each combination of facts gives its reason, and only some reasons fail the check.
for index, row in ipairs {
  { false, "within_limit", { is_failure = false } },
  { true, "over_limit", {} },
  { true, "new", { baseline = { status = "new" } } },
  { true, "maybe_grown", { baseline = { status = "unsure" } } },
  { false, "as_before", { baseline = { status = "shared" } } },
  { false, "too_rare", { baseline = { status = "rare" } } },
  { false, "accepted", { baseline = { status = "grown" }, is_reviewed = true } },
  { false, "as_in_restart", { is_like_restart = true } },
  { true, "grown", { is_like_restart = true, baseline = { status = "grown" } } },
  { true, "over_limit", { needs_defect = true, part = "undecided" } },
  { false, "as_in_restart", { needs_defect = true, part = "release" } },
  { false, "in_release", { part = "release" } },
  { true, "over_limit", { part = "release", is_from_change = true } },
} do
  local ruling = require "sim.tools.check.runs.ruling"
  local context = { fail_on = "manifests" }
  local symptom = setmetatable(row[3], { __index = { is_failure = true } })
  local fails, reason = ruling.fails(context, symptom), ruling.of(context, symptom)
  assert(fails == row[1] and reason == row[2], ("row %d: %s"):format(index, reason))
end

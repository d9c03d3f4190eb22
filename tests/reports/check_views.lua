-- Tests the views of a check with made-up documents, for combinations that would take long to simulate.
local answer = require "reports.check.answer"
local check_view = require "sim.cli.views.check"
local github = require "sim.cli.views.github"
local html = require "reports.run.html"
local junit = require "sim.cli.views.junit"
local lanes = require "reports.check.lanes"
local page = require "reports.check.page"

local function merge(target, changes)
  for key, value in pairs(changes or {}) do target[key] = value end
  return target
end

--- Returns a document with one operation, and a finding with one symptom for each of `findings`.
local function new_check(findings, changes)
  local operation = { name = "op", title = "op", verdict = "pass", runs = 1, symptoms = {},
    locked_out_runs = 0,
    violations = {}, lost_files = 0, lost_buffers = 0, unregistered_files = 0, incomplete_s = 0,
    no_reader_s = 30, no_writer_s = 0, no_leader_s = 0, lost_bytes = 0, unregistered_bytes = 0 }
  for index, finding in ipairs(findings) do
    local id = "op/no_reader/db" .. index
    merge(finding, { id = id, kind = finding.kind or "no_reader", symptoms = { id },
      failed_seeds = { 1 }, operation = "op",
      sentence = "No reader answers.", is_failure = true, seconds = 30 })
    operation.symptoms[index] = finding
    operation.verdict = finding.is_failing and "fail" or operation.verdict
  end
  return merge({ verdict = operation.verdict, release = "arc-26.09", release_title = "Arc 26.09.4",
    is_arc = true, counts = { writers = 3, readers = 0, compactors = 0 }, seeds = { 1 },
    load = { data_bytes = 1, file_bytes = 1, file_count = 1, ingest_every_s = 5, defaults = {},
      new_files_per_s = 0.2, new_file_bytes = 1, unmerged_files = 0,
      texts = { disk = "1MB/s", network = "1Gbps", iops = "0", cache = "0", window = "4MiB" } },
    limits_s = { no_reader = 5 }, operations = { operation }, findings = findings, not_judged = {},
    warnings = {}, assumed = {}, ignored = {}, workloads = {}, folder = "out", command = "check",
    previews = {}, is_verbose = true,
  }, changes)
end

local function render(view, check)
  local parts, out = {}, {}
  function out.write(text) parts[#parts + 1] = text end
  function out.raw(template, ...) out.write(template:format(...) .. "\n") end
  function out.paint(_, text) return text end
  out.line = out.raw
  view(out, check)
  return table.concat(parts)
end

--- Returns the text of each view by its name, with single spaces.
local function render_all(check)
  local texts = { terminal = render(check_view.text, check), junit = render(junit.check, check),
    markdown = render(check_view.markdown, check), github = render(github.check, check) }
  page.write(check, { write = function(_, text) texts.page = text end,
    template = function() return "@BODY@" end })
  for name, text in pairs(texts) do
    texts[name] = text:gsub("</?span[^>]*>", ""):gsub("%s+", " ")
  end
  return texts
end

--- Asserts that the text has these pieces, in this order.
local function has(text, ...)
  local at = 1
  for _, piece in ipairs { ... } do
    at = text:find(piece, at, true) or error(("%q is missing in: %s"):format(piece, text), 2)
  end
end

local function lacks(text, piece)
  if text:find(piece, 1, true) then error(("%q is in: %s"):format(piece, text), 2) end
end

local tests = {}

function tests.items_that_were_not_judged_fail_only_with_strict()
  local changes = { warnings = { "db: a sidecar runs", "another doubt" }, not_judged = {
    { name = "sidecar/db/a", text = "a sidecar runs", file = "db.yaml", line = 7, field = "Pod db" },
    { name = "script/db", text = "a script runs" },
    { name = "init/db", text = "it starts first", is_accepted = true } } }
  local views = render_all(new_check({}, changes))
  has(views.terminal, "PASS no harm was found; 3 items not judged",
    "sidecar/db/a", "script/db", "As before: it starts first")
  for _, name in ipairs { "terminal", "markdown", "page" } do
    local place = name == "markdown" and "Pod db" or "db.yaml:7"
    has(views[name], "a sidecar runs (", place, "--accept sidecar/db/a,script/db")
    has(views[name], "another doubt")
    lacks(views[name], "db: a sidecar")
  end
  lacks(views.markdown, "db.yaml:7")
  has(views.junit, 'tests="4" failures="0"', 'skipped="2"')
  lacks(views.github, "::error")

  views = render_all(new_check({}, merge(changes, { is_strict = true, verdict = "fail" })))
  has(views.terminal, "REVIEW", "2 items need a review")
  has(views.junit, 'tests="4" failures="2"', 'skipped="0"')
  has(views.github, "::error file=db.yaml,line=7,", "--accept sidecar/db/a")
  lacks(views.github, "it starts first")
end

function tests.findings_keep_their_numbers_in_their_parts()
  local defect = { name = "slow-start", scenario = "reference-slow", fixed_in = "27.01.1" }
  local views = render_all(new_check {
    { part = "manifests", is_failing = true }, { part = "undecided", is_accepted = true },
    { part = "undecided", is_failing = true }, { part = "release", defects = { defect } } })
  has(views.terminal, "1 finding in your manifests, 1 undecided, 1 in Arc 26.09.4,",
    "1 in the baseline", "defect: slow-start: fixed in Arc 27.01.1.")
  for _, name in ipairs { "terminal", "markdown" } do
    has(views[name], "What to change", "1.", "Undecided", "3.", "does wrong", "4.", "fixed in",
      "27.01.1", "replisim run reference-slow", "baseline accepts", "2.")
  end
  has(views.github, "::error", "::notice", "::error", "::notice")
  views = render_all(new_check { { part = "undecided", is_failing = true } })
  has(views.page, "undecided</a>: No experiment has looked for the cause.")
end

function tests.cautions_precede_all_commands()
  local fix = { text = "Add a claim.", evidence = "It helped.", caution = "Mind the step.",
    apply = { "kubectl patch" }, templates = { "db.yaml" }, patches = {},
    short_text = "Add a claim." }
  local values = { file = "v.yaml", text = "Add these.", lines = { "extraEnv:", "  - name: A" } }
  local check = new_check({ { part = "manifests", is_failing = true, fix = fix } }, {
    post_renderer = { files = { "post.sh" }, values = { values } },
    try_fixes = "sh try.sh", rollout = { verdict = "needs_order", text = "This loses files.",
      steps = { { text = "Copy them.", commands = { "kubectl cp" } } } } })
  for _, text in pairs(render_all(check)) do
    has(text, "Mind the step.", "Copy them.", "kubectl cp")
    has(text, "extraEnv:")
    lacks(text, "kubectl patch") -- Only the steps have the safe order.
    local first_command = math.min(text:find("kubectl"), text:find("sh try") or #text)
    assert(text:find("This loses files") < first_command)
  end
  has(render(check_view.text, check), " extraEnv:\n" .. (" "):rep(13) .. "- name: A\n")
end

function tests.commands_that_apply_all_fixes_appear_once_after_all_cautions()
  local function finding(caution)
    return { part = "manifests", is_failing = true, fix = { text = "Fix.", evidence = "Tested.",
      short_text = "Fix.", caution = caution, apply = { "kubectl delete", "helm upgrade" },
      patches = {} } }
  end
  for _, text in pairs(render_all(new_check { finding(), finding("It deletes.") })) do
    assert(select(2, text:gsub("helm upgrade", "")) == 1, text)
    assert(text:find("It deletes") < text:find("kubectl delete"), text)
  end
end

local function new_fixed(kind, caution)
  return { kind = kind, part = "manifests", is_failing = true, fix = { text = "Fix.", evidence = "",
    short_text = "Fix.", short_caution = caution, apply = {}, patches = {} } }
end

local function new_defective(kind, fixed_in, preview)
  return { kind = kind, bytes = 1024, part = "release", is_failing = true, defects = {
    { name = "pull-not-retried", scenario = "s", fixed_in = fixed_in, fixed_in_preview = preview } } }
end

function tests.the_worst_harm_and_the_best_step_come_first()
  local views = render_all(new_check({ new_fixed "no_reader", new_fixed "incomplete",
    new_defective("unregistered", "26.09.3"), new_defective("lost", "26.09.1"),
    new_defective("stuck", "27.01.1", "commit") }, { is_verbose = false }))
  for _, name in ipairs { "terminal", "markdown", "page" } do
    has(views[name], "are destroyed", "Upgrade to Arc 26.09.4", "2 findings", "Fix 2 matters most",
      "never compared", "are destroyed", "never reach", "Queries miss", "not released", "No reader")
  end
  -- With --from, the defect may be one of the release that the change replaces.
  lacks(render_all(new_check({ new_defective("lost", "26.09.1") }, { upgrade = {},
    change = { edits = {}, other_edits = {}, restarted = {} } })).terminal, "Upgrade to")
  has(views.page, 'id="defect-pull-not-retried"', "meanwhile", "in production")
  has(render_all(new_check { new_fixed "incomplete", new_defective("stuck", "26.09.1") }).terminal,
    "do first Apply fix 1", "then Upgrade")
end

function tests.a_long_answer_keeps_every_finding_and_moves_the_cautions()
  for count = 1, 40, 3 do
    local findings, warnings = {}, {}
    for index = 1, count do
      findings[index] = new_fixed("no_reader", index % 4 == 0 and "Mind " .. index .. "." or nil)
      warnings[index] = "A doubt."
    end
    findings[count + 1] = new_defective "lost"
    local check = new_check(findings, { is_verbose = false, warnings = warnings })
    local text = render(check_view.text, check)
    local comment = render(check_view.markdown, check):gsub("<details>.-</details>", "folded")
    for _, shown in ipairs { text, comment } do
      has(shown, "- 1.00 KiB of acknowledged rows are destroyed")
      assert(select(2, shown:gsub("%- No reader", "")) == count)
      local moved = shown:match("(%d+) cautions") or 0
      assert(select(2, shown:gsub("Mind %d", "")) + moved == count // 4)
    end
    local views = render_all(check)
    for index = 4, count, 4 do
      has(views.page, "Mind " .. index .. ".")
      has(views.markdown, "Mind " .. index .. ".")
    end
  end
end

function tests.comparisons_with_the_baseline_are_shown()
  local function compared(status, grown_by)
    return { status = status, grown_by = grown_by, seeds = 20,
      before = { failures = 3, seconds = 9 }, after = { failures = 18, seconds = 52 } }
  end
  local views = render_all(new_check {
    { part = "manifests", is_failing = true, baseline = compared("grown", "seconds") },
    { part = "manifests", is_failing = true, baseline = compared("grown", "failures") },
    { part = "undecided", is_accepted = true, baseline = compared("rare") } })
  for _, text in pairs(views) do
    has(text, "grew from 9 s to 52 s", "more frequent: 3 of 20 further seeds", "18", "too rare")
  end
  has(views.terminal, "advice: A change since the baseline")
end

function tests.the_next_command_fits_the_failure()
  for _, case in ipairs {
    { "manifests", { try_fixes = "sh try.sh" }, "sh try.sh" },
    { "release", {}, "--fail-on manifests" },
    { "undecided", {}, "cp out/check.json baseline.json" },
    { "undecided", { folder = "." } },
    { "undecided", { no_fixes = true } },
  } do
    local check = new_check({ { part = case[1], is_failing = true } }, case[2])
    local command = answer.next(check)[2][2][1]
    assert(command == case[3], command)
  end
end

function tests.lanes_draw_the_symptom_and_the_steps()
  local outage, period = { seconds = 10 }, { { from_s = 20, to_s = 30 } }
  local service = { incomplete = outage, no_reader = outage, no_writer = outage, no_leader = outage,
    avoidable_loss = { count = 0 }, unregistered = { count = 1 },
    pods = { { name = "db-x", title = "a pod of db", queried = true, lane = {
      { from_s = 0, to_s = 20, state = "answering" }, { from_s = 20, to_s = 30, state = "missing" },
      { from_s = 30, to_s = 100, state = "down" } } } },
    leaders = { { from_s = 0, to_s = 20, pod = "db-x" },
      { from_s = 30, to_s = 100, pod = "db-x" } },
    no_reader_periods = period, no_writer_periods = period,
    unregistered_times = { { at_s = 20, pod = "db-x" } }, lost_times = { { at_s = 170 } },
    steps = { { at_s = 10, text = "kill", pod = "db-x" }, { at_s = 11, text = "drain <node>" } } }
  local usual = "20.00%;width:10.00%"
  for kind, place in pairs { no_reader = usual, no_writer = usual, no_leader = usual,
    incomplete = usual, unregistered = "20.00%;width:0", lost = "100.00%;width:0",
    stuck = "30.00%;width:70.00%" } do
    local drawing = html.page()
    lanes.put(drawing, { drawn = { kind = kind, operation = "op" }, before = service })
    has(drawing:text(), "kill a pod of db, drain &lt;node&gt;",
      'class="symptom" style="left:' .. place)
  end
end

for _, test in pairs(tests) do test() end

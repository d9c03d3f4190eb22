-- Runs `replisim check`: runs the operations, searches for fixes, and returns the outputs.
local Runner = require "sim.tools.check.runs.runner"
local acceptance = require "sim.tools.check.model.acceptance"
local baseline = require "sim.tools.check.baseline"
local blame = require "sim.tools.check.blame"
local cap = require "sim.tools.check.model.cap"
local changes = require "sim.tools.check.remedies.changes"
local conditions = require "sim.tools.check.conditions"
local delivery = require "sim.tools.check.delivery.delivery"
local edits = require "sim.tools.check.model.edits"
local explore = require "sim.tools.check.runs.explore"
local load = require "sim.tools.check.model.load"
local gate = require "sim.tools.check.gate"
local items = require "sim.tools.check.model.items"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local merges = require "sim.tools.check.model.merges"
local native = require "sim.tools.check.model.native"
local operations = require "sim.tools.check.runs.operations"
local outlook = require "sim.tools.check.diagnosis.outlook"
local progress = require "sim.tools.check.runs.progress"
local report = require "sim.tools.check.report"
local safeguards = require "sim.tools.check.safeguards"
local scenarios = require "sim.tools.check.scenarios"
local stored = require "sim.tools.check.model.stored"
local transition = require "sim.tools.check.runs.transition"
local upgrade = require "sim.tools.check.upgrade"
local verdict = require "sim.tools.check.runs.verdict"

---@class preflight.Limit
---@field amount number in seconds, bytes or files
---@field text string as the user wrote it

---@class preflight.Context
---@field model preflight.Model
---@field target? preflight.Model the manifests of --to
---@field load preflight.Load
---@field runner preflight.Runner all contexts of a check share it
---@field is_reference boolean the manifests are those of --from
---@field is_fail_fast boolean --fail-fast was given
---@field omitted_fixes table<string, true> the names of --without-fix
---@field limits table<string, preflight.Limit> the values of --at-most by measure, without defaults
---@field seeds integer[] in ascending order
---@field only? string[] the names of --only
---@field out? string the directory of --out without a trailing slash; during the search, a temporary one by default
---@field no_fixes boolean --no-fixes was given
---@field is_exact boolean --exact was given
---@field is_light boolean --light was given
---@field cap preflight.Cap
---@field reduction? preflight.Reduction
---@field is_screen? boolean the few seeds are a screen of the rollout, so each runs at full size
---@field fail_on "all"|"manifests"
---@field is_strict boolean --no-strict was not given
---@field accept_words string[] the names of --accept, as they were given
---@field accepted table<string, true> those that apply, without their digests
---@field review preflight.Review
---@field accepts_findings? boolean some of them are ids of findings
---@field volumes? "local"|"network" that of --volumes
---@field known? preflight.Baseline that of --baseline, or of the manifests of --from
---@field warnings string[] sentences about the check itself
---@field baseline? {path: string, inherited: string[], conflicts: string[]?} the options that it supplied, and those
--- with which it was not made
---@field unjudged import.Unjudged[] what the check did not judge, besides that which the models list
---@field list_lost_safeguards? fun(context: preflight.Context): preflight.Symptom[] compares with the baseline
---@field baseline_counts? table<string, integer> the `counts` of the baseline, if there is one

---@class preflight.Request the command line, from cmd_check.c
---@field model table the importer's document, and the `skipped_folders` of cli_list_skipped_folders
---@field target? table
---@field is_change boolean `model` has the manifests of --from, and `target` the checked ones
---@field old_error? string why the manifests of --from cannot be simulated; `model` then has the checked ones
---@field volumes? "local"|"network"
---@field load table<string, string>
---@field limits table<string, preflight.Limit>
---@field first_seed? integer absent without --seeds
---@field last_seed? integer
---@field only string[] each may list several names, separated by commas
---@field out? string
---@field baseline? {path: string, document: any, remake_arguments: string} the last replaces --baseline with --json
---@field arguments string
---@field no_fixes boolean
---@field is_exact boolean
---@field is_light boolean
---@field timeout_s? number the limit on the real time of a run
---@field fail_on? string
---@field is_strict boolean
---@field accept string[] each may list several names, separated by commas
---@field without_fix string[] likewise
---@field is_fail_fast boolean
---@field is_verbose boolean
---@field is_json boolean
---@field scenarios? preflight.ScenarioRequest

---@class preflight.Response has either a refusal or all other members
---@field refusal? string
---@field is_folder_refused? boolean a refusal that the host has printed
---@field document? table for the views
---@field json? table for --json
---@field has_wrong_input? boolean the verdict "error" is due to a mistake in a scenario
---@field files? {name: string, text: string}[] the scenarios and patches

local main = {}

--- Returns the names of --only, which are nil without that option; or false and a message.
local function parse_only(request)
  if #request.only == 0 then return nil end
  local choices = list.extend(list.copy(operations.NAMES), scenarios.BUILT_IN)
  local is_known, names, has_upgrade = list.set_of(table.concat(choices, " ")), {}, false
  local is_scenario = list.set_of(table.concat(scenarios.BUILT_IN, " "))
  for name in (table.concat(request.only, ",") .. ","):gmatch("%s*(.-)%s*,") do
    names[#names + 1] = name:lower():gsub("[ _]", "-")
    if not is_known[names[#names]] then
      return false, ('--only: "%s" is not an operation; choose from %s'):format(name,
        table.concat(choices, ", "))
    elseif is_scenario[names[#names]] and not (request.is_change or request.old_error) then
      return false, ("--only %s needs the old manifests: --from OLD"):format(names[#names])
    elseif operations.IS_UPGRADE[names[#names]] and not (request.target or request.old_error) then
      return false, ("--only %s needs the new manifests: --to NEW..."):format(names[#names])
    end
    has_upgrade = has_upgrade or operations.IS_UPGRADE[names[#names]]
  end
  -- The other operations of --to begin with the upgrade, whose findings they would otherwise report as their own.
  has_upgrade = has_upgrade or request.is_change
  names[#names + 1] = has_upgrade and "upgrade" or nil
  names[#names + 1] = has_upgrade and request.old_error and "rolling-restart" or nil
  if request.target and not has_upgrade then
    return false, "--to: only the operation upgrade checks the new manifests; add it to --only"
  end
  return names
end

--- With --from, returns the context of the old manifests, or of the new ones once the old are `known`.
---@param request preflight.Request
---@param runner preflight.Runner
---@param known? preflight.Baseline
---@return preflight.Context?, string?
local function make_context(request, runner, known)
  local only, cause = parse_only(request)
  if only == false then return nil, cause end
  local context = {
    model = native.complete_model(request.is_change and known and request.target or request.model),
    target = not request.is_change and request.target and native.complete_model(request.target)
      or nil,
    runner = runner, is_fail_fast = request.is_fail_fast, volumes = request.volumes,
    is_reference = request.is_change and not known,
    limits = request.limits, seeds = {}, only = only, no_fixes = request.no_fixes,
    is_exact = request.is_exact, fail_on = request.fail_on or "all",
    is_light = request.is_light and request.is_change,
    is_strict = request.is_strict, accept_words = {}, accepted = {}, unjudged = {}, warnings = {},
    out = request.out and request.out:match("^(.+[^/])/*$") or request.out,
  }
  context.omitted_fixes, cause = changes.parse_names(request.without_fix)
  if cause then return nil, cause end
  local is_operation = list.set_of("start " .. table.concat(operations.NAMES, " "))
  for name in table.concat(request.accept, ","):gmatch("[^,%s]+") do
    table.insert(context.accept_words, name)
    context.accepts_findings = context.accepts_findings or is_operation[name:match("^[^/]*")]
  end
  if request.is_change and known then context.model = edits.align(request.model, context.model) end
  if known then baseline.follow_renames(known, context.model) end
  cause = conditions.choose(context, request, known)
  if cause then return nil, cause end
  context.cap = cap.choose(request, context.is_exact)
  context.list_lost_safeguards = known and safeguards.inspector(known.missing_safeguards)
  context.unjudged = operations.list_single_pods(context)
  context.unjudged[#context.unjudged + 1] = load.describe_excess(context)
  context.unjudged[#context.unjudged + 1] = merges.describe_rivals(context.model)
  context.unjudged[#context.unjudged + 1] = request.old_error and { name = "change/rollout",
    text = "The old manifests cannot be simulated, so the new ones were judged alone, and the \z
      rollout was not: " .. request.old_error }
  local checked = not context.is_reference and request.target or request.model
  list.extend(context.unjudged,
    items.list_skipped(checked.skipped_folders, request.model.skipped_folders))
  safeguards.note_short_grace(context)
  local compared = request.is_change and context.unjudged or verdict.list_unjudged(context)
  context.review = acceptance.review_items(known, compared)
  if not request.is_change then acceptance.resolve(context) end
  return context
end

--- Returns the word for --accept of each name that it can take in this check.
local function list_accept_names(context, findings, swept)
  local names = swept and list.extend(list.copy(swept.accepted), swept.failing) or {}
  local records = verdict.list_unjudged(context) ---@type table[]
  for _, finding in ipairs(findings) do list.extend(records, finding.symptoms) end
  for _, record in ipairs(records) do
    list.extend(names, { record.id or record.name, (items.share(context, record) or {}).name })
  end
  local words = {}
  for _, name in ipairs(names) do words[name] = acceptance.pin(context.review, name) end
  return words
end

local function warn_of_unused_names(context, accept_names)
  local has_all_names = not (context.change or {}).fails_without_runs
  for _, alike in ipairs(list.group(context.accept_words, tostring)) do
    local word, name = alike[1], acceptance.unpin(alike[1])
    local current, removal = accept_names[name], name .. transition.REMOVED
    if accept_names[removal] and not context.accepted[removal] then
      table.insert(context.warnings, ("%s accepts only edits. To accept the removal, name %s.")
        :format(word, accept_names[removal]))
    elseif current and not context.accepted[name] and word ~= name then
      table.insert(context.warnings, ("--accept %s was printed for other edits, and accepts \z
        nothing. Review the present ones, and replace it with %s."):format(word, current))
    elseif not current and has_all_names then
      table.insert(context.warnings,
        ("--accept %s matches nothing that was found or not judged. Correct or remove it.")
          :format(word))
    end
  end
end

--- Returns a message if the check ran nothing and has no new finding, since it must not pass then.
local function explain_empty_check(context, outcomes)
  local reasons = {}
  for _, outcome in ipairs(outcomes) do
    if outcome.operation.text then return nil end
    reasons[#reasons + 1] = outcome.reason and ("\n  %s: %s"):format(outcome.name, outcome.reason)
  end
  for _, outcome in ipairs(outcomes) do
    if verdict.of_operation(context, outcome) == "fail" then return nil end
  end
  return "no operation applies to these manifests" .. table.concat(reasons)
end

local function has_failure_or_error(outcomes)
  for _, outcome in ipairs(outcomes) do
    if outcome.verdict == "fail" or outcome.verdict == "error" or outcome.verdict == "one_way"
      or outcome.exploration and outcome.exploration.is_reported then
      return true
    end
  end
  return false
end

local function add_scenarios(files, outcomes)
  local function add(stem, outcome)
    local text, exploration = outcome.operation.text, outcome.exploration
    files[#files + 1] = text and { name = stem .. ".lua", text = text }
    files[#files + 1] = exploration and exploration.is_reported
      and { name = stem .. report.SMALL_SUFFIX .. ".lua", text = exploration.text }
  end
  for _, outcome in ipairs(outcomes) do
    add(outcome.name, outcome)
    if outcome.with_fixes then add(outcome.name .. report.FIXED_SUFFIX, outcome.with_fixes) end
  end
  return files
end

--- Returns a pattern of fnmatch(3) for the files that add_scenarios may add.
local function scenario_names(plan)
  local names = list.map(plan, function(operation) return operation.text and operation.name end)
  return ("@(%s)?(%s)?(%s).lua")
    :format(table.concat(names, "|"), report.FIXED_SUFFIX, report.SMALL_SUFFIX)
end

local function run_plan(context, plan)
  context.reduction = cap.describe(context, plan)
  list.extend(context.unjudged, cap.list_unjudged(context, context.reduction))
  local unrun = list.map(plan, function(operation) return judge.judge(context, operation, {}) end)
  local has_conflict = context.known and baseline.accept(context, context.known, unrun)
  if not has_conflict then progress.begin(context, unrun) end
  return explore.run(context, plan)
end

---@param request preflight.Request
---@return preflight.Response
function main.check(request)
  local known, cause, old, context, plan
  local runner = Runner.new(request.is_exact or request.is_verbose or request.is_json)
  if request.baseline then
    known, cause = stored.read(request.baseline.document)
    if not known then
      return { refusal = ("--baseline %s: %s"):format(request.baseline.path, cause) }
    end
  elseif request.is_change then
    old, cause = make_context(request, runner)
    if not old then
      local alone =
        list.copy(request, { model = request.target, is_change = false, old_error = cause })
      alone.target = nil
      return main.check(alone)
    end
    known = gate.as_baseline(old, {})
  end
  context, cause = make_context(request, runner, known)
  if context then plan, cause = operations.plan(context) end
  if not (context and plan) then return { refusal = cause } end
  cause = old and scenarios.explain_inapplicable(context, old)
  if cause then return { refusal = cause } end
  if not native.check_folder(scenario_names(plan)) then return { is_folder_refused = true } end

  for _, text in ipairs(load.list_warnings(context.load)) do
    table.insert(context.warnings, text)
  end
  safeguards.warn_of_fragile_votes(context)
  local outcomes = old and gate.run(context, old, plan) or run_plan(context, plan)
  local undecided = known and not old and baseline.accept(context, known, outcomes)
  cause = undecided and conditions.explain_conflict(context, request, undecided)
    or not old and explain_empty_check(context, outcomes) or nil
  if cause then return { refusal = cause } end
  -- The commands that reproduce and fix a finding need files, even without --out.
  if not context.out and (request.is_verbose or has_failure_or_error(outcomes)) then
    context.out = native.make_folder()
  end
  progress.stop_if_decided(context, outcomes)
  local findings = (old and gate or upgrade).list_findings(context, outcomes)
  verdict.accept(context, findings)
  progress.stop_if_decided(context, outcomes)
  Runner.try(outlook.add, context, outcomes, findings)
  local files = add_scenarios(delivery.prepare(context, findings), outcomes)
  local swept, worse
  if request.scenarios then swept, worse = scenarios.judge(request.scenarios, context, old) end
  if old then blame.add(context, outcomes, findings, worse) end
  if swept and swept.verdict ~= "pass" then context.out = context.out or native.make_folder() end
  local accept_names = list_accept_names(context, findings, swept)
  warn_of_unused_names(context, accept_names)
  ---@type preflight.Report
  local result = {
    verdict = verdict.with_scenarios(context, outcomes, swept),
    context = context, outcomes = outcomes, findings = findings, scenarios = swept,
    accept_names = next(accept_names) and accept_names or nil,
    arguments = request.arguments, folder = context.out, is_verbose = request.is_verbose,
    stopped_by = runner.is_cut_short and runner.stop_reason or swept and swept.stopped_by,
  }
  return { document = report.document(result), json = report.json(result), files = files,
    has_wrong_input = swept and swept.error and swept.error.is_in_input }
end

return main

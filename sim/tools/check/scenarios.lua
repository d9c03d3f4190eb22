-- Runs the scenarios of `check --scenarios`, and judges them as `replisim report` does
-- (docs/reference/check.md, "Your own scenarios").
local answer = require "reports.lag.answer"
local comparison = require "reports.lag.comparison"
local comparison_view = require "reports.lag.comparison_view"
local document = require "reports.lag.document"
local gate = require "reports.lag.gate"
local list = require "sim.base.lua.list"
local metric_table = require "reports.lag.metric_table"
local native = require "sim.tools.check.model.native"
local scenario_load = require "sim.tools.check.model.scenario_load"
local verdict = require "reports.lag.verdict"

local scenarios = {}

local SEED_COUNT_DEFAULT = 30
local SHORTENING = { "closing=short", "shortcuts=true" }

---@alias preflight.ScenarioFile { name: string, path: string, params: table? }

---@class preflight.ScenarioRequest
---@field files preflight.ScenarioFile[]
---@field digests { model: string, target: string? } of all that is simulated of those manifests
---@field gates lag.Gate[]
---@field seeds? integer
---@field is_full boolean
---@field fills_cache boolean only makes the runs that later checks need as their baseline

---@class preflight.Sweep the runs of one scenario on one side
---@field name string
---@field path string
---@field side "old"|"new" names the database
---@field manifests "model"|"target"
---@field sets string[]
---@field seeds integer the last seed; the first is 1
---@field earlier_runs integer of the whole check, for the progress

---@class preflight.ScenarioError
---@field reason string
---@field reproduce? string
---@field is_in_input boolean the scenario is wrong; otherwise a run has crashed or timed out

---@class preflight.Swept
---@field runs integer those that were not cached
---@field error_count integer
---@field error? preflight.ScenarioError the first
---@field stopped_by? preflight.StopReason
---@field fatal_error? string the runs cannot be made or stored

---@class preflight.Scenarios the member `scenarios` of the answer (docs/reference/results.md)
---@field mode "compared"|"alone"|"unchanged"|"cached"
---@field verdict preflight.Verdict
---@field stopped_by? preflight.StopReason
---@field error? preflight.ScenarioError
---@field each table[] one for each scenario
---@field [string] any

-- ---- The runs -----------------------------------------------------------------------------------

local function plan_scenario(request, file, sides)
  local plan = { name = file.name, path = file.path, runs = 0, sweeps = {} }
  for _, side in ipairs(sides) do
    local load = scenario_load.of(side.context, file.params or {}) or {}
    local sets = list.extend(request.is_full and {} or list.copy(SHORTENING), load.sets or {})
    plan.load = load.text
    plan.reduction = load.reduction or plan.reduction and plan.reduction .. " (before the change)"
    table.insert(plan.sweeps, { name = file.name, path = file.path, side = side.name, sets = sets,
      manifests = side.manifests })
  end
  return plan
end

local function has_difference(request, plans)
  local differing = list.filter(plans, function(plan)
    return table.concat(plan.sweeps[1].sets, " ") ~= table.concat(plan.sweeps[2].sets, " ")
  end)
  return request.digests.model ~= request.digests.target or differing[1] ~= nil
end

--- Returns the mode of the answer, and a plan for each scenario.
local function make_plans(request, context, old)
  local new = { name = "new", context = context,
    manifests = request.digests.target and "target" or "model" }
  local function plan_all(...)
    local sides = { ... }
    return list.map(request.files, function(file) return plan_scenario(request, file, sides) end)
  end
  if request.fills_cache then return "cached", plan_all(new) end
  if not old then return "alone", plan_all(new) end
  local plans = plan_all({ name = "old", context = old, manifests = "model" }, new)
  if has_difference(request, plans) then return "compared", plans end
  return "unchanged", plan_all(new)
end

--- Runs a scenario on its sides up to a seed. Returns false if the check was stopped or cannot continue.
local function run_plan(result, context, plan, seed_count)
  local runner, errors, unrunnable_count = context.runner, {}, 0
  for _, sweep in ipairs(plan.sweeps) do
    local swept = native.sweep(list.copy(sweep, { seeds = seed_count, earlier_runs = runner.runs }))
    runner.runs, plan.runs = runner.runs + swept.runs, plan.runs + swept.runs
    result.stopped_by = swept.stopped_by
    result.error = swept.fatal_error and { reason = swept.fatal_error, is_in_input = false }
    if result.stopped_by or result.error then return false end
    errors[#errors + 1] = swept.error
    if swept.error_count == seed_count then unrunnable_count = unrunnable_count + 1 end
  end
  -- The comparison judges a scenario that runs on the manifests of only one side.
  local is_one_sided = plan.sweeps[2] and #errors == 1 and unrunnable_count == 1
  plan.seeds, plan.error = seed_count, not is_one_sided and errors[1] or nil
  result.error = plan.error and list.copy(plan.error, { scenario = plan.name })
  return not result.error
end

--- Returns the report on all runs so far, or nil after setting the error of the result.
local function make_report(result, request, accepts)
  local is_compared = result.mode == "compared"
  local made = native.report { is_compared = is_compared,
    gates = is_compared and request.gates or {}, accepts = accepts }
  result.error = made.refusal and { reason = made.refusal, is_in_input = true }
  if not made.document then return nil end
  local report = document.load(made.document)
  report.unfinished = {} -- The first round is complete, so the budget may end a later one.
  report.verdict = verdict.of(report)
  return report
end

--- Returns the part of a report that is about one scenario.
local function select_scenario(report, plan)
  local scenario = list.filter(report.scenarios,
    function(each) return each.scenario == plan.name end)[1]
  return document.of_scenario(report, assert(scenario))
end

--- Doubles the seeds of the scenarios that are not decided, until there are none. Returns the last report.
local function add_seeds(result, request, context, plans, accepts)
  local report = make_report(result, request, accepts)
  while report and not (result.stopped_by or context.is_fail_fast and report.verdict == "fail") do
    local has_more = false
    for _, plan in ipairs(plans) do
      local compared = select_scenario(report, plan).comparisons[1]
      local seed_count = compared and comparison.next_seed_count(compared, plan.seeds)
      has_more = has_more or seed_count ~= nil
      if seed_count and not run_plan(result, context, plan, seed_count) then break end
    end
    if result.error or not has_more then return not result.error and report or nil end
    report = make_report(result, request, accepts)
  end
  return report
end

-- ---- The answer ---------------------------------------------------------------------------------

local function describe_table(part)
  local made = metric_table.of(part, part.scenarios)
  local columns = list.map(made.grid.columns,
    function(column) return { text = column.text, is_number = column.is_number } end)
  return { title = part.scenarios[1].name, columns = columns, rows = made.grid.rows,
    notes = made.notes }
end

--- Returns a value of --at-most that the example of a worse row exceeds, but neither the baseline's run with that seed
--- nor its usual run. Returns nil if the row is not a metric, or if there is no such value.
local function choose_limit(row)
  if row.part or not row.tested_before then return nil end
  local usual = row.is_sum and 0 or row.tested_before.value + row.allowance
  local amount = math.max(row.example.before or 0, usual < row.example.now and usual or 0)
  if row.unit == "seconds" then
    return amount < math.huge and ("%s=%dms"):format(row.figure, math.ceil(1000 * amount)) or nil
  end
  return ("%s=%d"):format(row.figure, math.floor(amount))
end

--- Names the defects without which the example of a worse row does no worse than the baseline. If there are none, it
--- sets the command that explains that run.
local function find_cause(each, row, plan, context)
  if not row.example then return end
  local limit = choose_limit(row)
  local found = native.examine(list.copy(plan.sweeps[2], { seed = row.example.seed,
    limit = not (context.no_fixes or context.is_fail_fast) and limit or nil }))
  each.defects = found.defects
  if each.defects then return end
  local target = limit and ("--at-most %s --property %s"):format(limit, row.figure)
    or "--property " .. (row.figure ~= "checks" and row.part or "scenario-check")
  each.explain = ("replisim explain %s %s"):format(found.arguments, target)
end

--- Says why each run of a scenario is undecided.
local function describe_undecided(each, scenario)
  each.verdict, each.reproduce = "undecided", scenario.undecided["repeat"]
  each.text = scenario.undecided.reason:gsub("%.$", "")
end

local function judge_compared(each, part, plan, context)
  local findings, compared = comparison_view.findings(part), part.comparisons[1] or { rows = {} }
  local worse = list.filter(compared.rows, function(row) return row.closed end)[1]
  if worse then find_cause(each, worse, plan, context) end
  each.gains = comparison_view.gains(compared)
  each.verdict = part.verdict
  each.seeds, each.reproduce = compared.seeds, (findings[1] or {}).command
  each.text = findings[1]
    and table.concat(list.map(findings, function(finding) return finding.text end), "; ")
    or comparison_view.headline(part, tostring).text
  if part.verdict == "undecided" and part.scenarios[1].is_undecided then
    describe_undecided(each, part.scenarios[1])
  end
end

local function judge_alone(each, part, result, context)
  local statement, id = answer.of(part, tostring), gate.id(part.scenarios[1].name, "failed")
  local scenario = part.scenarios[1]
  each.verdict, each.text = "pass", statement.text
  if scenario.failed_runs > 0 then
    table.insert(context.accepted[id] and result.accepted or result.failing, id)
    each.verdict, each.reproduce = context.accepted[id] and "pass" or "fail", statement.command
  elseif scenario.is_undecided then
    describe_undecided(each, scenario)
    result.verdict = "undecided"
  end
end

local function add_report(result, context, plans, report)
  result.failing, result.accepted = report.failing, report.accepted
  for index, plan in ipairs(plans) do
    local each, part = result.each[index], select_scenario(report, plan)
    each.table = describe_table(part)
    if result.mode == "compared" then
      judge_compared(each, part, plan, context)
    else
      judge_alone(each, part, result, context)
    end
  end
  if result.mode == "alone" then
    result.verdict = result.failing[1] and "fail" or result.verdict
    return
  end
  local statement = answer.of(report, tostring)
  result.verdict, result.text = report.verdict, statement.text
  result.shared_loss = (comparison_view.shared_loss(report, tostring) or {}).text
end

--- Runs and judges the scenarios.
---@param request preflight.ScenarioRequest
---@param context preflight.Context
---@param old? preflight.Context that of --from
---@return preflight.Scenarios
function scenarios.judge(request, context, old)
  local mode, plans = make_plans(request, context, old)
  local result = { mode = mode, verdict = "pass", is_shortened = not request.is_full, failing = {},
    accepted = {}, stopped_by = context.runner.stop_reason }
  local seed_count = mode == "unchanged" and 1 or request.seeds or SEED_COUNT_DEFAULT
  for _, plan in ipairs(result.stopped_by and {} or plans) do
    if not run_plan(result, context, plan, seed_count) then break end
  end
  local report
  if (mode == "compared" or mode == "alone") and not (result.stopped_by or result.error) then
    local accepts = {}
    for name in pairs(context.accepted) do accepts[#accepts + 1] = name end
    report = add_seeds(result, request, context, plans, mode == "compared" and accepts or {})
    -- The first round is an answer, so the budget may end a later one.
    result.is_out_of_budget = result.stopped_by == "budget" or nil
    result.stopped_by = not result.is_out_of_budget and result.stopped_by or nil
  end
  result.each = list.map(plans, function(plan)
    return { name = plan.name, path = plan.path, load = plan.load, reduction = plan.reduction,
      seeds = plan.seeds, runs = plan.runs, verdict = plan.error and "error" or "skipped" }
  end)
  if report then add_report(result, context, plans, report) end
  if result.stopped_by then result.verdict = "incomplete" end
  if result.error then result.verdict = "error" end
  return result
end

return scenarios

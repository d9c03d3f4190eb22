-- Runs the built-in scenarios of a change and those of --scenarios, and judges them as `replisim report` does
-- (docs/reference/check.md, "Scenarios").
local Runner = require "sim.tools.check.runs.runner"
local answer = require "reports.lag.answer"
local comparison = require "reports.lag.comparison"
local comparison_view = require "reports.lag.comparison_view"
local document = require "reports.lag.document"
local flushes = require "sim.tools.check.model.flushes"
local gate = require "reports.lag.gate"
local list = require "sim.base.lua.list"
local metric_table = require "reports.lag.metric_table"
local native = require "sim.tools.check.model.native"
local scenario_load = require "sim.tools.check.model.scenario_load"
local screen = require "sim.tools.check.runs.screen"
local verdict = require "reports.lag.verdict"
local verdicts = require "reports.run.verdicts"

local scenarios = {}

scenarios.BUILT_IN = { "steady", "lost-volume" }
local SEED_COUNT_DEFAULT = 30
local SEEDS_AFTER_SCREEN = 12 -- the fewest with which a gate can prove a rise
local SHORTENING = { "closing=short", "shortcuts=true" }

---@class preflight.ScenarioFile
---@field name string
---@field path string as `replisim run` takes it
---@field source? string the file of a built-in scenario
---@field params? table

---@class preflight.ScenarioRequest
---@field files preflight.ScenarioFile[] those of --scenarios
---@field built_in preflight.ScenarioFile[]
---@field digests { model: string, target: string? } of all that is simulated of those manifests
---@field gates lag.Gate[]
---@field seeds? integer
---@field is_full boolean
---@field fills_cache boolean only makes the runs that later checks need as their baseline

---@class preflight.Sweep the runs of one scenario on one side
---@field name string
---@field path string
---@field source string the file to read
---@field side string names the database: "old", "new", or the manifests without an edit
---@field manifests string "model", "target", or a name of native.add_manifests
---@field sets string[]
---@field load { shortfall: preflight.Shortfall? }
---@field first_seed integer
---@field seeds integer the last seed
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
---@field mode "compared"|"alone"|"unchanged"|"cached"|"skipped"
---@field verdict preflight.Verdict
---@field stopped_by? preflight.StopReason
---@field error? preflight.ScenarioError
---@field each table[] one for each scenario
---@field [string] any

-- ---- The runs -----------------------------------------------------------------------------------

local function has_replicating_reader(model)
  return list.filter(model.workloads, function(workload)
    return workload.is_replicating
      and list.filter(workload.pods, function(pod) return pod.role == "reader" end)[1]
  end)[1] ~= nil
end

local function applies(name, context, old)
  return name ~= "lost-volume"
    or has_replicating_reader(context.model) and has_replicating_reader(old.model)
end

--- Returns a message if --only names a built-in scenario that cannot run.
---@param context preflight.Context
---@param old preflight.Context
---@return string?
function scenarios.explain_inapplicable(context, old)
  local name =
    list.filter(context.only or {}, function(each) return not applies(each, context, old) end)[1]
  return name and ("--only %s needs a reader that replicates files, on both sides"):format(name)
end

--- Returns the built-in scenarios that --only selects. One of the user's replaces that with the same name.
local function select_built_in(request, context, old)
  local is_selected = list.set_of(table.concat(context.only or scenarios.BUILT_IN, " "))
  for _, file in ipairs(request.files) do is_selected[file.name] = nil end
  return list.filter(old and request.built_in or {},
    function(file) return is_selected[file.name] and applies(file.name, context, old) end)
end

--- Returns the rate at which the operations' clients write without --writes. Both sides get the higher one.
local function choose_rate(sides)
  return math.max(table.unpack(list.map(sides,
    function(side) return flushes.during(side.context).writes_per_s end)))
end

local function plan_scenario(request, file, sides)
  local plan = { name = file.name, path = file.path, is_built_in = file.source ~= nil, runs = 0,
    sweeps = {}, file = file, sides = sides }
  local function load_of(side, other)
    return scenario_load.of(side.context, file.params or {},
      plan.is_built_in and choose_rate(sides) or nil, other)
  end
  local smallest -- All sides get the same data, since one with less would recover sooner.
  for _, side in ipairs(sides) do smallest = load_of(side, smallest) end
  for _, side in ipairs(sides) do
    local load = load_of(side, smallest)
    -- The templates ask for short final checks themselves.
    local sets = request.is_full and { load and "closing=full" } or list.copy(SHORTENING)
    load = load or {}
    plan.load = load.text
    plan.reduction = load.reduction or plan.reduction and plan.reduction .. " (before the change)"
    table.insert(plan.sweeps, { name = file.name, path = file.path, side = side.name,
      source = file.source or file.path, sets = list.extend(sets, load.sets or {}),
      manifests = side.manifests, first_seed = 1, load = { shortfall = load.shortfall } })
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
  local function plan_all(files, ...)
    local sides = { ... }
    return list.map(files, function(file) return plan_scenario(request, file, sides) end)
  end
  local files = list.extend(select_built_in(request, context, old), request.files)
  if request.fills_cache then return "cached", plan_all(files, new) end
  if not old then return "alone", plan_all(files, new) end
  if context.change.fails_without_runs then return "skipped", plan_all(request.files, new) end
  local plans = plan_all(files, { name = "old", context = old, manifests = "model" }, new)
  if has_difference(request, plans) then return "compared", plans end
  return "unchanged", plan_all(request.files, new)
end

local function count_first_seeds(request, mode, plan)
  if mode == "unchanged" then return 1 end
  return plan.is_built_in and screen.SEED_COUNT or request.seeds or SEED_COUNT_DEFAULT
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
  plan.error = not is_one_sided and errors[1] or nil
  plan.seeds = not plan.error and seed_count or plan.seeds
  result.error = plan.error and list.copy(plan.error, { scenario = plan.name })
  return not result.error
end

local function is_in_screen(plan) return plan.is_built_in and plan.seeds == screen.SEED_COUNT end

--- Lets a comparison pass without the proof that more seeds would give.
local function pass_screen(compared)
  compared.needs_seeds, compared.ended_early = false, 0
  for _, row in ipairs(compared.rows) do
    row.is_weak, row.seeds_needed = false, nil
    if row.verdict ~= "not compared" then row.is_undecided, row.is_suspect = false, false end
    if row.verdict == "cannot tell" and row.is_close then row.verdict = "same" end
  end
end

--- Returns the report on the runs of these scenarios so far, or nil after setting the error of the result.
local function make_report(result, request, plans, accepts)
  local is_compared = result.mode == "compared"
  local made = native.report { names = list.map(plans, function(plan) return plan.name end),
    side = "new", is_compared = is_compared, gates = is_compared and request.gates or {},
    accepts = accepts }
  result.error = result.error or made.refusal and { reason = made.refusal, is_in_input = true }
  if not made.document then return nil end
  local report = document.load(made.document)
  report.unfinished = {} -- The first round is complete, so the budget may end a later one.
  for _, plan in ipairs(list.filter(plans, is_in_screen)) do
    for _, compared in ipairs(report.comparisons) do
      if compared.scenario == plan.name and not compared.fails_screen then pass_screen(compared) end
    end
  end
  report.verdict = verdict.of(report)
  return report
end

--- Returns the part of a report that is about one scenario.
local function select_scenario(report, plan)
  local scenario = list.filter(report.scenarios,
    function(each) return each.scenario == plan.name end)[1]
  return document.of_scenario(report, assert(scenario))
end

--- Returns the seeds of a scenario's next round, or nil if it needs none.
local function count_next_seeds(request, plan, compared)
  if not (is_in_screen(plan) and compared.fails_screen) then
    return comparison.next_seed_count(compared, plan.seeds)
  end
  return math.max(SEEDS_AFTER_SCREEN, request.seeds or 0)
end

--- Adds seeds to the scenarios that are not decided, until there are none. Returns the last report.
local function add_seeds(result, request, context, plans, accepts)
  local report = make_report(result, request, plans, accepts)
  while report and not (result.stopped_by or result.error)
    and not (context.is_fail_fast and comparison.has_final_failure(report)) do
    local has_more = false
    for _, plan in ipairs(plans) do
      local compared = select_scenario(report, plan).comparisons[1]
      local seed_count = compared and count_next_seeds(request, plan, compared)
      has_more = has_more or seed_count ~= nil
      if seed_count and not run_plan(result, context, plan, seed_count) then break end
    end
    if result.error or not has_more then break end
    report = make_report(result, request, plans, accepts) or report
  end
  return report
end

-- ---- Undoing edits ------------------------------------------------------------------------------

--- Returns the amounts of a row in some seeds of a further side, by comparing it with the old manifests.
local function measure_side(request, context, sweep, row, seeds)
  local runner, amounts = context.runner, {}
  local swept = native.sweep(list.copy(sweep,
    { first_seed = seeds[1], seeds = seeds[#seeds], earlier_runs = runner.runs }))
  runner.runs = runner.runs + swept.runs
  if swept.stopped_by then Runner.abandon() end
  local made = not (swept.error or swept.fatal_error) and native.report { names = { sweep.name },
    side = sweep.side, is_compared = true, gates = request.gates, accepts = {} } or {}
  local compared = made.document and document.load(made.document).comparisons[1]
  local alike = list.filter(compared and compared.rows or {},
    function(each) return each.figure == row.figure and each.part == row.part end)[1]
  for _, pair in ipairs(alike and alike.pairs or {}) do amounts[pair.seed] = pair.new end
  -- A comparison omits the row of a harm that no run has.
  local default = compared and not alike and 0 or math.huge
  return list.map(seeds, function(seed) return amounts[seed] or default end)
end

--- Returns the preflight.Probe of a row that is worse.
local function probe_row(request, context, plan, row)
  local side_count = 0
  local function prepare(model)
    side_count = side_count + 1
    local name = "undone-" .. side_count
    local digest = native.add_manifests { name = name, objects = native.strip(model.objects) }
    local side = { name = name, manifests = name, context = list.copy(context, { model = model }) }
    local sides = list.extend({ side }, plan.sides)
    local sweep = plan_scenario(request, plan.file, sides).sweeps[1]
    local is_same = digest == request.digests.target
      and table.concat(sweep.sets, " ") == table.concat(plan.sweeps[2].sets, " ")
    if is_same or not digest then return nil end
    return function(seeds) return measure_side(request, context, sweep, row, seeds) end
  end
  return { title = "scenario " .. plan.name, metric = comparison_view.label(row),
    prepare = prepare, pairs = function(count) return (list.head(row.pairs, count)) end }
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

--- Says why the runs of a scenario are undecided.
local function describe_undecided(each, scenario)
  each.verdict, each.reproduce = "undecided", scenario.undecided["repeat"]
  each.text = scenario.undecided.reason:gsub("%.$", "")
end

local function judge_compared(each, part, plan, result, context)
  local findings, compared = comparison_view.findings(part), part.comparisons[1] or { rows = {} }
  local worse = list.filter(compared.rows, function(row) return row.closed end)[1]
  plan.worse_row = worse
  if worse and not result.stopped_by then find_cause(each, worse, plan, context) end
  each.gains = comparison_view.gains(compared)
  each.verdict = verdicts.worst { part.verdict, plan.error and "error" }
  each.seeds, each.reproduce = compared.seeds, (findings[1] or {}).command
  each.text = findings[1]
    and table.concat(list.map(findings, function(finding) return finding.text end), "; ")
    or comparison_view.headline(part, tostring).text
  if part.verdict == "undecided" and part.scenarios[1].verdict == "undecided" then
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
  end
  if each.verdict == "pass" and scenario.verdict == "undecided" then
    describe_undecided(each, scenario)
  end
  result.verdict = verdicts.worst { result.verdict, each.verdict }
end

local function add_report(result, context, plans, report)
  result.failing, result.accepted = report.failing, report.accepted
  for _, plan in ipairs(plans) do
    local each, part = plan.each, select_scenario(report, plan)
    each.table = describe_table(part)
    if result.mode == "compared" then
      judge_compared(each, part, plan, result, context)
    else
      judge_alone(each, part, result, context)
    end
  end
  if result.mode == "alone" then return end
  local statement = answer.of(report, tostring)
  result.verdict, result.text = report.verdict, statement.text
  result.shared_loss = (comparison_view.shared_loss(report, tostring) or {}).text
end

local function list_accepts(mode, context)
  local accepts = {}
  for name in pairs(mode == "compared" and context.accepted or {}) do
    accepts[#accepts + 1] = name
  end
  return accepts
end

--- Runs and judges the scenarios. Returns nil if there are none.
---@param request preflight.ScenarioRequest
---@param context preflight.Context
---@param old? preflight.Context that of --from
---@return preflight.Scenarios?
---@return { each: table, probe: preflight.Probe }? worse the first scenario with a metric that is worse
function scenarios.judge(request, context, old)
  local mode, plans = make_plans(request, context, old)
  if not plans[1] then return nil end
  local result = { mode = mode, verdict = "pass", is_shortened = not request.is_full, failing = {},
    accepted = {}, stopped_by = context.runner.stop_reason }
  for _, plan in ipairs((result.stopped_by or mode == "skipped") and {} or plans) do
    if not run_plan(result, context, plan, count_first_seeds(request, mode, plan)) then break end
  end
  -- A stop or an error does not discard what the earlier scenarios have proven.
  local whole = list.filter(plans, function(plan) return plan.seeds end)
  local report = whole[1] and (mode == "compared" or mode == "alone")
    and add_seeds(result, request, context, whole, list_accepts(mode, context))
  if #whole == #plans and result.stopped_by == "budget" then -- The first round is an answer.
    result.is_out_of_budget, result.stopped_by = true, nil
  end
  result.each = list.map(plans, function(plan)
    plan.each = { name = plan.name, path = plan.path, is_built_in = plan.is_built_in or nil,
      load = plan.load, reduction = plan.reduction, seeds = plan.seeds, runs = plan.runs,
      verdict = plan.error and "error" or "skipped" }
    return plan.each
  end)
  if report then add_report(result, context, whole, report) end
  local is_cut_short = result.stopped_by or mode == "skipped"
  result.verdict = verdicts.worst { result.verdict, result.error and "error" or "pass",
    is_cut_short and "incomplete" or "pass" }
  local worse = list.filter(plans, function(plan) return plan.worse_row end)[1]
  if result.stopped_by or not worse then return result end
  return result, { each = worse.each, probe = probe_row(request, context, worse, worse.worse_row) }
end

return scenarios

-- Runs the scenarios of candidates for the experiments of a check.
--
-- Each experiment decides from its runs so far what to run next. trial.each advances several of them together, so that
-- all cores have work.
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local scenario = require "sim.tools.check.runs.scenario"

local trial = {}

---@class preflight.Work what the experiments have run so far
---@field runs table<string, table<integer, preflight.TrialRun>> by the text of the scenario, then by seed
---@field first_seed integer of the table
---@field seed_count integer likewise
---@field runner preflight.Runner
---@field events integer with SETUP_EVENTS for each run
---@field events_max number
---@field title string labels the progress

---@class preflight.TrialRun
---@field failures? preflight.Symptom[] the gravest first; absent until the run has ended
---@field symptoms? preflight.Symptom[] also those within their limits
---@field is_error? boolean
---@field service? table the member `service` of its result

---@class preflight.Job
---@field candidate preflight.Candidate
---@field operation string
---@field file_count integer
---@field is_sparse? boolean see scenario.write
---@field seeds integer[]

local SETUP_EVENTS = 400000 -- A run's set-up takes about as long as this many events.
-- The limit on work, in simulated events. Unlike a time limit, it gives the same answer on any host. More than
-- FILES_BASE files make runs longer, so the limit grows with them.
local EVENTS_MAX, FILES_BASE = 2e9, 20000

---@param context preflight.Context
---@return preflight.Work
function trial.new(context)
  return { runner = context.runner, first_seed = context.seeds[1], seed_count = #context.seeds,
    runs = {}, events = 0, title = "testing remedies",
    events_max = EVENTS_MAX * math.max(1, context.load.file_count / FILES_BASE) }
end

--- Returns the scenario of an operation, or nil if the candidate has none.
---@param candidate preflight.Candidate
---@param name string
---@param file_count integer
---@param is_sparse? boolean
---@return string?
function trial.text(candidate, name, file_count, is_sparse)
  local operation = candidate.operations[name]
  local key = ("%s %d %s"):format(name, file_count, is_sparse)
  if not (operation and operation.draft) then return nil end
  if not candidate.texts[key] then
    local keys = operation.draft.cluster_keys or candidate.context.model.cluster_keys
    local draft = setmetatable({ cluster_keys = { table.unpack(keys) } },
      { __index = operation.draft })
    draft.cluster_keys[#keys + 1] = candidate.without
    candidate.texts[key] =
      scenario.write(candidate.context, operation, draft, file_count, is_sparse)
  end
  return candidate.texts[key]
end

local function run_tasks(work, tasks)
  work.runner:run_all(tasks, work.title, function(task, result)
    local candidate, run = task.job.candidate, task.run
    local outcome = judge.judge(candidate.context, candidate.operations[task.name], { result })
    run.failures = list.filter(outcome.symptoms,
      function(symptom) return symptom.seed and symptom.is_failure end)
    run.symptoms = outcome.symptoms
    run.is_error, run.service = outcome.verdict == "error", result.service
    work.events = work.events + SETUP_EVENTS + (result.events or 0)
  end)
end

--- Returns the runs of a job in the order of its seeds. An operation that the candidate skips has no failures.
---@param work preflight.Work
---@param job preflight.Job
---@return preflight.TrialRun[]
function trial.run(work, job)
  local text, tasks = trial.text(job.candidate, job.operation, job.file_count, job.is_sparse), {}
  if not text then return list.map(job.seeds, function() return { failures = {} } end) end
  work.runs[text] = work.runs[text] or {}
  local is_waiting = false
  local runs = list.map(job.seeds, function(seed)
    local run = work.runs[text][seed]
    if not run then
      run = {}
      tasks[#tasks + 1] = { name = job.operation, text = text, seed = seed, job = job, run = run,
        skips_guarantees = job.candidate.context.model.is_arc }
    end
    work.runs[text][seed], is_waiting = run, is_waiting or not run.failures
    return run
  end)
  if is_waiting and coroutine.isyieldable() then
    coroutine.yield(tasks)
  elseif is_waiting then
    run_tasks(work, tasks)
  end
  return runs
end

--- Calls `visit` for each item, and runs the jobs of all these calls together. Calls of trial.each do not nest.
---@generic T
---@param work preflight.Work
---@param items T[]
---@param visit fun(item: T)
function trial.each(work, items, visit)
  assert(not coroutine.isyieldable())
  local threads = list.map(items, function(item)
    return coroutine.wrap(function() visit(item) end)
  end)
  while threads[1] do
    local tasks = {}
    threads = list.filter(threads, function(resume)
      local more = resume()
      return more and table.move(more, 1, #more, #tasks + 1, tasks)
    end)
    if tasks[1] then
      run_tasks(work, list.sort_by(tasks, function(task) return -task.job.file_count end))
    end
  end
end

return trial

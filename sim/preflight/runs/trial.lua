-- Runs candidates, and decides whether they remove a symptom or cause another. No scenario runs twice with one seed.
local judge = require "sim.preflight.runs.judge"
local native = require "sim.preflight.model.native"

local trial = {}

---@class preflight.Work what a search has run so far
---@field results table<string, table<integer, table>> by the text of the scenario, then by seed
---@field events integer with SETUP_EVENTS for each run
---@field title string labels the progress

---@class preflight.Job
---@field candidate preflight.Candidate
---@field operation string
---@field seeds integer[]

---@class preflight.Symptom
---@field variants? integer that of its operation
---@field likely_seeds? integer[] `failed_seeds`, and those that fail with less data and did not run at full size
---@field rate? number the share of the seeds that show it, among those that hit the same pods
---@field control? { seeds: integer, failures: integer, is_enough: boolean } see trial.control

local CHUNK = 4 -- the seeds that run together before a failure can end a series
local SETUP_EVENTS = 400000 -- A run's set-up takes about as long as this many events.
local CONTROL_SEEDS, CONTROL_FAILURES = 12, 4
trial.CONTROL_FAILURES = CONTROL_FAILURES
local FRESH_SEEDS_MAX = 20
local LUCK = 0.05 -- the accepted probability that a useless change passes all fresh seeds

local function failed_residues(symptom, modulus)
  local is_hit = {}
  for _, seed in ipairs(symptom.likely_seeds) do is_hit[seed % modulus] = true end
  return is_hit
end

--- Sets `variants`, `likely_seeds` and `rate` of a symptom of the outcome. The seeds that ran at full size were chosen
--- for being the worst, so they alone would make a rare symptom look frequent.
---@param symptom preflight.Symptom
---@param outcome preflight.Outcome
function trial.measure_rate(symptom, outcome)
  local modulus, count, has_run = outcome.operation.variants, 0, {}
  for _, seed in ipairs(outcome.seeds) do has_run[seed] = true end
  symptom.likely_seeds = { table.unpack(symptom.failed_seeds) }
  for _, seed in ipairs(symptom.small_failed_seeds or {}) do
    if not has_run[seed] then table.insert(symptom.likely_seeds, seed) end
  end
  local is_hit = failed_residues(symptom, modulus)
  for _, seed in ipairs((outcome.exploration or outcome).seeds) do
    count = count + (is_hit[seed % modulus] and 1 or 0)
  end
  symptom.variants, symptom.rate = modulus, count > 0 and #symptom.likely_seeds / count or 1
end

--- Runs the jobs in one batch, so that all cores have work.
---@param work preflight.Work
---@param jobs preflight.Job[]
function trial.run(work, jobs)
  local tasks = {}
  for _, job in ipairs(jobs) do
    local text = (job.candidate.operations[job.operation] or {}).text
    for _, seed in ipairs(job.seeds) do
      if text and not (work.results[text] or {})[seed] then
        work.results[text] = work.results[text] or {}
        work.results[text][seed] = {}
        tasks[#tasks + 1] = { name = job.operation, text = text, seed = seed }
      end
    end
  end
  for index, result in ipairs(#tasks > 0 and native.run(tasks, work.title) or {}) do
    work.results[tasks[index].text][tasks[index].seed] = result
    work.events = work.events + SETUP_EVENTS + (result.events or 0)
  end
end

--- Returns the failing symptoms of a job by id, whether a run ended with an error, and the results.
---@param work preflight.Work
---@param job preflight.Job
---@return table<string, preflight.Symptom>, boolean, table[]
function trial.failures(work, job)
  trial.run(work, { job })
  local operation, results, failures = job.candidate.operations[job.operation], {}, {}
  if not operation then return failures, false, results end
  for index, seed in ipairs(operation.text and job.seeds or {}) do
    results[index] = work.results[operation.text][seed]
  end
  local outcome = judge.judge(job.candidate.context, operation, results)
  for _, symptom in ipairs(outcome.symptoms) do
    trial.measure_rate(symptom, outcome)
    if symptom.is_failure then failures[symptom.id] = symptom end
  end
  return failures, outcome.verdict == "error", results
end

--- Returns seeds that the table has not used, and that hit the same pods as those that showed the symptom. The rarer
--- the symptom, the more of them it takes to show that it is gone.
---@param candidate preflight.Candidate
---@param symptom preflight.Symptom
---@param least? integer by default the number of seeds of the table
---@return integer[]
function trial.fresh_seeds(candidate, symptom, least)
  local used, operation = candidate.context.seeds, candidate.operations[symptom.operation]
  if not (symptom.seed and operation) then return {} end
  -- With another number of replicas, the same seed hits another pod.
  local modulus = operation.variants == symptom.variants and operation.variants or 1
  local is_hit, seeds, seed = failed_residues(symptom, modulus), {}, used[#used]
  local needed = symptom.rate < 1 and math.log(LUCK, 1 - symptom.rate) or 0
  needed = symptom.control and symptom.control.seeds or math.min(needed, FRESH_SEEDS_MAX)
  while #seeds < math.max(least or #used, needed) do
    seed = (seed + 1) & math.maxinteger
    seeds[#seeds + 1] = is_hit[seed % modulus] and seed or nil
  end
  return seeds
end

--- Runs the unchanged candidate as a control, on fresh seeds, until it has shown the symptom CONTROL_FAILURES times. A
--- useless change then passes as many seeds with a probability below 1/16. Returns false if the symptom is too rare.
--- The control's rate replaces that of the table, which may rest on few seeds and precedes the fixes so far.
---@param work preflight.Work
---@param base preflight.Candidate
---@param symptom preflight.Symptom
---@return boolean
function trial.control(work, base, symptom)
  local control = { seeds = 0, failures = 0 }
  local count_max = math.max(CONTROL_SEEDS, #base.context.seeds)
  local seeds = trial.fresh_seeds(base, symptom, count_max)
  while control.failures < CONTROL_FAILURES and control.seeds < math.min(#seeds, count_max) do
    control.seeds = math.min(control.seeds + CHUNK, count_max)
    local failure = trial.failures(work, { candidate = base, operation = symptom.operation,
      seeds = table.move(seeds, 1, control.seeds, 1, {}) })[symptom.id]
    control.failures = failure and #failure.failed_seeds or 0
  end
  control.is_enough = control.failures >= CONTROL_FAILURES
  symptom.control, symptom.rate = control, control.failures / math.max(control.seeds, 1)
  return control.is_enough
end

--- Returns a seed with which the candidate still shows the symptom or ends with an error, or nil if there is none.
---@param work preflight.Work
---@param candidate preflight.Candidate
---@param symptom preflight.Symptom
---@param seeds integer[]
---@return integer?
function trial.failing_seed(work, candidate, symptom, seeds)
  for first = 1, #seeds, CHUNK do
    local chunk = table.move(seeds, first, math.min(first + CHUNK - 1, #seeds), 1, {})
    local failures, has_error =
      trial.failures(work, { candidate = candidate, operation = symptom.operation, seeds = chunk })
    local failure = failures[symptom.id]
    if failure or has_error then return failure and failure.seed or chunk[1] end
  end
  return nil
end

return trial

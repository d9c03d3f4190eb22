-- Names the defects of a release whose removal from the model ends a symptom.
local Experiment = require "sim.tools.check.diagnosis.experiment"
local candidate = require "sim.tools.check.remedies.candidate"
local list = require "sim.base.lua.list"
local releases = require "sim.base.lua.releases"
local trial = require "sim.tools.check.runs.trial"

local defects = {}

---@class releases.Defect
---@field releases? {name: string, title: string}[] set by list_defects

---@class preflight.Experiment
---@field defects? table[] rows of releases.defects; defects.name sets this field and the following ones
---@field counts? {runs: integer, failures: table[], is_table: boolean, repeated: integer} the runs of the test
---@field is_unexplained? boolean the symptom is frequent and large, and stays without any known defect

--- Returns the defects of the releases that run, the most common causes first. If --to changes the release, each
--- row has the `releases` among the two that have the defect, and those of only one release come first, since
--- they say more about the upgrade.
local function list_defects(context)
  local rows, by_name = {}, {}
  local has_two = context.target and context.target.release_title ~= context.model.release_title
  for _, model in ipairs { context.model, context.target } do
    for _, workload in ipairs(model.workloads) do
      for _, row in ipairs(releases.defects(workload.exact_release)) do
        -- No operation has an attacker or a corrupt peer, so such defects explain no symptom.
        if not by_name[row.name] and row.explains ~= "" then rows[#rows + 1] = row end
        local known = by_name[row.name] or row
        by_name[row.name], known.releases = known, known.releases or has_two and {} or nil
        if has_two and (known.releases[#known.releases] or {}).title ~= model.release_title then
          table.insert(known.releases,
            { name = workload.exact_release, title = model.release_title })
        end
      end
    end
  end
  return list.sort_by(rows, function(row) return #(row.releases or {}) end)
end

--- Returns runs that show the symptom: those of the experiment, unless the table has more.
local function find_runs(experiment, fixed, base)
  local sizes = experiment:count_seeds(fixed, Experiment.FEW_SEEDS)
  local seeds, file_count = experiment:table_runs(base.context)
  if #Experiment.witnesses(sizes) >= (fixed == base and #seeds or 1) then
    return { candidate = fixed, sizes = sizes }
  end
  return { candidate = base, file_count = file_count,
    sizes = experiment:sizes(base, seeds, file_count) }
end

local function is_ended(experiment, runs, rows)
  return experiment:is_ended(runs.sizes, candidate.without(runs.candidate, rows), runs.file_count)
end

--- Leaves out the rows that are not needed to end the symptom: the rarest causes first, and several at a time.
local function reduce(experiment, runs, kept)
  local width = #kept // 2
  while width > 0 do
    for last = #kept, 1, -width do
      local fewer = table.move(kept, 1, math.max(last - width, 0), 1, {})
      table.move(kept, last + 1, #kept, #fewer + 1, fewer)
      kept = fewer[1] and is_ended(experiment, runs, fewer) and fewer or kept
    end
    width = width // 2
  end
  return kept
end

--- Returns the rows that can cause the kind of symptom that the experiment is about.
local function filter_likely(experiment, rows)
  return list.filter(rows, function(row) return row.explains:find(experiment.kind, 1, true) end)
end

--- Returns a set of the rows that ends the symptom, from which none can be left out.
local function find_smallest(experiment, runs, rows)
  local likely = filter_likely(experiment, rows)
  for _, row in ipairs(likely) do
    if is_ended(experiment, runs, { row }) then return { row } end
  end
  local kept = likely[2] and is_ended(experiment, runs, likely) and likely
    or rows[1] and is_ended(experiment, runs, rows) and rows
  if not kept then return nil end
  -- One run is usually enough to choose among them.
  local first = { candidate = runs.candidate, file_count = runs.file_count,
    sizes = { (Experiment.summarize(runs.sizes))[1] } }
  local fewer = reduce(experiment, first, kept)
  return is_ended(experiment, runs, fewer) and fewer or reduce(experiment, runs, kept)
end

--- Returns true if the symptom that a candidate often shows ends without the defects of its release.
---@param experiment preflight.Experiment
---@param tried preflight.Candidate
---@param sizes preflight.Size[] those of its runs
---@return boolean
function defects.explain(experiment, tried, sizes)
  local rows = list_defects(tried.context)
  return rows[1] ~= nil and experiment:is_ended(sizes, candidate.without(tried, rows))
end

local function name_in(experiment, runs, rows)
  local failures, mean = Experiment.summarize(runs.sizes)
  local shown =
    list.filter(rows, function(row) return row.name == experiment.symptoms[1].defect_name end)
  local smallest = shown[1] and shown or failures[1] and find_smallest(experiment, runs, rows) or {}
  -- Beside a defect that can cause the symptom, one that cannot has only shifted the timing of the runs.
  local likely = filter_likely(experiment, smallest)
  experiment.defects = likely[1] and likely or smallest
  experiment.counts = { runs = #runs.sizes, failures = failures, is_table = runs.file_count ~= nil,
    repeated = shown[1] and 0 or #Experiment.witnesses(runs.sizes) }
  experiment.is_unexplained = not experiment.defects[1] and #failures > 1
    and mean >= (experiment.limit_s or 0)
end

--- Sets the `defects` of each experiment. The fixes for its operation are applied, since a mistake in the manifests
--- could hide a defect.
---@param work preflight.Work
---@param experiments preflight.Experiment[] those whose symptoms no remedy removes
---@param base preflight.Candidate
---@param choice preflight.Choice
function defects.name(work, experiments, base, choice)
  local rows = list_defects(base.context)
  work.title = "naming defects"
  trial.each(work, experiments, function(experiment)
    local uses_fixes = choice.is_fixed[experiment.operation.name] or experiment.is_dense
    local fixed = uses_fixes and choice.candidate_for(experiment)
    name_in(experiment, find_runs(experiment, fixed or base, base), rows)
    -- A defect can also defeat the remedy, as when a query gate opens too early.
    local remedied = experiment.is_unexplained and choice.known_for(experiment)
    local sizes = remedied and experiment:count_seeds(remedied, Experiment.FEW_SEEDS)
    if sizes and Experiment.witnesses(sizes)[2] then
      name_in(experiment, { candidate = remedied, sizes = sizes }, rows)
    end
  end)
end

return defects

-- Chooses the smallest set of remedies that removes all that remedies can remove, and causes nothing worse.
--
-- The known remedies are tested together, because two mistakes can hide each other. Changes that merely tune the
-- cluster are tested for what remains. Then each remedy is left out in turn, the most costly first. What is left must
-- do no harm in any operation, including those that --only omits, so that a partial check gives no contrary advice.
local Experiment = require "sim.tools.check.diagnosis.experiment"
local Remedies = require "sim.tools.check.diagnosis.remedies"
local defects = require "sim.tools.check.diagnosis.defects"
local judge = require "sim.tools.check.runs.judge"
local list = require "sim.base.lua.list"
local trial = require "sim.tools.check.runs.trial"

local search = {}

---@class preflight.Experiment
---@field answer? "yes"|"maybe"|"no" whether remedies remove the symptom; search.choose sets this and the next fields
---@field tried? preflight.Remedy[] those that could have helped
---@field needs? preflight.Remedy[] those of the chosen set without which the symptom returns
---@field workaround? preflight.Remedy[] tuning that avoids it, although a defect causes it
---@field evidence_count? integer the number of seeds that gave the answer
---@field is_harm? boolean remedies cause the symptom
---@field rejection? {remedy: preflight.Remedy, harm: preflight.Symptom} why a remedy that it needs was not chosen

---@class preflight.Choice
---@field remedies preflight.Remedy[] includes the required ones
---@field candidate_for fun(experiment: preflight.Experiment): preflight.Candidate has them, as far as they matter
---@field known_for fun(experiment: preflight.Experiment): preflight.Candidate also has the known ones that it tried
---@field is_fixed table<string, true> the operations in which they remove a symptom
---@field side_effects table<preflight.Remedy, preflight.Symptom> harm that is less costly than what the remedy removes

local filter, union = list.filter, Remedies.union
-- A remedy stays in the set if the symptom would be twice as large without it.
local LEAVING_OUT = { factor = 2, counts_any = true }
local USUAL_SHARE = 0.75 -- A symptom in this share of the runs does not depend on luck.
local HARM_SEEDS_MIN = 3
local TUNING_SEEDS_MAX = 6 -- Tuning is advised only against what occurs in about half of the runs.

local function without(remedies, omitted)
  return filter(remedies, function(remedy) return remedy ~= omitted end)
end

--- Compares the symptom of an experiment between two sets of remedies.
local function is_smaller(state, experiment, before, after, rule)
  local name = experiment.operation.name
  return experiment:is_smaller(state.remedies:build(before, name),
    state.remedies:build(after, name), rule)
end

local function helpers_of(remedies, experiment)
  return filter(remedies,
    function(remedy) return Remedies.can_help(remedy, experiment.symptoms[1]) end)
end

--- Returns true for a symptom that is worth many seeds: anything but an outage of little more than its limit.
local function is_grave(experiment)
  return not experiment.limit_s
    or experiment.symptoms[1].seconds >= Experiment.FACTOR * experiment.limit_s
end

--- Returns true if the symptom stays in most runs that show it, with the remedies that concern it. Those often leave
--- the timing of a run as it is, so this spares most rare symptoms their many seeds.
local function stays_in_known_runs(remedies, experiment, sizes)
  local tried = remedies:build(union(remedies.required, experiment.tried))
  local seeds, file_count = list.map(experiment:comparable(sizes),
    function(failure) return failure.seed end), nil
  if not seeds[1] then
    seeds, file_count = experiment:table_runs(remedies.base.context)
    seeds = { seeds[1] }
  end
  return 2 * #experiment:comparable(experiment:sizes(tried, seeds, file_count)) >= #seeds
end

local function test_pool(remedies, experiment, all)
  local base, rule = remedies.base, { counts_any = true }
  local sizes = experiment:count_seeds(base, Experiment.FEW_SEEDS, true)
  if not (experiment.is_rare and is_grave(experiment)) then
    local answer = experiment:is_smaller(base, all, rule)
    return answer == "maybe" and not is_grave(experiment) and "no" or answer
  elseif stays_in_known_runs(remedies, experiment, sizes) then
    return "no"
  end
  experiment:count_seeds(base, Experiment.MANY_SEEDS, true)
  local answer = experiment:is_smaller(base, all, rule)
  local left = experiment:comparable(experiment:sizes(all, experiment:seeds(experiment.seed_count)))
  return answer == "yes" and answer or left[1] and "no" or "maybe"
end

local function find_workaround(remedies, experiment, sizes, known, helpers)
  for _, helper in ipairs(helpers[2] and helpers or {}) do
    local tuned = remedies:build(union(known, { helper }), experiment.operation.name)
    if experiment:is_ended(sizes, tuned) then return { helper } end
  end
  return helpers
end

--- Returns true if the pool only makes a defect strike less often. Such an effect is near the limit of what the seeds
--- can show, so a check that failed on it would pass again after any change of timing.
local function is_only_rarer(remedies, experiment, all)
  local base = remedies.base
  local seeds = experiment:seeds(experiment.compared_count, base, all)
  local old = experiment:sizes(base, seeds)
  local is_rarer = #Experiment.summarize(old) < USUAL_SHARE * #seeds
    and experiment:comparable(experiment:sizes(all, seeds))[1]
    and defects.explain(experiment, base, old)
  experiment.workaround = is_rarer and find_workaround(remedies, experiment, old,
    remedies.required, helpers_of(remedies.known, experiment)) or nil
  return is_rarer
end

--- Returns true if a symptom that depends on luck is removed only by remedies for other symptoms, which shift its
--- timing.
local function is_incidental(remedies, experiment)
  local base = remedies.base
  local own = remedies:build(union(remedies.required, experiment.tried), experiment.operation.name)
  local old = experiment:sizes(base, experiment:seeds(experiment.compared_count, base, own))
  return #Experiment.summarize(old) < USUAL_SHARE * #old
    and experiment:is_smaller(base, own, { counts_any = true }) == "no"
end

--- Sets the `answer` of each experiment for the known remedies. Returns those that can help in any experiment.
local function test_known(state, experiments)
  local remedies, pool = state.remedies, state.remedies.required
  for _, experiment in ipairs(experiments) do
    experiment.tried = helpers_of(union(remedies.required, state.known), experiment)
    pool = union(pool, experiment.tried)
  end
  trial.each(state.work, experiments, function(experiment)
    experiment.answer = "no"
    if not experiment.tried[1] then return end
    local all = remedies:build(pool, experiment.operation.name)
    local answer = test_pool(remedies, experiment, all)
    experiment.evidence_count = experiment.compared_count
    local is_marginal = answer == "yes" and experiment.kind ~= "lost"
      and (is_only_rarer(remedies, experiment, all) or is_incidental(remedies, experiment))
    experiment.answer = is_marginal and "no" or answer
  end)
  return pool
end

--- Tests the tuning on what the pool leaves. Returns the pool with those changes that can have helped. Tuning that only
--- dodges a defect is a workaround: the manifests have no mistake, and the defect acts whenever the timing differs.
local function test_tuning(state, experiments, pool)
  local remedies = state.remedies
  state.tuning = state.tuning or remedies:find(union(remedies.required, state.known), true)
  local known, tuned = pool, {}
  for _, experiment in ipairs(experiments) do
    local name = experiment.operation.name
    tuned[name] = union(tuned[name] or known, helpers_of(state.tuning, experiment))
  end
  trial.each(state.work, experiments, function(experiment)
    local helpers, seed_count = helpers_of(state.tuning, experiment), experiment.seed_count
    local name = experiment.operation.name
    if not helpers[1] or experiment.is_rare then return end
    experiment.tried = union(experiment.tried, helpers)
    local sizes = experiment:count_seeds(remedies:build(known, name), TUNING_SEEDS_MAX)
    if not experiment.is_rare and experiment:is_ended(sizes, remedies:build(tuned[name], name)) then
      if defects.explain(experiment, remedies:build(known, name), sizes) then
        experiment.workaround = find_workaround(remedies, experiment, sizes, known, helpers)
      elseif is_smaller(state, experiment, known, tuned[name]) == "yes" then
        experiment.answer, pool = "yes", union(pool, helpers)
        experiment.evidence_count = experiment.compared_count
        return
      end
    end
    experiment.seed_count = seed_count
  end)
  return pool
end

--- Leaves out each remedy of the pool that no goal needs, and sets the `needs` of the goals.
local function minimize(state, pool, goals)
  local kept = pool
  for _, goal in ipairs(goals) do goal.needs = {} end
  for index = #pool, 1, -1 do
    local remedy, is_needed = pool[index], pool[index].mistakes ~= nil
    local affected = filter(goals, function(goal)
      return goal.is_harm and remedy.affects[goal.operation.name]
        or Remedies.can_help(remedy, goal.symptoms[1])
    end)
    trial.each(state.work, affected, function(goal)
      if is_smaller(state, goal, without(kept, remedy), pool, LEAVING_OUT) ~= "no" then
        is_needed = true
        table.insert(goal.needs, 1, remedy)
      end
    end)
    kept = is_needed and kept or without(kept, remedy)
  end
  return kept
end

--- Minimizes the pool. Few seeds can let a remedy go that is needed, so more seeds confirm the result.
local function minimize_and_confirm(state, pool, goals)
  local kept, is_wrong = minimize(state, pool, goals), false
  trial.each(state.work, goals, function(goal)
    local seed_count = goal.seed_count
    goal.seed_count = math.min(2 * seed_count, Experiment.MANY_SEEDS)
    if is_smaller(state, goal, kept, pool, LEAVING_OUT) == "yes" or not goal.needs[1] then
      is_wrong, goal.seed_count = true, math.max(goal.seed_count, Experiment.FEW_SEEDS)
    else
      goal.seed_count = seed_count
    end
  end)
  return is_wrong and minimize(state, pool, goals) or kept
end

--- Returns an experiment for each kind of symptom that the candidate shows in a few runs of any operation.
local function survey(state, kept, reference)
  local experiments, operations = {}, {}
  for name, operation in pairs(reference.operations) do
    local is_changed = operation.text
      ~= (state.remedies:build(kept, name).operations[name] or operation).text
    operations[#operations + 1] = operation.text and is_changed and operation or nil
  end
  trial.each(state.work, operations, function(operation)
    local symptoms, seed_count = {}, math.max(HARM_SEEDS_MIN, operation.variants)
    local file_count = Experiment.small_size(reference.context, operation, "no_reader")
    local tried = state.remedies:build(kept, operation.name)
    for _, run in ipairs(trial.run(state.work, { candidate = tried, operation = operation.name,
      seeds = Experiment.first_seeds(seed_count), file_count = file_count, is_sparse = true })) do
      table.move(run.failures, 1, #run.failures, #symptoms + 1, symptoms)
    end
    for _, group in ipairs(list.group(symptoms, Experiment.key)) do
      local experiment = Experiment.new(state.work, reference, group)
      experiments[#experiments + 1], experiment.file_count = experiment, file_count
    end
  end)
  return experiments
end

--- Returns experiments for the symptoms that the remedies cause, the most costly first. A query gate that a lost file
--- keeps closed does not count, since nothing can replace the gate. Nor does what a stuck operation had only hidden.
local function find_harm(state, kept)
  local reference = state.remedies:build(state.remedies.required)
  local experiments = survey(state, kept, reference)
  trial.each(state.work, experiments, function(harm)
    local symptom = harm.symptoms[1]
    if symptom.is_closed_gate or state.is_excused[Experiment.key(symptom)]
      or state.is_stuck[symptom.operation] and harm.kind ~= "lost" then
      return
    end
    local seeds = list.map(harm.symptoms, function(each) return each.seed end)
    if 2 * #harm:comparable(harm:sizes(reference, seeds)) >= #seeds then return end
    local tried = state.remedies:build(kept, symptom.operation)
    harm:count_seeds(tried, Experiment.FEW_SEEDS)
    harm.is_harm = not harm.is_rare and harm:is_smaller(tried, reference) == "yes"
  end)
  return list.sort_by(filter(experiments, function(harm) return harm.is_harm end),
    function(harm) return judge.COSTS[harm.kind], harm.operation.name end)
end

local function find_culprit(state, kept, harm)
  local optional = filter(kept, function(each) return not each.mistakes end)
  for index = #optional, 2, -1 do
    if is_smaller(state, harm, kept, without(kept, optional[index]), LEAVING_OUT) == "yes" then
      return optional[index]
    end
  end
  return optional[1]
end

--- Accepts the harm if it is a slight outage or its culprit removes something more costly, and otherwise rejects the
--- culprit. Returns true if it was accepted.
local function weigh(state, kept, harm, goals)
  local culprit = find_culprit(state, kept, harm)
  local helped = filter(goals,
    function(goal) return #without(goal.needs, culprit) < #goal.needs end)
  for _, goal in ipairs(helped) do
    if not is_grave(harm)
      or not goal.is_harm and judge.COSTS[goal.kind] < judge.COSTS[harm.kind] then
      state.is_excused[Experiment.key(harm.symptoms[1])] = true
      state.side_effects[culprit] = state.side_effects[culprit] or harm.symptoms[1]
      return true
    end
  end
  for _, goal in ipairs(helped) do
    goal.rejection = { remedy = culprit, harm = harm.symptoms[1] }
  end
  state.known, state.tuning = without(state.known, culprit), without(state.tuning, culprit)
  return false
end

--- Widens the pool by remedies that prevent the harm, as a volume claim keeps a query gate from closing for a whole
--- refill. Returns the new pool, its smallest subset and the goals. Returns nil if the harm stays, or if the wider pool
--- no longer removes a symptom that `kept` removes.
local function guard_against(state, harm, pool, kept, goals)
  local wider = union(pool, state.known)
  if is_smaller(state, harm, kept, wider) ~= "yes" then return nil end
  local needs = list.map(goals, function(goal) return goal.needs end)
  local guarded = { table.unpack(goals) }
  guarded[#guarded + 1] = harm
  local smallest, is_undone = minimize_and_confirm(state, wider, guarded), false
  for index, goal in ipairs(goals) do
    is_undone = is_undone or needs[index][1] ~= nil and not goal.needs[1]
  end
  if not is_undone then return wider, smallest, guarded end
  for index, goal in ipairs(goals) do goal.needs = needs[index] end
end

local function holds_at_true_rate(state, kept, goals)
  local holds = true
  trial.each(state.work, filter(goals, function(goal) return not goal.is_harm end), function(goal)
    if not goal:confirm_rate(state.remedies:build(kept, goal.operation.name)) then holds = false end
  end)
  return holds
end

--- Returns the smallest set of remedies for the experiments. Returns nil after it has rejected a remedy, or has changed
--- an experiment to the true rate of new files.
local function choose_once(state, experiments)
  local pool = test_tuning(state, experiments, test_known(state, experiments))
  local goals = filter(experiments, function(each) return each.answer == "yes" end)
  for _, goal in ipairs(goals) do
    if goal.kind == "stuck" then state.is_stuck[goal.operation.name] = true end
  end
  local kept, is_guarded = minimize_and_confirm(state, pool, goals), {}
  while true do
    local harm = find_harm(state, kept)[1]
    if not harm then return holds_at_true_rate(state, kept, goals) and kept or nil end
    local key = Experiment.key(harm.symptoms[1])
    local wider, smallest, guarded
    if not is_guarded[key] then
      wider, smallest, guarded = guard_against(state, harm, pool, kept, goals)
    end
    if wider then
      pool, kept, goals, is_guarded[key] = wider, smallest, assert(guarded), true
    elseif not weigh(state, kept, harm, goals) then
      return nil
    end
  end
end

--- Chooses the remedies, and says in each experiment what they do for it.
---@param work preflight.Work
---@param remedies preflight.Remedies
---@param experiments preflight.Experiment[]
---@return preflight.Choice
function search.choose(work, remedies, experiments)
  local state = { work = work, remedies = remedies, known = remedies.known }
  local kept = not experiments[1] and remedies.required or nil
  while not kept do
    state.is_excused, state.is_stuck, state.side_effects = {}, {}, {}
    kept = choose_once(state, experiments)
  end
  local is_fixed = {}
  for _, experiment in ipairs(experiments) do
    if experiment.answer == "yes" then
      is_fixed[experiment.operation.name] = true
    elseif work.events > work.events_max then
      experiment.answer = "maybe" -- A comparison that was cut short must not blame the release.
    end
  end
  return { remedies = kept, side_effects = state.side_effects or {}, is_fixed = is_fixed,
    candidate_for = function(each) return remedies:build(kept, each.operation.name) end,
    known_for = function(each)
      return remedies:build(union(kept, helpers_of(remedies.known, each)), each.operation.name)
    end }
end

return search

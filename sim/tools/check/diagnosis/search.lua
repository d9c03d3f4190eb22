-- Chooses the smallest set of remedies that removes all that remedies can remove, and causes nothing worse.
--
-- The known remedies are applied together, because two mistakes can hide each other, and a few runs that showed each
-- symptom are repeated. Tuning is tested for what remains. One run for each symptom then shows which remedies matter.
-- The runs of the table verify the result. Luck is ruled out for one symptom, since one decides the exit code.
-- The result must do no harm in the checked operations. A trade-off or tuning must do none in those that --only omits
-- either.
local Experiment = require "sim.tools.check.diagnosis.experiment"
local Remedies = require "sim.tools.check.diagnosis.remedies"
local candidate = require "sim.tools.check.remedies.candidate"
local defects = require "sim.tools.check.diagnosis.defects"
local explore = require "sim.tools.check.runs.explore"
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
---@field is_provisional? boolean the answer "yes" rests on a few runs
---@field known? {seeds: integer[], file_count: integer?} the result of Experiment:known_runs
---@field is_harm? boolean remedies cause the symptom
---@field rejection? {remedy: preflight.Remedy, harm: preflight.Symptom} why a remedy that it needs was not chosen

---@class preflight.Choice
---@field remedies preflight.Remedy[] includes the required ones
---@field candidate_for fun(experiment: preflight.Experiment): preflight.Candidate has them, as far as they matter
---@field known_for fun(experiment: preflight.Experiment): preflight.Candidate also has the known ones that it tried
---@field is_fixed table<string, true> the operations in which they remove a symptom
---@field side_effects table<preflight.Remedy, preflight.Symptom> harm that is less costly than what the remedy removes

local filter, union, is_grave = list.filter, Remedies.union, Experiment.is_grave
-- A remedy stays in the set if the symptom would be twice as large without it.
local LEAVING_OUT = { factor = 2, counts_any = true }
local USUAL_SHARE = 0.75 -- A symptom in this share of the runs does not depend on luck.
local DENSE_FAILURES_MIN = 2 -- At the true rate, the table has only about one run for each target.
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

--- Sets the `answer` of an experiment by a full comparison.
local function prove(remedies, experiment, pool)
  local all = remedies:build(pool, experiment.operation.name)
  local answer = test_pool(remedies, experiment, all)
  experiment.evidence_count = experiment.compared_count
  local is_marginal = answer == "yes" and experiment.kind ~= "lost"
    and (is_only_rarer(remedies, experiment, all) or is_incidental(remedies, experiment))
  experiment.answer, experiment.is_provisional = is_marginal and "no" or answer, nil
end

--- Like Experiment:shrinks for sets of remedies, by default in the known runs.
local function shrinks(state, experiment, before, after, factor, seeds)
  local name, known = experiment.operation.name, experiment.known
  return experiment:shrinks(state.remedies:build(before, name), state.remedies:build(after, name),
    factor, seeds or known.seeds, known.file_count)
end

--- Returns the provisional goals, beginning with those whose proof needs the fewest runs.
local function by_clarity(state, experiments, pool)
  local goals = filter(experiments, function(each) return each.is_provisional end)
  return list.sort_by(goals, function(goal)
    local ends = shrinks(state, goal, {}, pool, 2 * Experiment.FACTOR)
    return goal.is_dense and 1 or 0, ends and 0 or 1, goal.seed_count, goal.operation.variants
  end)
end

--- Sets the `answer` of each experiment for the known remedies. Returns those that can help in any experiment.
local function test_known(state, experiments)
  local remedies, pool, rare = state.remedies, state.remedies.required, {}
  for _, experiment in ipairs(experiments) do
    experiment.tried = helpers_of(union(remedies.required, state.known), experiment)
    pool = union(pool, experiment.tried)
  end
  trial.each(state.work, experiments, function(experiment)
    experiment.answer, experiment.is_provisional, experiment.known = "no", nil, nil
    if not experiment.tried[1] then return end
    local seeds, file_count = experiment:known_runs(remedies.base)
    experiment.known = { seeds = seeds, file_count = file_count }
    if #seeds < (experiment.is_dense and DENSE_FAILURES_MIN or Experiment.FAILURES_MIN) then
      rare[#rare + 1] = experiment
    elseif shrinks(state, experiment, {}, pool, LEAVING_OUT.factor) then
      experiment.answer, experiment.is_provisional = "yes", true
    end
  end)
  local is_proven = false
  for _, goal in ipairs(by_clarity(state, experiments, pool)) do
    if not is_proven then prove(remedies, goal, pool) end
    is_proven = is_proven or goal.answer == "yes"
  end
  trial.each(state.work, rare, function(experiment)
    if is_grave(experiment) or not is_proven then prove(remedies, experiment, pool) end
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
    local runs = experiment.is_provisional and experiment.known
    if runs and not Experiment.witnesses(
      experiment:sizes(remedies:build(known, name), runs.seeds, runs.file_count))[2] then
      return
    end
    experiment.tried = union(experiment.tried, helpers)
    local sizes = experiment:count_seeds(remedies:build(known, name), TUNING_SEEDS_MAX)
    if not experiment.is_rare and experiment:is_ended(sizes, remedies:build(tuned[name], name)) then
      if defects.explain(experiment, remedies:build(known, name), sizes) then
        experiment.workaround = find_workaround(remedies, experiment, sizes, known, helpers)
      elseif is_smaller(state, experiment, known, tuned[name]) == "yes" then
        experiment.answer, pool = "yes", union(pool, helpers)
        experiment.is_provisional, experiment.known = nil, nil
        experiment.evidence_count = experiment.compared_count
        return
      end
    end
    experiment.seed_count = seed_count
  end)
  return pool
end

--- Returns true if the symptom returns without a remedy, in the first known runs from which the pool removes it.
local function returns(state, goal, fewer, pool, count)
  local cured = filter((goal.known or {}).seeds or {},
    function(seed) return shrinks(state, goal, {}, pool, LEAVING_OUT.factor, { seed }) end)
  if not cured[1] then return is_smaller(state, goal, fewer, pool, LEAVING_OUT) ~= "no" end
  return shrinks(state, goal, fewer, pool, LEAVING_OUT.factor, (list.head(cured, count)))
end

--- Returns the goals that need a remedy, by one run each. Other runs of one of them must confirm that.
local function find_need(state, goals, fewer, pool)
  local is_suspect = {}
  local function confirms(goal)
    local others = goal.known and { table.unpack(goal.known.seeds, 2) }
    return not others or shrinks(state, goal, fewer, pool, LEAVING_OUT.factor, others)
      or is_smaller(state, goal, fewer, pool, LEAVING_OUT) ~= "no"
  end
  trial.each(state.work, goals,
    function(goal) is_suspect[goal] = returns(state, goal, fewer, pool, 1) end)
  local suspects = list.sort_by(filter(goals, function(goal) return is_suspect[goal] end),
    function(goal) return goal.is_dense and 1 or 0 end)
  while suspects[1] and not confirms(suspects[1]) do table.remove(suspects, 1) end
  return suspects
end

--- Leaves out each remedy of the pool that no goal needs, and sets the `needs` of the goals.
local function minimize(state, pool, goals)
  local kept = pool
  for _, goal in ipairs(goals) do goal.needs = {} end
  for index = #pool, 1, -1 do
    local remedy = pool[index]
    local affected = filter(goals, function(goal)
      return goal.is_harm and remedy.affects[goal.operation.name]
        or goal.answer == "yes" and Remedies.can_help(remedy, goal.symptoms[1])
    end)
    local needing = find_need(state, affected, without(kept, remedy), pool)
    for _, goal in ipairs(needing) do table.insert(goal.needs, 1, remedy) end
    kept = (needing[1] or remedy.mistakes) and kept or without(kept, remedy)
  end
  return kept
end

--- Verifies a goal with the runs of the table. Returns false if it needs a remedy of the pool that was left out.
local function verify(state, goal, kept, pool)
  local seeds = goal.is_dense and goal.known.seeds or goal:table_seeds(goal.known.seeds)
  local fixed = state.remedies:build(kept, goal.operation.name)
  local left = Experiment.witnesses(goal:sizes(fixed, seeds, goal.known.file_count))
  local function gains(some) return shrinks(state, goal, kept, pool, LEAVING_OUT.factor, some) end
  if #helpers_of(kept, goal) < #helpers_of(pool, goal) and gains(left) and gains(seeds) then
    goal:count_seeds(fixed, Experiment.FEW_SEEDS)
    if is_smaller(state, goal, kept, pool, LEAVING_OUT) == "yes" then return false end
  end
  if goal.is_provisional and not goal:is_verified(state.remedies.base, fixed) then
    goal.answer, goal.needs = "no", {}
  elseif not goal.needs[1] then
    goal.needs = filter(helpers_of(kept, goal), function(remedy)
      return returns(state, goal, without(kept, remedy), kept, Experiment.FAILURES_MIN)
    end)
  end
  return goal.answer == "no" or goal.needs[1] ~= nil
end

--- Minimizes the pool by single runs. If those have let a needed remedy go, the goal gets full comparisons instead.
local function minimize_and_confirm(state, pool, goals)
  local kept, is_wrong = minimize(state, pool, goals), false
  trial.each(state.work, goals, function(goal)
    if goal.answer == "yes" and goal.known and not verify(state, goal, kept, pool) then
      if goal.is_provisional then prove(state.remedies, goal, pool) end
      is_wrong, goal.known = true, nil
      goal.seed_count = math.max(goal.seed_count, Experiment.FEW_SEEDS)
    end
  end)
  local needed = union(table.unpack(list.map(goals, function(goal) return goal.needs end)))
  is_wrong = is_wrong or #union(needed, state.remedies.required) < #kept
  return is_wrong and minimize_and_confirm(state, pool, goals) or kept
end

--- Returns the set of the operations in which to look for harm, or nil for all.
local function choose_surveyed(context, kept)
  local has_risk = filter(kept, function(remedy)
    return remedy.change.is_tuning or next(candidate.trade_offs(remedy))
  end)[1]
  return context.only and not has_risk and list.set_of(table.concat(context.only, " ")) or nil
end

--- Returns an experiment for each kind of symptom that the candidate shows in a few runs of an operation.
local function survey(state, kept, reference)
  local experiments, operations = {}, {}
  local surveyed = choose_surveyed(reference.context, kept)
  for name, operation in pairs(reference.operations) do
    local is_changed = (not surveyed or surveyed[name]) and operation.text
      ~= (state.remedies:build(kept, name).operations[name] or operation).text
    operations[#operations + 1] = operation.text and is_changed and operation or nil
  end
  trial.each(state.work, operations, function(operation)
    local symptoms, seed_count = {}, math.max(HARM_SEEDS_MIN, operation.variants)
    local file_count = explore.count_cheap_files(reference.context, operation)
    local tried = state.remedies:build(kept, operation.name)
    for _, run in ipairs(trial.run(state.work, { candidate = tried, operation = operation.name,
      seeds = Experiment.first_seeds(state.work, seed_count), file_count = file_count,
      is_sparse = true })) do
      table.move(run.failures, 1, #run.failures, #symptoms + 1, symptoms)
    end
    for _, group in ipairs(list.group(symptoms, Experiment.key)) do
      experiments[#experiments + 1] = Experiment.new(state.work, reference, group)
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
    if not (seeds[2] or is_grave(harm)) then return end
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
  trial.each(state.work, goals, function(goal)
    if goal.answer ~= "yes" then return end
    if not goal:confirm_rate(state.remedies:build(kept, goal.operation.name)) then holds = false end
  end)
  return holds
end

--- Returns the smallest set of remedies for the experiments. Returns nil after it has rejected a remedy, or has changed
--- an experiment to the true rate of new files.
local function choose_once(state, experiments)
  local pool = test_tuning(state, experiments, test_known(state, experiments))
  local goals = filter(experiments, function(each) return each.answer == "yes" end)
  local kept, is_guarded = minimize_and_confirm(state, pool, goals), {}
  goals = filter(goals, function(each) return each.answer == "yes" end)
  for _, goal in ipairs(goals) do
    if goal.kind == "stuck" then state.is_stuck[goal.operation.name] = true end
  end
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

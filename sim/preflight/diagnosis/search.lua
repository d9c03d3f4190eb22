-- Groups the symptoms of a check into findings, and searches for a tested fix for each.
--
-- The search takes the most costly symptom, makes sure that fresh seeds show it, and screens changes on one seed. The
-- smallest change that passes is confirmed on the fresh seeds and in the other operations. All symptoms that it removes
-- are one finding, and the search continues from the patched objects, so applying the fixes in order gives what was
-- tested. Changes that make every run slow are tried in a second pass, so that they do not delay the other fixes.
local candidate = require "sim.preflight.remedies.candidate"
local changes = require "sim.preflight.remedies.changes"
local judge = require "sim.preflight.runs.judge"
local list = require "sim.base.lua.list"
local patch = require "sim.preflight.model.patch"
local releases = require "sim.base.lua.releases"
local trial = require "sim.preflight.runs.trial"
local words = require "reports.lag.words"

local search = {}

---@class preflight.Cause
---@field text string one or two sentences, without the position
---@field file? string the manifest that has the field, if the cause is a field
---@field line? integer

---@class preflight.Fix
---@field text string what to change, as imperative sentences
---@field changes string[] the names of its rows in changes.lua
---@field steps preflight.Step[]
---@field context preflight.Context with this fix and those before it applied
---@field seeds integer the number of fresh seeds that were run for the first symptom
---@field failed_seeds integer how many of them still show it
---@field evidence string says what was run, and how often the finding remained
---@field service? table the member `service` of a run after the fix: the operation and seed of the first symptom

---@class preflight.NoFix
---@field text string says what was tried, and whether the limit on work ended the search
---@field defect? string the release's defect, and a scenario that shows it
---@field is_cut_short boolean
---@field is_rare? boolean no change was tried, because too few seeds show the symptom

---@class preflight.Finding
---@field id string that of its first symptom
---@field kind preflight.SymptomKind that of its first symptom
---@field symptoms preflight.Symptom[] the one for which the fix was searched comes first
---@field sentence string that of its first symptom
---@field part? "manifests"|"release"|"undecided"
---@field defects? table[] the defects of the release whose removal from the model ends it
---@field cause? preflight.Cause absent if no fix was found and the manifests show no cause
---@field fix? preflight.Fix
---@field no_fix? preflight.NoFix absent if there is a fix, or if none was searched for

---@class preflight.Search: preflight.Work
---@field base preflight.Candidate the user's objects with the fixes so far
---@field open preflight.Symptom[] the symptoms that `base` still has, the most costly first
---@field witness table<preflight.Symptom, integer> a seed with which `base` shows each of them
---@field outcomes table<string, preflight.Outcome> by name
---@field partly_fixed table<string, boolean> by the id of a symptom
---@field has_paired table<string, boolean> by kind of symptom
---@field is_slow_pass boolean only slow changes are tried now; before, only the others were

local COSTS = judge.COSTS
-- The limit on work for ten seeds, in simulated events. Unlike a time limit, it gives the same answer on any host.
-- More than FILES_BASE files make each run longer, so the limit grows with them.
local EVENTS_MAX, FILES_BASE = 290e6, 5120
local SLOW_SHARE = 0.6 -- Confirming a slow change can take the rest of the limit.
local RARE = 0.5 -- see `rate` in trial.lua
local LEFT_MAX = 1 / 3 -- the share of its failures that a partial fix may leave
local BATCH, PAIRS_MAX = 4, 10
local OTHER_SEEDS = 2 -- the fewest seeds that confirm a fix for another operation or symptom

-- Each row is a kind of symptom, a violated property, a defect that explains both, and a scenario that shows it. A
-- release has the defect if its fact `when` is true, or its fact `unless` is false.
local DEFECTS = {
  { "lost", "last-copy", "a stopping node does not wait until another node has its last files",
    "reference-last-copy-leaves", unless = "hands_over_files" },
  { "unregistered", "nothing-forgotten",
    "complete files that a killed process left on its disk are never registered",
    "reference-killed-before-it-registered", unless = "recovers_flushes" },
  { "unregistered", "registers-all", "a registration that fails is not retried",
    "reference-registered-once", unless = "retries_registrations" },
  { "doubled", "rows-stay",
    "queries read every file in the folder, so a merged file and its sources count twice",
    "reference-merge-beside-its-sources", unless = "merges_atomically" },
  { "lost stuck no_leader", "consensus-safe",
    "a node on an empty volume votes, and can elect a leader that lacks committed files",
    "reference-empty-volume-votes", when = "empty_volume_votes" },
  { "stuck no_leader", "keeps-majority", "a leader that stops gracefully keeps its vote forever",
    "reference-stopped-leader-keeps-its-vote", unless = "manages_votes" },
  { "stuck few_missing", "last-copy",
    "a stopping writer flushes its buffer, and leaves before another node has that file",
    "reference-last-copy-leaves", unless = "hands_over_files" },
}

local filter = list.filter

local function is_spent(state)
  local context = state.base.context
  return state.events >= EVENTS_MAX * (state.is_slow_pass and SLOW_SHARE or 1)
    * math.max(1, #context.seeds / 10) * math.max(1, context.load.file_count / FILES_BASE)
end

local function witness_job(state, tried, symptom)
  return { candidate = tried, operation = symptom.operation, seeds = { state.witness[symptom] } }
end

-- Returns false if the candidate leaves the symptom's scenario as it was, or keeps it from running.
local function is_affected(base, tried, symptom)
  local text = (tried.operations[symptom.operation] or {}).text
  return not symptom.seed or text and text ~= base.operations[symptom.operation].text
end

-- ---- Confirming a candidate ---------------------------------------------------------------------

-- Returns false if the job shows a symptom that its candidate causes. A symptom that the base also shows on fresh seeds
-- is merely rare. A less costly one is only noted if pods could not start before, or if its kind is already reported
-- and its operation already fails. An operation that was stuck hides its later symptoms, so those are only noted too,
-- unless they lose data. So is a query gate that a lost file keeps closed, since no other change can replace the gate.
local function is_harmless(state, job, lead)
  local failures, has_error = trial.failures(state, job)
  local known = {}
  for _, symptom in ipairs(state.open) do
    known[symptom.id], known[symptom.kind], known[symptom.operation] = true, true, true
  end
  for id, symptom in pairs(failures) do
    local is_minor = symptom.is_closed_gate
      or symptom.seed and COSTS[symptom.kind] > COSTS[lead.kind]
      and (not lead.seed or known[symptom.kind] and known[symptom.operation])
      or lead.kind == "stuck" and symptom.operation == lead.operation and symptom.seed
        and symptom.kind ~= "stuck" and symptom.kind ~= "lost"
    known[id] = known[id] or state.partly_fixed[id]
    if not known[id] and is_minor then
      job.candidate.uncovered = job.candidate.uncovered or symptom
    elseif not known[id] and not (#symptom.failed_seeds < #job.seeds
      and trial.failing_seed(state, state.base, symptom, trial.fresh_seeds(state.base, symptom)))
    then
      job.candidate.side_effect = symptom
      return false
    end
  end
  return not has_error
end

-- Returns true if the candidate removes the symptom on its old and on fresh seeds, and causes no other.
local function confirm(state, tried, symptom)
  local context, fresh = state.base.context, trial.fresh_seeds(tried, symptom)
  local jobs = { { candidate = tried, operation = symptom.operation, seeds = fresh } }
  if tried.may_fail or not symptom.seed then
    if trial.failures(state, witness_job(state, tried, symptom))[symptom.id] then return false end
    local left = trial.failures(state, jobs[1])[symptom.id]
    if left and #left.failed_seeds > symptom.rate * #fresh * LEFT_MAX then return false end
  else
    local old = { state.witness[symptom], symptom.seed, symptom.failed_seeds[2] or symptom.seed }
    if trial.failing_seed(state, tried, symptom, table.move(fresh, 1, #fresh, #old + 1, old)) then
      return false
    end
  end
  for name, operation in pairs(tried.operations) do
    local is_same = operation.text == (state.base.operations[name] or {}).text
    local seeds = table.move(context.seeds, 1, math.max(OTHER_SEEDS, operation.variants), 1, {})
    jobs[#jobs + 1] = { candidate = tried, operation = name, seeds = is_same and {} or seeds }
  end
  trial.run(state, jobs)
  for _, job in ipairs(jobs) do
    if not is_harmless(state, job, symptom) then return false end
  end
  return true
end

-- Returns the same changes for the workloads that have this kind of symptom, for each workload alone, and for all.
local function scopes_of(state, tried, symptom)
  local scopes, variants = { {} }, {}
  for _, other in ipairs(state.open) do
    if other.kind == symptom.kind and other.workload then scopes[1][other.workload] = true end
  end
  for _, proposal in ipairs(tried.steps[1].proposals) do
    table.insert(scopes, { [proposal.workload] = true })
  end
  for _, scope in ipairs(tried.steps[1].change.is_for_all and {} or scopes) do
    local variant = state.base ---@type preflight.Candidate?
    for _, step in ipairs(tried.steps) do
      variant = variant and candidate.with(variant, step.change, scope)
    end
    variants[#variants + 1] = variant
  end
  variants[#variants + 1] = tried
  return variants
end

-- ---- Searching ----------------------------------------------------------------------------------

local function extent(symptom) return symptom.seconds or symptom.files or 1 end

-- Screens the candidates in batches, and returns the first that is confirmed.
local function first_confirmed(state, candidates, symptom)
  local jobs = list.map(candidates, function(tried) return witness_job(state, tried, symptom) end)
  for index, tried in ipairs(candidates) do
    if symptom.seed and is_spent(state) then return nil end
    trial.run(state, index % BATCH == 1 and table.move(jobs, index, index + BATCH - 1, 1, {}) or {})
    local left = trial.failures(state, jobs[index])[symptom.id]
    tried.is_tried, tried.is_promising = true, not left or 2 * extent(left) < extent(symptom)
    for _, variant in ipairs(left and {} or scopes_of(state, tried, symptom)) do
      variant.may_fail = tried.may_fail
      if symptom.seed and is_spent(state) then
        tried.is_tried = false
        return nil
      end
      if confirm(state, variant, symptom) then return variant end
      tried.side_effect = tried.side_effect or variant.side_effect
    end
  end
  return nil
end

-- Returns the candidates with one more change that can help this kind of symptom, and that change the operation.
local function extensions(base, symptom, kind, is_slow)
  return list.map(changes, function(change)
    local tried = (change.is_slow or false) == is_slow and change.helps:find(kind, 1, true)
      and candidate.with(base, change)
    return tried and is_affected(base, tried, symptom) and tried
  end)
end

-- Returns each pair once. Those with a change that helped on its own come first, and then the smallest.
local function pairs_of(singles, symptom)
  local found, is_done, rank = {}, {}, {}
  list.sort_by(singles, function(single) return single.is_promising and 0 or 1 end)
  for _, single in ipairs(singles) do
    local first = single.steps[1].change
    is_done[first] = true
    local kind = (single.side_effect or symptom).kind
    for _, pair in ipairs(extensions(single, symptom, kind, false)) do
      local second = pair.steps[2].change
      if not is_done[second] then
        found[#found + 1], pair.is_promising = pair, single.is_promising
        rank[pair] = { single.is_promising and 0 or 1, first.size + second.size }
      end
    end
  end
  return list.sort_by(found, function(pair) return table.unpack(rank[pair]) end)
end

local function title_of(single)
  local name = single.steps[1].change.name
  return changes.SETTINGS[name] or name:gsub("-", " ")
end

-- Says which of the candidates for the symptom were tried.
local function describe_failure(state, symptom, candidates, has_fixes)
  if state.base.context.target and symptom.operation ~= "upgrade" then
    return { is_cut_short = false, text = "This concerns the old manifests, and only the new ones \z
      are patched. Check those without --to." }
  end
  local control = symptom.control
  if control and not control.is_enough then
    return { is_cut_short = true, is_rare = true, text = ("No fix was tested. A test needs %d \z
      failures on new random seeds, but only %d of %d failed%s. To try more seeds, use --only %s \z
      --seeds %d."):format(trial.CONTROL_FAILURES, control.failures, control.seeds,
      has_fixes and " with the fixes above" or "", symptom.operation,
      2 * trial.CONTROL_FAILURES * control.seeds // math.max(control.failures, 1)) }
  end
  local singles = filter(candidates, function(tried) return #tried.steps == 1 end)
  local both = filter(candidates, function(tried) return #tried.steps == 2 end)
  local names, pair_count = {}, #filter(both, function(pair) return pair.is_tried end)
  for _, single in ipairs(singles) do
    names[#names + 1] = single.is_tried and not single.side_effect and title_of(single) or nil
  end
  local is_cut_short = pair_count < #both
    or #filter(singles, function(single) return single.is_tried end) < #singles
  local texts = { #singles == 0 and "No fix that replisim knows applies here."
    or #names > 0 and ("Changing these did not help: %s.%s"):format(
      table.concat(names, ", "), pair_count == 0 and "" or (" Combining two changes does not help \z
      either (%s tried)."):format(words.counted(pair_count, "pair"))) or nil }
  texts[#texts + 1] = is_cut_short and ("The search used up its budget; --only %s \z
    gives this operation all of it."):format(symptom.operation) or nil
  local near = filter(singles, function(single) return single.side_effect end)[1]
  texts[#texts + 1] = near and ("One change (%s) removes it, but was rejected because it causes \z
    another finding: %s"):format(title_of(near), near.side_effect.sentence)
  local _, workload = patch.find(state.base.context.model.workloads, "name", symptom.workload)
  if symptom.seed and workload and workload.kind == "Deployment" then
    texts[#texts + 1] = ("Try %s as a StatefulSet with a volume claim, since no patch can \z
      convert a Deployment."):format(workload.name)
  end
  return { text = table.concat(texts, " "), is_cut_short = is_cut_short }
end

-- Returns the candidate that fixes the symptom, or nil. Appends those that it considers to `candidates`.
local function search_fix(state, symptom, candidates)
  if state.base.context.target and symptom.operation ~= "upgrade" then return nil end
  local singles = extensions(state.base, symptom, symptom.kind, state.is_slow_pass)
  if symptom.seed and #singles > 0 and not is_spent(state)
    and not trial.control(state, state.base, symptom) then
    return nil
  end
  local fixed = first_confirmed(state, singles, symptom)
  table.move(singles, 1, #singles, #candidates + 1, candidates)
  -- One symptom can have a frequent and a rare cause. A change that removes the first is preferred to a pair, in which
  -- the second change may pass by luck.
  local partial = filter(singles, function(single)
    single.may_fail = single.is_promising and not single.side_effect and symptom.rate >= RARE
    return single.may_fail
  end)
  fixed = fixed or first_confirmed(state, partial, symptom)
  if fixed or state.is_slow_pass then return fixed end
  -- Changes that do not help on their own are paired only for the first symptom of a kind.
  local both = filter(pairs_of(singles, symptom), function(pair)
    return pair.is_promising or not state.has_paired[symptom.kind]
  end)
  both, state.has_paired[symptom.kind] = table.move(both, 1, PAIRS_MAX, 1, {}), true
  table.move(both, 1, #both, #candidates + 1, candidates)
  return first_confirmed(state, both, symptom)
end

-- ---- Findings -----------------------------------------------------------------------------------

local function new_finding(symptoms)
  local first = symptoms[1]
  return { id = first.id, kind = first.kind, symptoms = symptoms, sentence = first.sentence }
end

-- Returns the set of the open symptoms that the candidate removes, and finds a new seed for those that it only moves.
local function removed_by(state, fixed, lead)
  local jobs, is_gone = {}, { [lead] = true }
  for _, symptom in ipairs(state.open) do
    if is_affected(state.base, fixed, symptom) then
      jobs[#jobs + 1], jobs[symptom] = witness_job(state, fixed, symptom), #jobs + 1
    end
  end
  trial.run(state, jobs)
  for _, symptom in ipairs(state.open) do
    local job = symptom ~= lead and jobs[jobs[symptom]]
    -- A rare symptom takes many runs, so it waits for its turn unless it has the same kind. One that
    -- was too rare for its control could vanish by luck.
    local is_testable = not symptom.control or symptom.control.is_enough
    if job and is_testable and (symptom.rate >= RARE or symptom.kind == lead.kind)
      and not trial.failures(state, job)[symptom.id] then
      local seeds = trial.fresh_seeds(fixed, symptom, OTHER_SEEDS)
      -- The next check runs the seeds of the table again, so those must pass too.
      local seed = trial.failing_seed(state, fixed, symptom, seeds)
        or trial.failing_seed(state, fixed, symptom, symptom.failed_seeds)
      is_gone[symptom], state.witness[symptom] = not seed, seed
    end
  end
  return is_gone
end

-- Makes the confirmed candidate the new base, and returns the finding of all symptoms that it removes.
local function adopt(state, fixed, first, number)
  local is_gone = removed_by(state, fixed, first)
  local others = filter(state.open, function(other) return is_gone[other] and other ~= first end)
  local finding = new_finding { first, table.unpack(others) }
  local cause = candidate.cause(fixed, first.workload)
  local fix = { steps = fixed.steps, context = fixed.context,
    text = table.concat(candidate.sentences(fixed, "text"), " "),
    changes = list.map(fixed.steps, function(step) return step.change.name end) }
  local job = { candidate = fixed, operation = first.operation, seeds = { first.seed } }
  local still, _, after = trial.failures(state, job)
  fix.service = after[1] and after[1].service
  job.seeds = trial.fresh_seeds(fixed, first)
  local left = trial.failures(state, job)[first.id]
  fix.seeds, fix.failed_seeds = #job.seeds, left and #left.failed_seeds or 0
  fix.evidence = ("With this fix%s, %s.%s%s"):format(
    number == 1 and "" or number == 2 and " and fix 1" or " and the fixes above",
    not first.seed and "the manifests no longer have this mistake"
      or ("the finding appeared in %d of %s with new random seeds"):format(fix.failed_seeds,
        words.counted(fix.seeds, "run")),
    still[first.id] and (" The fix is incomplete: seed %d still fails."):format(first.seed) or "",
    fixed.uncovered and " It uncovers another problem: " .. fixed.uncovered.sentence or "")
  finding.cause = first.cause and { text = first.cause, file = first.file, line = first.line }
    or cause
  finding.fix = fix
  state.open = filter(state.open, function(symptom) return not is_gone[symptom] end)
  state.partly_fixed[first.id] = (left or still[first.id]) ~= nil
  state.base = candidate.new(fixed.context)
  return finding
end

local function has_defect(model, row)
  return #filter(model.workloads, function(workload)
    local facts = releases.by_name[workload.release]
    return facts[row.when] or facts[row.unless] == false
  end) > 0
end

-- Returns the row of DEFECTS that explains the symptom, if the violated properties identify one.
local function defect_of(state, symptom)
  local context = state.base.context
  -- Each stopping writer leaves one file behind, so a pod that misses more has another reason.
  local misses_few = symptom.kind == "incomplete" and symptom.files <= context.model.counts.writers
  local kind = symptom.has_doubled_rows and "doubled" or misses_few and "few_missing"
    or symptom.kind
  for _, row in ipairs(DEFECTS) do
    if row[1]:find(kind, 1, true) and has_defect(context.target or context.model, row)
      and patch.find(state.outcomes[symptom.operation].violations, "property", row[2]) then
      return row
    end
  end
  return nil
end

-- Mistakes in the manifests come before defects of the release, and clear failures before those that are rare or
-- barely exceed their limit. Lost data is never put last.
local function rank(state, symptom)
  local is_defect = symptom.kind ~= "lost" and defect_of(state, symptom)
  local is_slight = symptom.kind ~= "lost" and symptom.rate < RARE
    or symptom.seconds and symptom.seconds < 2 * (symptom.limit_s or 0)
  local is_planned = state.outcomes[symptom.operation].operation.is_planned
  return symptom.is_accepted and 1 or 0, is_defect and 1 or 0, is_slight and 1 or 0,
    COSTS[symptom.kind], is_planned and 0 or 1, -#symptom.likely_seeds
end

-- Adds a finding for each group of open symptoms that agree in kind, defect and how far the search got.
local function add_unfixed(state, findings, candidates)
  local groups, has_fixes = {}, #findings > 0
  for _, symptom in ipairs(state.open) do
    local no_fix = candidates[symptom]
      and describe_failure(state, symptom, candidates[symptom], has_fixes)
    local defect = no_fix and defect_of(state, symptom)
    if defect then no_fix.defect = ("%s (see the scenario %s)"):format(defect[3], defect[4]) end
    local key = ("%s %s %s %s %s %s"):format(symptom.seed and symptom.kind or symptom.id,
      symptom.full_id, symptom.advice, symptom.is_accepted, defect and defect[4],
      no_fix and (no_fix.is_rare and "rare" or no_fix.is_cut_short))
    if groups[key] then
      table.insert(groups[key].symptoms, symptom)
    else
      groups[key] = new_finding { symptom }
      groups[key].no_fix = not symptom.advice and no_fix or nil
      groups[key].cause = symptom.file
        and { text = symptom.cause or "The manifests specify this.", file = symptom.file,
          line = symptom.line }
      findings[#findings + 1] = groups[key]
    end
  end
end

--- Returns the findings: those with a fix, in the order in which to apply them, and then the others, each by cost.
---@param context preflight.Context
---@param outcomes preflight.Outcome[]
---@return preflight.Finding[]
function search.find(context, outcomes)
  ---@type preflight.Search
  local state = { results = {}, events = 0, title = "searching for fixes",
    base = candidate.new(context), open = {}, witness = {}, outcomes = {}, has_paired = {},
    partly_fixed = {}, is_slow_pass = false }
  local findings, candidates, small_only = {}, {}, {}
  for _, outcome in ipairs(outcomes) do
    state.outcomes[outcome.name] = outcome
    for _, symptom in ipairs(filter(outcome.symptoms, function(each) return each.is_failure end)) do
      table.insert(symptom.is_small_only and small_only or state.open, symptom)
      state.witness[symptom] = symptom.failed_seeds[1]
      trial.measure_rate(symptom, outcome)
    end
  end
  list.sort_by(state.open, function(symptom) return rank(state, symptom) end)
  for _, is_slow_pass in ipairs(context.no_fixes and {} or { false, true }) do
    state.is_slow_pass = is_slow_pass
    for _, lead in ipairs(state.open) do -- `adopt` replaces state.open with a shorter list.
      local is_open = #filter(state.open, function(symptom) return symptom == lead end) > 0
      if is_open and not lead.is_accepted and lead.kind ~= "refused" then
        candidates[lead] = candidates[lead] or {}
        local fixed = search_fix(state, lead, candidates[lead])
        findings[#findings + 1] = fixed and adopt(state, fixed, lead, #findings + 1)
      end
    end
  end
  add_unfixed(state, findings, candidates)
  for _, symptom in ipairs(small_only) do
    findings[#findings + 1] = new_finding { symptom }
    findings[#findings].no_fix = not symptom.advice and { is_cut_short = true, is_rare = true,
      text = ("No fix was tested, because no run at full size shows this. To try more seeds, use \z
        --only %s --seeds %d."):format(symptom.operation, 4 * #context.seeds) } or nil
  end
  for _, finding in ipairs(findings) do
    finding.part = (finding.fix or not finding.symptoms[1].seed) and "manifests"
      or (finding.no_fix or {}).defect and "release" or "undecided"
    for _, symptom in ipairs(finding.symptoms) do symptom.part = finding.part end
  end
  return findings
end

return search

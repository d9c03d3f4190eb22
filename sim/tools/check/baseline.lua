-- Accepts the findings of an earlier check, so that only new and clearly larger ones fail.
--
-- Symptoms are compared, because the search for fixes may group them differently each time. The id of a symptom names
-- its operation, kind and workload. A symptom that the baseline lacks, or has with a smaller size, may be luck, so
-- runs/compare.lua decides it with the scenario that the baseline has stored.
local compare = require "sim.tools.check.runs.compare"
local items = require "sim.tools.check.model.items"
local list = require "sim.base.lua.list"
local ruling = require "sim.tools.check.runs.ruling"
local safeguards = require "sim.tools.check.safeguards"
local stored = require "sim.tools.check.model.stored"

local baseline = {}

---@alias preflight.BaselineStatus
---| "listed" # the baseline has it, and it has not clearly grown
---| "shared" # the baseline does not list it, but its manifests show it with other seeds
---| "rare" # too few seeds show it to blame the change
---| "unsure" # the old manifests show it too, and another failure ended the comparison before it was decided
---| "grown"
---| "new"

---@class preflight.BaselineResult
---@field status preflight.BaselineStatus
---@field seeds? integer this and the following fields are those of a preflight.Comparison, if one was needed
---@field before? preflight.Amounts
---@field after? preflight.Amounts
---@field grown_by? string
---@field percentile? string

local LUCK = 0.05 -- the accepted probability that all seeds of a check miss a symptom

--- Returns true if this many seeds may all miss a symptom that fails this share of the runs.
local function may_miss(share, seed_count) return (1 - share) ^ seed_count > LUCK end

--- Returns true if the symptom fails with every seed of the stored operation, so that luck cannot have hidden it.
local function fails_stored_seeds(symptom, old)
  local has_failed = {}
  for _, seed in ipairs(symptom.failed_seeds) do has_failed[seed] = true end
  for _, seed in ipairs(old.seeds) do
    if not has_failed[seed] then return false end
  end
  return true
end

--- Returns the id under which the baseline has a symptom. For a simulated one, that may name another workload.
local function find_id(known, symptom)
  local sizes = (known.operations[symptom.id:match("^[^/]*")] or {}).symptoms or {}
  if known.listed[symptom.id] or (sizes[symptom.id] or {}).is_failure then return symptom.id end
  for id, size in pairs(symptom.seed and sizes or {}) do
    local is_alike = compare.harm_of(id) == compare.harm_of(symptom.id)
    if is_alike and known.listed[id] and size.mean.failures > 0 then return id end
  end
  return symptom.id
end

--- Returns the status of a failing symptom, or else nil and the comparison that decides it. Returns neither if the
--- conditions of the check rule out a comparison.
---@param context preflight.Context
---@param known preflight.Baseline
---@param outcome preflight.Outcome
---@param symptom preflight.Symptom
---@return preflight.BaselineStatus?, preflight.Comparison?
local function classify(context, known, outcome, symptom)
  local id = find_id(known, symptom)
  local entry, old = known.listed[id], known.operations[outcome.name]
  if symptom.item and items.is_known_failure(known, symptom.item) then return "shared" end
  local is_listed = entry
    and (entry.full_ids[stored.ANY] or entry.full_ids[symptom.full_id or id]) or false
  local has_conflict = (context.baseline or {}).conflicts ~= nil
  if has_conflict and symptom.kind == "no_room" and not is_listed then return nil end
  if not (symptom.seed and old and old.has_run) then return is_listed and "listed" or "new" end
  local size = old.symptoms[id]
  -- Whether orphans are deleted follows from the manifests, so a run of the old scenario cannot show it.
  if symptom.is_orphan and not is_listed
    and old.symptoms[("%s/unregistered/%s"):format(outcome.name, symptom.workload)] then
    return "new"
  end
  -- A failure that only the list of findings lacks was deleted there by the user.
  if not is_listed and size and size.is_failure then return "new" end
  if old.scenario == outcome.operation.text then
    if is_listed then return "listed" end
    return fails_stored_seeds(symptom, old) and "new" or "shared"
  end
  local small, is_small = outcome.exploration, symptom.is_small_only
  -- The harm of another workload may have moved here, or may remain as well. Only a comparison can tell.
  if is_listed and id == symptom.id
    and not (size and compare.is_suspect(context, symptom, size.mean)) then
    is_small = size ~= nil and small ~= nil and small.file_count == old.small_file_count
      and ruling.has_grown("suspect", #symptom.small_failed_seeds / #small.seeds, size.small_share)
    if not is_small then return "listed" end
  end
  if has_conflict then return nil end
  local old_text = old.scenario
  local new_text = outcome.operation.text
  if is_small and small then
    new_text = small.text
    old_text = small.file_count == old.small_file_count and old.small_scenario or nil
  end
  if not (old_text or is_listed) then return "new" end
  local scaled = (outcome.operation.draft or {}).scaled
  return nil, { symptom = symptom, operation = outcome.operation, is_listed = is_listed,
    new_text = new_text, old_text = old_text,
    variants = scaled and #known.workloads == #context.model.workloads and #scaled or nil,
    old_amounts = not old_text and size.mean or nil }
end

--- Returns the status that follows from a comparison.
---@param comparison preflight.Comparison
---@return preflight.BaselineStatus
local function conclude(comparison)
  local is_listed = comparison.is_listed
  if comparison.has_error then return is_listed and "grown" or "new" end
  if is_listed then return comparison.grown_by and "grown" or "listed" end
  if not comparison.has_failed_before then
    return (comparison.grown_by or comparison.is_open) and "new" or "rare"
  end
  return comparison.grown_by and "grown" or comparison.is_open and "unsure" or "shared"
end

local function set_status(known, symptom, status)
  symptom.baseline = symptom.baseline or {}
  symptom.baseline.status = status
  if status == "listed" then
    local entry = known.listed[find_id(known, symptom)]
    symptom.part, symptom.defects = entry.part, entry.defects
  end
end

--- Returns true if a defect could make a symptom grow: the release is another, or more pods give it more occasions.
local function may_be_defect(context, known)
  local count = 0
  for _, each in pairs(known.counts) do count = count + each end
  for index, model in ipairs { context.model, context.target } do
    local title = known.release_titles[index] or known.release_titles[1] or model.release_title
    if model.pod_count > count or model.release_title ~= title then return true end
  end
  return false
end

local function record_comparison(context, known, comparison)
  local symptom, result = comparison.symptom, {}
  if symptom.is_unconfirmed then return end
  if comparison.has_error then
    table.insert(context.warnings, ("%s fails unconfirmed, because the baseline's scenario does \z
      not run. Make a new baseline from the manifests before the change."):format(symptom.id))
  else
    result = { seeds = comparison.seeds, before = comparison.before, after = comparison.after,
      grown_by = comparison.grown_by, percentile = comparison.percentile }
    result.before.failures = math.floor(result.before.failures + 0.5)
    symptom.is_regression = comparison.old_text and comparison.grown_by
      and not may_be_defect(context, known)
  end
  symptom.baseline, symptom.comparison = result, comparison
  set_status(known, symptom, conclude(comparison))
end

--- Returns true if the check would have shown the baseline's failure, if it were still there.
local function would_show(context, known, outcome, id)
  local old, kind = known.operations[outcome.name], id:match("^[^/]*/([^/]*)")
  -- A lost safeguard is a finding only against a baseline that still had it.
  if id:find(safeguards.ID_PART, 1, true) then return false end
  if not old or outcome.name == "start" and kind ~= "no_room" then return true end
  if (context.baseline or {}).conflicts then return false end
  if outcome.operation.is_standalone and (kind == "unregistered" or kind == "no_leader") then
    return false
  end
  local limits, size = outcome.operation.limits, old.symptoms[id]
  for measure, limit_s in pairs(old.limits_s) do
    if measure:match("^[^.]*") == kind and (limits[measure] or math.huge) > limit_s then
      return false
    end
  end
  for measure, limit in pairs(context.limits) do
    local is_relaxed = limit.amount > (known.limits[measure] or { amount = 0 }).amount
    if is_relaxed and kind == (measure == "avoidable_loss" and "lost" or measure)
      and not limits[measure] then
      return false
    end
  end
  -- Symptoms that the manifests alone show have no failed runs.
  local share = size and (size.small_share > 0 and size.small_share or size.mean.failures) or 0
  if share == 0 then return true end
  return #outcome.seeds > 0 and not may_miss(share, #context.seeds)
    and (old.scenario ~= outcome.operation.text or old.seeds[1] == outcome.seeds[1])
end

local function list_resolved(context, known, outcome)
  local is_failing, resolved = {}, {}
  for _, symptom in ipairs(outcome.symptoms) do
    local id = find_id(known, symptom)
    is_failing[id] = is_failing[id] or symptom.is_failure
  end
  for id in pairs(known.listed) do
    if id:match("^[^/]*") == outcome.name and not is_failing[id]
      and would_show(context, known, outcome, id) then
      resolved[#resolved + 1] = id
    end
  end
  return resolved
end

--- Sets `baseline` on each failing symptom, and `resolved` on each outcome that has a verdict.
--- Returns a symptom that the baseline cannot decide because of `context.baseline.conflicts`, if there is one.
---@param context preflight.Context
---@param known preflight.Baseline
---@param outcomes preflight.Outcome[]
---@return preflight.Symptom?
function baseline.accept(context, known, outcomes)
  local comparisons = {}
  for _, outcome in ipairs(outcomes) do
    for _, symptom in ipairs(outcome.symptoms) do
      if symptom.seed and context.runner.is_cut_short then
        symptom.is_unconfirmed = true
      elseif symptom.is_failure then
        local status, comparison = classify(context, known, outcome, symptom)
        if not (status or comparison) then return symptom end
        comparisons[#comparisons + 1] = comparison
        if status then set_status(known, symptom, status) end
      end
    end
    if (outcome.verdict == "pass" or outcome.verdict == "fail") and not outcome.is_cut_short then
      outcome.resolved = list_resolved(context, known, outcome)
    end
    if context.baseline and outcome.verdict == "fail" and outcome.seeds[1]
      and not (known.operations[outcome.name] or {}).has_run then
      table.insert(context.warnings,
        ("The baseline did not run %s, so all its findings are new."):format(outcome.name))
    end
  end
  compare.run(context, comparisons)
  for _, comparison in ipairs(comparisons) do record_comparison(context, known, comparison) end
  return nil
end

--- Decides for some failures of an operation whether they are clearly worse than in another operation.
---@param context preflight.Context
---@param reference preflight.Outcome
---@param outcome preflight.Outcome
---@param symptoms preflight.Symptom[]
function baseline.compare_with(context, reference, outcome, symptoms)
  local comparisons = list.map(symptoms, function(symptom)
    local is_small = symptom.is_small_only and reference.exploration
    return { symptom = symptom, operation = outcome.operation, is_listed = false,
      new_text = (symptom.is_small_only and outcome.exploration or outcome.operation).text,
      old_text = (is_small or reference.operation).text }
  end)
  compare.run(context, comparisons)
  for _, each in ipairs(comparisons) do record_comparison(context, context.known, each) end
end

--- Gives the baseline's workloads their present names, if as many have gone as have come. They are paired in order.
---@param known preflight.Baseline
---@param model preflight.Model
function baseline.follow_renames(known, model)
  local function subtract(names, others)
    local is_other = list.set_of(table.concat(others, " "))
    return list.filter(names, function(name) return not is_other[name] end)
  end
  local names = list.map(model.workloads, function(workload) return workload.name end)
  local gone, added = subtract(known.workloads, names), subtract(names, known.workloads)
  known.renamed = {}
  for index, name in ipairs(#gone == #added and gone or {}) do
    known.renamed[name] = added[index]
  end
  local function rename(by_id)
    local renamed = {}
    for id, entry in pairs(by_id) do
      renamed[type(id) == "string" and id:gsub("[^/]+", known.renamed) or id] = entry
    end
    return renamed
  end
  known.listed, known.unjudged = rename(known.listed), rename(known.unjudged)
  known.missing_safeguards = rename(known.missing_safeguards)
  for _, entry in pairs(known.listed) do entry.full_ids = rename(entry.full_ids) end
  for _, operation in pairs(known.operations) do operation.symptoms = rename(operation.symptoms) end
end

return baseline

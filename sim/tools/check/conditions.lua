-- Chooses the load, seeds and limits of a check from its options and its baseline.
--
-- The baseline supplies whatever the options omit. Other seeds and looser limits cannot fail unchanged manifests, so
-- they simply apply. Another load or a stricter limit can, so under those a check may pass, but is refused if it has a
-- finding that the baseline does not cover.
local load = require "sim.tools.check.model.load"
local operations = require "sim.tools.check.runs.operations"

local conditions = {}

local SEED_COUNT_DEFAULT = 10

--- Returns the amount that a baseline allowed for a measure of --at-most in every operation.
local function allowed_amount(context, known, measure)
  local limits = known.limits
  local limit = limits[measure] or measure == "avoidable_loss" and limits.lost
  local without_limits =
    { limits = {}, model = context.model, target = context.target } --[[@as any]]
  return limit and limit.amount or operations.base_limits(without_limits)[measure]
    or (measure == "avoidable_loss" or measure == "unregistered") and 0 or math.huge
end

--- Completes `context.limits`. Appends the options that the baseline cannot be compared under to `conflicts`.
local function choose_limits(context, known, inherited, conflicts)
  for measure, limit in pairs(context.limits) do
    if limit.amount < allowed_amount(context, known, measure) then
      conflicts[#conflicts + 1] = ("--at-most %s=%s"):format(measure, limit.text)
    end
  end
  local limits, is_inherited = {}, false
  for measure, limit in pairs(context.limits) do limits[measure] = limit end
  for measure, limit in pairs(known.limits) do
    is_inherited, limits[measure] = is_inherited or not limits[measure], limits[measure] or limit
  end
  context.limits, inherited[#inherited + 1] = limits, is_inherited and "--at-most" or nil
end

--- Sets `load`, `seeds`, `limits`, `is_exact` and what else the baseline decides. Returns a message if it cannot.
---@param context preflight.Context
---@param request preflight.Request
---@param known? preflight.Baseline
---@return string?
function conditions.choose(context, request, known)
  for seed = request.first_seed or 1, request.last_seed or SEED_COUNT_DEFAULT do
    table.insert(context.seeds, seed)
  end
  local chosen, cause =
    load.choose(request.load, context.model, context.target, known and known.load)
  if not chosen then return cause end
  context.load = chosen
  if not known then return nil end

  local conflicts, inherited = {}, {}
  context.known, context.baseline_counts = known, known.counts
  if not request.baseline then return nil end -- The manifests of --from have the same options.
  if known.load then conflicts, inherited = load.compare(request.load, context.load, known.load) end
  if known.seeds and not request.first_seed then
    context.seeds, inherited[#inherited + 1] = known.seeds, "--seeds"
  end
  choose_limits(context, known, inherited, conflicts)
  if known.is_exact ~= context.is_exact then
    table.insert(known.is_exact and inherited or conflicts, "--exact")
    context.is_exact = true
  end
  context.baseline = { path = request.baseline.path, inherited = inherited }
  if not conflicts[1] then return nil end
  context.baseline.conflicts = conflicts
  table.insert(context.warnings, ("The baseline was not made with %s, so the sizes of its \z
    findings are not comparable. Make a new baseline."):format(table.concat(conflicts, " ")))
  return nil
end

--- Returns the message for a finding that may be due to options with which the baseline was not made.
---@param context preflight.Context
---@param request preflight.Request
---@param symptom preflight.Symptom
---@return string
function conditions.explain_conflict(context, request, symptom)
  return ("--baseline %s was not made with %s, so it cannot show whether %s is new or has grown. \z
    Omit that, or make a new baseline from the manifests before your change:\n  replisim check %s")
    :format(request.baseline.path, table.concat(context.baseline.conflicts, " "), symptom.id,
      request.baseline.remake_arguments)
end

return conditions

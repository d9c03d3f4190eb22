-- Decides whether a symptom fails a check, and holds the thresholds above which a symptom counts as larger.
--
-- Other modules only record facts in a symptom: how it compares with the old manifests, whose it is, and whether
-- --accept names it.
local ruling = {}

---@class preflight.Symptom
---@field is_like_restart? boolean it occurs in the rollout, and a rolling restart of the old manifests does such harm
---@field needs_defect? boolean likewise, but the number of pods changes, so it passes only if a defect explains it
---@field is_from_change? boolean the change brings this failure, so it fails even if its part is "release"
---@field is_reviewed? boolean --accept names it
---@field original? preflight.Symptom it is what the fixes leave of that symptom, and is excused like it

---@alias preflight.Reason
---| "within_limit"
---| "accepted" # --accept names it
---| "as_before" # the baseline or the old manifests have it, and it has not clearly grown
---| "too_rare" # too few seeds show it to blame the change
---| "as_in_restart" # the rollout is no worse than a restart of the old manifests
---| "in_release" # --fail-on manifests excuses it
---| "over_limit" # this and the following reasons fail the check; there is nothing to compare with
---| "new"
---| "grown"
---| "maybe_grown" # another failure ended the comparison

local BY_BASELINE = { listed = "as_before", shared = "as_before", rare = "too_rare", new = "new",
  grown = "grown", unsure = "maybe_grown" }
local IS_EXCUSED = { accepted = true, as_before = true, too_rare = true, as_in_restart = true }
local IS_FAILING = { over_limit = true, new = true, grown = true, maybe_grown = true }

--- An amount has grown if it exceeds `factor` times the old amount, plus the margin. With `is_either`, it must exceed
--- each of the two alone. A rule without a margin gets one from its caller, or has none.
---@type table<string, { factor: number, margin: number?, is_either: boolean? }>
ruling.RULES = {
  -- One pair of runs suggests a change, which further seeds must then confirm.
  screen = { factor = 1.25, margin = 1, is_either = true },
  suspect = { factor = 1.5, is_either = true },
  table_cell = { factor = 1.25, margin = 0.5 },
  -- The worst runs of two operations differ by more than timing explains.
  clear = { factor = 2 },
  -- An outage has no limit, so only a much longer one fails.
  tolerated_outage = { factor = 2, margin = 60 },
  side_effect = { factor = 4 },
}

--- Returns true if an amount has grown by one of ruling.RULES.
---@param name string
---@param new number
---@param old number
---@param margin? number replaces that of the rule
---@return boolean
function ruling.has_grown(name, new, old, margin)
  local rule = ruling.RULES[name]
  margin = margin or rule.margin or 0
  if rule.is_either then return new > math.max(rule.factor * old, old + margin) end
  return new > rule.factor * old + margin
end

local function compare_with_old(symptom)
  if symptom.original then return compare_with_old(symptom.original) end
  if symptom.is_reviewed then return "accepted" end
  if symptom.needs_defect and symptom.part == "release" then return "as_in_restart" end
  if symptom.baseline then return BY_BASELINE[symptom.baseline.status] end
  return symptom.is_like_restart and "as_in_restart" or "over_limit"
end

--- Returns true if --accept, the baseline or the old manifests excuse a failure.
---@param symptom preflight.Symptom
---@return boolean
function ruling.is_excused(symptom) return IS_EXCUSED[compare_with_old(symptom)] == true end

--- Returns why a symptom fails the check or passes.
---@param context preflight.Context
---@param symptom preflight.Symptom
---@return preflight.Reason
function ruling.of(context, symptom)
  if not symptom.is_failure then return "within_limit" end
  local reason = compare_with_old(symptom)
  if IS_EXCUSED[reason] then return reason end
  local is_in_release = symptom.part == "release" and not symptom.is_from_change
  return is_in_release and context.fail_on == "manifests" and "in_release" or reason
end

--- Returns true if a symptom makes the exit code 1.
---@param context preflight.Context
---@param symptom preflight.Symptom
---@return boolean
function ruling.fails(context, symptom) return IS_FAILING[ruling.of(context, symptom)] == true end

return ruling

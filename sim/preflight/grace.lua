-- Fails a check whose manifests leave a pod less time to stop than the baseline did, and too little to stop gracefully.
--
-- The runs need not show this: with a write-ahead log and a volume claim, a pod survives SIGKILL almost as well as a
-- graceful stop. But every planned restart has then become a crash.
local list = require "sim.base.lua.list"
local native = require "sim.preflight.model.native"
local steps = require "sim.import.manifest.steps"

local grace = {}

grace.ID_SUFFIX = "/grace-period-cut"
local GRACE_DEFAULT_S = 30
--- Arc pauses this long after SIGTERM before its last flush. replisim's node may take 9 s besides its handover.
local STOP_S = 10

--- Returns the seconds from SIGTERM to SIGKILL, by the name of the workload.
---@param model preflight.Model
---@return table<string, number>
function grace.stop_times(model)
  local times = {}
  for _, workload in ipairs(model.workloads) do
    local fields = steps.fields(workload)
    local hook_s = tonumber((fields.preStop or ""):match("%d+")) or 0
    times[workload.name] =
      math.max((tonumber(fields.terminationGracePeriodSeconds) or GRACE_DEFAULT_S) - hook_s, 0)
  end
  return times
end

local function new_finding(model, workload, outcome, old_s, new_s)
  local object = model.objects[workload.object]
  local symptom = {
    id = ("%s/cannot_start/%s%s"):format(outcome.name, workload.name, grace.ID_SUFFIX),
    operation = outcome.name, kind = "cannot_start", workload = workload.name, is_failure = true,
    failed_seeds = {}, part = "manifests", baseline = { status = "new" },
    sentence = ("%s, the pods of %s are killed before they can stop gracefully.")
      :format(outcome.operation.opening, workload.name),
    advice = ("Set terminationGracePeriodSeconds to at least %d s more than preStop.")
      :format(GRACE_DEFAULT_S),
  }
  table.insert(outcome.symptoms, 1, symptom)
  outcome.verdict = "fail"
  return { id = symptom.id, kind = symptom.kind, sentence = symptom.sentence, part = symptom.part,
    symptoms = { symptom }, cause = { file = object.file,
      line = native.line_of(object, "spec.template.spec.terminationGracePeriodSeconds"),
      text = ("SIGKILL follows SIGTERM after %g s. In the baseline, it did so after %g s.")
        :format(new_s, old_s) } }
end

--- Appends a finding for each workload whose time to stop was cut, if an operation stopped pods gracefully.
---@param model preflight.Model
---@param known preflight.Baseline
---@param outcomes preflight.Outcome[]
---@param findings preflight.Finding[]
function grace.add_findings(model, known, outcomes, findings)
  local times, outcome = grace.stop_times(model), list.filter(outcomes, function(each)
    return each.operation.is_planned and each.seeds[1] and each.verdict ~= "error"
  end)[1]
  for _, workload in ipairs(outcome and model.workloads or {}) do
    local old_s, new_s = known.stop_times[workload.name] or 0, times[workload.name]
    if workload.replicas > 0 and new_s <= STOP_S and new_s < old_s then
      findings[#findings + 1] = new_finding(model, workload, outcome, old_s, new_s)
    end
  end
end

return grace

-- The sentences that accompany the commands of the fixes.
local list = require "sim.base.lua.list"
local words = require "reports.lag.words"

local wording = {}

wording.RECREATE = "Kubernetes refuses this change in place, so the StatefulSet is deleted \z
  without its pods, and created again."

local function names(workloads)
  return table.concat(list.map(workloads, function(workload) return workload.name end), ", ")
end

---@param found preflight.Difference
---@return string
function wording.manual(found)
  local value = found.object.value
  return ("Make this change yourself in `%s` of %s %s. The patches omit it, because they would \z
    have to copy a script, which may hold a password."):format(found.manual_field, value.kind,
    value.metadata.name)
end

---@param paths string[]
---@param is_upgrade boolean the fixes are for the manifests of --to, and were simulated together with that change
---@return string
function wording.post_renderer(paths, is_upgrade)
  return ("Helm manages these objects. Commit %s next to the chart, and run every helm upgrade \z
    through it, until the chart has the fixes. %s"):format(table.concat(paths, " and "),
    is_upgrade and "The commands perform the whole upgrade, so set CHART and VALUES to the chart \z
      and the values file of the new manifests." or "Set CHART to the chart that is installed.")
end

--- Returns the caution of a fix that restarts pods, or nil if that is safe.
---@param plan preflight.Order
---@return string?
function wording.caution(plan)
  if plan.verdict == "safe" then return nil end
  if not plan.harm then return "This restarts pods, and that rollout was not simulated." end
  return ("Applying this in a normal rollout %s; see the rollout steps.%s"):format(
    (plan.harm.kind == "lost" or plan.harm.kind == "unregistered") and "loses data"
      or "causes an outage",
    #plan.held < #plan.restarted and " The pods of a Deployment restart at once."
      or " The commands below therefore restart no pod.")
end

local function list_steps(plan, actions)
  local steps = {}
  local function add(is_needed, text, commands)
    steps[#steps + 1] = is_needed and { text = text, commands = commands or {} } or nil
  end
  local loses_data = (plan.remaining or plan.harm).kind == "lost"
  add(plan.pauses_writes, "Stop all writes, and wait a minute.")
  add(plan.verdict == "unsafe", loses_data
    and "Copy the data out of the pods, so that you can restore it afterwards."
    or "Plan for downtime.")
  add(true, plan.held[1] and "Apply the fixes. These commands also set updateStrategy: OnDelete, \z
    so that no pod of a StatefulSet restarts yet." or "Apply the fixes.", actions.apply)
  add(actions.has_manual, "Make the changes that have no patch.")
  add(plan.held[1], ("Delete one pod at a time, from ordinal 0 upwards, in this order: %s. After \z
    each, wait until the new pod answers queries and has all files. Being ready does not show \z
    that, so compare its data directory with that of another pod."):format(names(plan.held)))
  add(actions.resume[1], "Restore the update strategy.", actions.resume)
  add(plan.pauses_writes, "Resume the writes.")
  return steps
end

--- The member `rollout` of a report with --to. The experiments have simulated the fixes as a part of the upgrade.
wording.UPGRADE_ROLLOUT = { verdict = "unknown", steps = {},
  text = "The fixes are for the new manifests, and were tested as a part of the upgrade. Add them \z
    there instead of patching the live cluster.",
  evidence = "To simulate their rollout at full size, check the upgrade to the fixed manifests." }

--- Returns the member `rollout` of the report.
---@param plan preflight.Order
---@param actions {apply: string[], resume: string[], has_manual: boolean} `resume` restores the update strategies
---@return table
function wording.rollout(plan, actions)
  local restart = ("The fixes restart the pods of %s"):format(names(plan.restarted))
  local rollout = { verdict = plan.verdict, steps = {} }
  if plan.verdict == "unknown" then
    rollout.text = restart .. ". That rollout was not simulated, so back up the data first."
    rollout.evidence = plan.reason .. "."
    return rollout
  end
  local usual = plan.usual
    and (" %s Any later restart can do that too."):format(plan.usual.sentence) or ""
  rollout.evidence = ("The rollout was simulated with %s and %s."):format(
    words.counted(plan.seed_count, "seed"), words.counted(plan.file_count, "file"))
  if plan.verdict == "safe" then
    rollout.text = restart .. (plan.usual and ", which needs no special order." .. usual
      or ". That rollout passed in the simulation.")
    return rollout
  end
  rollout.steps = list_steps(plan, actions)
  rollout.text = plan.harm.sentence .. (plan.verdict == "needs_order"
    and " The rollout steps avoided that in the simulation." .. usual
    or " No order that replisim knows is safe. " .. (plan.remaining or { sentence = "" }).sentence)
  return rollout
end

return wording

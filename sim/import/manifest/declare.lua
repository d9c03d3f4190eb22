-- Writes the c:statefulset or c:deployment call that declares a controller in a scenario.
local list = require "sim.import.list"
local model = require "sim.import.manifest.model"
local scenario = require "sim.import.workload.scenario"
local source = require "sim.import.source"

local put = source.put

local SIZE_UNITS = {
  { "Ti", 1 << 40 }, { "T", 1000000000000 }, { "Gi", 1 << 30 }, { "G", 1000000000 },
  { "Mi", 1 << 20 }, { "M", 1000000 }, { "Ki", 1 << 10 }, { "", 1 },
}

-- Appends the facts of a record that have these keys and are present, and returns `fields`.
local function put_facts(fields, record, ...)
  for _, key in ipairs { ... } do
    put(fields, key, record[key] and source.literal(record[key].value))
  end
  return fields
end

-- Uses the largest unit that divides the size.
local function size_literal(size)
  local unit = assert(list.find(SIZE_UNITS, function(row) return size.value % row[2] == 0 end))
  return ('"%d%s"'):format(size.value // unit[2], unit[1])
end

local function strategy_table(strategy)
  local fields = put_facts({}, strategy, "type")
  if strategy.rollingUpdate then
    local limits = put_facts({}, strategy.rollingUpdate, "maxSurge", "maxUnavailable", "partition")
    put(fields, "rollingUpdate", source.table(limits) or "{}")
  end
  return source.table(fields)
end

local function put_volume(fields, volume, is_stateful)
  local is_claim, options = volume.kind == "claim", {}
  if not is_claim and volume.kind ~= "emptyDir" then return end
  put(options, is_claim and "storage" or "sizeLimit", volume.size and size_literal(volume.size))
  put(options, "pinned", volume.is_pinned and "true" or nil)
  local claim_key = is_stateful and "volumeClaimTemplates" or "persistentVolumeClaim"
  put(fields, is_claim and claim_key or "emptyDir", source.table(options) or "{}")
end

local function probe_table(probe)
  local fields = put_facts({}, probe, "path")
  for _, key in ipairs(model.PROBE_NUMBERS) do
    if model.value(probe[key], 0) > 0 then put_facts(fields, probe, key) end
  end
  return source.table(fields)
end

local function budget_table(budget)
  return source.table(
    put_facts({}, budget, "minAvailable", "maxUnavailable", "unhealthyPodEvictionPolicy"))
end

local function optional_fields(controller)
  local fields, is_stateful = {}, controller.kind == "StatefulSet"
  put(fields, is_stateful and "updateStrategy" or "strategy", strategy_table(controller.strategy))
  put_facts(fields, controller, "minReadySeconds", "progressDeadlineSeconds", "podManagementPolicy")
  put(fields, "persistentVolumeClaimRetentionPolicy",
    source.table(put_facts({}, controller, "whenScaled")))
  put_volume(fields, controller.volume, is_stateful)
  put_facts(fields, controller, "terminationGracePeriodSeconds")
  put(fields, "preStop", controller.preStop and ('"%ds"'):format(controller.preStop.value))
  for _, name in ipairs(model.PROBES) do
    put(fields, name, controller[name] and probe_table(controller[name]))
  end
  put_facts(fields, controller, "podAntiAffinity", "tolerationSeconds")
  local budgets = list.map(controller.budgets, budget_table)
  put(fields, "podDisruptionBudget", #budgets == 1 and budgets[1] or source.table(budgets))
  put_facts(fields, controller, "publishNotReadyAddresses")
  put(fields, "config", scenario.own_config(controller.setup))
  return fields
end

local declare = {}

---@param controller import.Controller
---@return string
function declare.controller(controller)
  local write, result = source.buffer()
  local ids = source.strings(list.map(controller.setup.nodes, "id"))
  write('\n    c:%s{\n      name = "%s",\n', controller.kind:lower(), controller.name)
  write("      replicas = %d,\n", controller.replica_count)
  if ids then write("      nodes = %s,\n", ids) end
  write('      role = "%s", -- of new pods\n', controller.new_pod.role)
  for _, field in ipairs(optional_fields(controller)) do write("      %s,\n", field) end
  write("    }\n")
  return result()
end

return declare

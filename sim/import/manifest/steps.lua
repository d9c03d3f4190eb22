-- Writes what the scenarios of `replisim check` and `import-k8s` share: the controllers, the clients and the rollout.
-- The statements use the locals `c`, `sets` and `op` (sim/script/modules/operations.lua). This module reads only the
-- model (model.lua), so it also works outside an import.
local map = require("sim.base.lua.list").map

local steps = {}

steps.REQUIRE = 'local operations = require "replisim.operations"'
--- Arc looks for missing files every five minutes, and the kubelet's longest back-off is as long.
steps.LONGEST_RETRY_S = 300

--- Returns a Lua string literal on one line.
---@param text string
---@return string
function steps.quote(text)
  return (("%q"):format(text):gsub("\\\n", "\\n"))
end

---@param texts string[]
---@return string
function steps.list(texts)
  return ("{ %s }"):format(table.concat(map(texts, steps.quote), ", "))
end

--- Returns the values of "key = value" fragments by key.
---@param fragments string[]
---@return table<string, string>
function steps.by_key(fragments)
  local values = {}
  for _, fragment in ipairs(fragments) do
    values[fragment:match("^%S+")] = fragment:match("= (.*)")
  end
  return values
end

--- Returns the arguments of a workload's controller by key, as Lua expressions.
---@param workload preflight.Workload
---@return table<string, string?>
function steps.fields(workload)
  local fields = steps.by_key(workload.pairs) ---@type table<string, string?>
  fields.config, fields.replicas = workload.config, tostring(workload.replicas)
  fields.name, fields.role = steps.quote(workload.name), steps.quote(workload.role)
  fields.nodes = workload.replicas > 0 and steps.list(workload.node_ids) or nil
  return fields
end

--- Returns a call that has one field on each line.
---@param callee string
---@param fields table<string, string?>
---@return string
function steps.call(callee, fields)
  local lines = {}
  for key, value in pairs(fields) do
    table.insert(lines, key == "name" and 1 or #lines + 1, ("  %s = %s,\n"):format(key, value))
  end
  return ("%s{\n%s}"):format(callee, table.concat(lines))
end

--- Returns the expression for a workload's controller.
---@param workload preflight.Workload
---@return string
function steps.set(workload)
  return ("sets[%s]"):format(steps.quote(workload.name))
end

--- Returns the statement that creates a workload's controller.
---@param workload preflight.Workload
---@param fields table<string, string?>
---@return string
function steps.controller(workload, fields)
  return steps.call(("%s = c:%s"):format(steps.set(workload), workload.kind:lower()), fields)
end

--- Returns the statement that starts the clients and the operation. It reads `every`, `bytes`, `patience` and `merge`
--- from the scenario's parameters.
---@return string
function steps.begin()
  return "local op = operations.begin(c, sets, c.params)"
end

--- Returns the statements that roll out the workloads together, as `helm upgrade` does. An operator then completes the
--- rollouts that Kubernetes holds back.
---@param workloads preflight.Workload[]
---@param changes? table<preflight.Workload, table<string, string?>> by default the pods only restart
---@return string
function steps.rollout(workloads, changes)
  local lines = map(workloads, function(workload)
    local callee = steps.set(workload) .. ":rollout"
    return changes and steps.call(callee, changes[workload]) or callee .. "{ wait = false }"
  end)
  for _, workload in ipairs(workloads) do
    local set = steps.set(workload)
    lines[#lines + 1] = workload.is_on_delete
        and ("op:delete_pods(%s, %d)"):format(set, workload.replicas)
      or workload.partition > 0 and ("op:release_partition(%s)"):format(set) or nil
  end
  return table.concat(lines, "\n")
end

return steps

-- Writes what the scenarios of `replisim check` and `import-k8s` share: the controllers, the clients and the rollout.
-- The statements use the locals `c`, `sets` and `op` (sim/script/modules/operations.lua). This module reads only the
-- model (model.lua), so it also works outside an import.
local map = require("sim.base.lua.list").map
local releases = require "sim.base.lua.releases"
local setting = require "sim.tools.import.manifest.setting"

local steps = {}

local BUFFER_AGE_S = 5 -- the default of Arc's ingest.max_buffer_age_ms
local WRITES_PER_BUFFER, PIECES_MIN, WRITES_PER_S_MAX = 8, 4, 500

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

--- Returns in how many writes clients send the data of one file. Arc's writers each get several writes in the time for
--- which they buffer rows. A load of less than one file in that time is not continuous, and stays in one piece.
---@param workloads preflight.Workload[]
---@param every_s number the time between two files
---@param age_min_s? number overrides a shorter buffer age
---@return integer
function steps.pieces(workloads, every_s, age_min_s)
  local writes_per_s, longest_s = 0, BUFFER_AGE_S
  for _, workload in ipairs(workloads) do
    if workload.role == "writer" and releases.ingest(workload.exact_release).has_buffer then
      local age_ms = setting.of(workload, "ARC_INGEST_MAX_BUFFER_AGE_MS").number or 0
      local age_s = math.max(age_ms > 0 and age_ms / 1000 or BUFFER_AGE_S, age_min_s or 0)
      writes_per_s = writes_per_s
        + workload.replicas * WRITES_PER_BUFFER / math.min(age_s, BUFFER_AGE_S)
      longest_s = math.max(longest_s, age_s)
    end
  end
  if writes_per_s == 0 or every_s > longest_s then return 1 end
  return math.max(math.ceil(math.min(writes_per_s, WRITES_PER_S_MAX) * every_s), PIECES_MIN)
end

--- Returns the expressions for the different sets of pods that the Services select.
local function selections(workloads, field)
  local by_service, texts, is_listed = {}, {}, {}
  for _, workload in ipairs(workloads) do
    for _, route in ipairs(workload[field] or {}) do
      local names = by_service[route.service] or {}
      by_service[route.service] = table.move(route.backends, 1, #route.backends, #names + 1, names)
    end
  end
  for _, names in pairs(by_service) do
    local text = steps.list(names)
    texts[#texts + 1], is_listed[text] = not is_listed[text] and text or nil, true
  end
  return texts
end

--- Returns the table that names the controllers and pods behind the clients' Services.
---@param workloads preflight.Workload[]
---@return string
function steps.services(workloads)
  local fields = {}
  for key, field in pairs { writes = "write_routes", queries = "query_routes" } do
    local texts = selections(workloads, field)
    fields[#fields + 1] = texts[1] and ("%s = %s"):format(key,
      texts[2] and ("{ %s }"):format(table.concat(texts, ", ")) or texts[1])
  end
  return fields[1] and ("{ %s }"):format(table.concat(fields, ", ")) or "{}"
end

--- Returns the statement that starts the clients and the operation, with the scenario's parameters as its options.
---@param workloads preflight.Workload[]
---@return string
function steps.begin(workloads)
  return ("local op = operations.begin(c, sets, c.params, %s)"):format(steps.services(workloads))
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

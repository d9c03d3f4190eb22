-- Reads the PodDisruptionBudgets. A budget counts all pods that it selects, whichever workload they belong to.
local Field = require "sim.tools.import.manifest.field"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local related = require "sim.tools.import.manifest.related"
local scenario = require "sim.tools.import.workload.scenario"
local selection = require "sim.tools.import.workload.selection"
local value = require "sim.tools.import.value"

local budgets = {}

local OTHER_PODS_MAX = 100000 -- the limit of the option `other_pods`
local WITHOUT_SCALE = value.set_of "Job CronJob DaemonSet"

--- Returns the controllers of the cluster that a budget selects, the number of the selected pods of all StatefulSets
--- and Deployments, and the selected documents of other kinds.
local function find_selected(document, controllers, by_document)
  local selector, selected, pod_count, others = value.at(document.value, "spec.selector"), {}, 0, {}
  related.any_selected(controllers[1], selector, function(other)
    if not related.template(other) or other.is_replaced
      or not selection.may_share_namespace(document, other)
      or not related.selects(selector, { document = other }) then
      return
    elseif not other.value then
      return table.insert(others, other)
    end
    local controller = by_document[other]
    local replicas = controller and controller.replicas or value.at(other.value, "spec.replicas")
    selected[#selected + 1] = controller
    replicas = math.type(replicas) == "integer" and math.max(replicas, 0) or 1
    pod_count = pod_count + math.min(replicas, OTHER_PODS_MAX - pod_count)
  end)
  return selected, pod_count, others
end

--- Any limit but a number in minAvailable needs the scale of each pod's owner (getExpectedScale in the disruption
--- controller). The pod of a single Job may be gone before the next drain.
local function report_other_pods(document, other, controller)
  local blocks = WITHOUT_SCALE[other.kind]
    and math.type(value.at(document.value, "spec.minAvailable")) ~= "integer"
  local item = job.doubt({ "budget-selector", document.name, other.name }, document,
    "PodDisruptionBudget %s also selects the pods of %s %s. While one exists, %s.", document.name,
    other.kind, other.name, blocks and "it allows no eviction" or "it can allow too many evictions")
  item.failure = blocks and other.kind ~= "Job" and controller.setup:failure(
    ("Give the pods of %s labels of their own."):format(other.name), "node-drain", "stuck") or nil
end

--- Reads the limit into `arguments`, and returns the budget's status while all its pods are ready.
local function read_limit(spec, pod_count, arguments)
  local function count(key)
    local amount = spec:at(key):count_or_percent(arguments)
    return type(spec:at(key).value) == "string" and (amount * pod_count + 99) // 100 or amount
  end
  local available, unavailable = count("minAvailable"), count("maxUnavailable")
  if available and unavailable then spec:refuse("has both minAvailable and maxUnavailable") end
  local expected = (available or unavailable) and pod_count or 0
  local desired = available or math.max(expected - (unavailable or 0), 0)
  return { expected_pods = expected, desired_healthy = desired,
    disruptions_allowed = math.max(expected - desired, 0) }
end

--- Gives each controller its argument. A pod with several budgets is never evicted, so it counts as always ready.
local function add_arguments(found)
  local is_taken, tables = {}, {}
  for index, budget in ipairs(found) do
    local sharing, other_count = 0, budget.pod_count
    for _, controller in ipairs(budget.controllers) do
      if #controller.budgets == 1 then
        sharing, other_count = sharing + 1, other_count - controller.replicas
      end
    end
    local name = budget.document.name:gsub("[^%w.-]", "_"):sub(1, 63)
    name = (is_taken[name] or name == "") and name .. "/" .. index or name
    is_taken[name] = true
    for _, controller in ipairs(budget.controllers) do
      local arguments, is_only = { table.unpack(budget.arguments) }, #controller.budgets == 1
      if not budget.has_limit or is_only and sharing > 1 then
        scenario.add(arguments, "name", scenario.quote(is_only and name or "/" .. controller.name))
      end
      scenario.add(arguments, "other_pods", is_only and other_count > 0 and other_count or nil)
      tables[controller] = tables[controller] or {}
      table.insert(tables[controller], scenario.table(arguments))
    end
  end
  return tables
end

--- Sets `budgets` and the argument podDisruptionBudget of each controller. Returns all budgets of the input.
---@param controllers table[]
---@return preflight.Budget[]
function budgets.read(controllers)
  local by_document, found = {}, {}
  for _, controller in ipairs(controllers) do by_document[controller.document] = controller end
  local all = list.map(controllers[1].documents, function(document)
    if document.kind ~= "PodDisruptionBudget" or document.is_replaced then return nil end
    local selected, pod_count, others = find_selected(document, controllers, by_document)
    if #selected == 0 then
      return pod_count == 0 and { name = document.name, object = document.number, workloads = {} }
    end
    for _, other in ipairs(others) do report_other_pods(document, other, selected[1]) end
    local spec, arguments = Field.root(document):at("spec"), {}
    local status = read_limit(spec, pod_count, arguments)
    found[#found + 1] = { document = document, controllers = selected, pod_count = pod_count,
      arguments = arguments, has_limit = #arguments > 0 }
    spec:at("selector"):use()
    spec:at("unhealthyPodEvictionPolicy"):choice("IfHealthyBudget", "AlwaysAllow", arguments)
    document.disruptions_allowed = status.disruptions_allowed
    status.name, status.object = document.name, document.number
    status.workloads = list.map(selected, function(controller)
      table.insert(controller.budgets, document)
      return controller.name
    end)
    return status
  end)
  local tables = add_arguments(found)
  for _, controller in ipairs(controllers) do
    local own = tables[controller] or {}
    if #own > 1 then
      local item = controller.setup:doubt("several-budgets", nil, "%d PodDisruptionBudgets select \z
        the pods, so Kubernetes refuses every eviction.", #own)
      item.file, item.line = controller.budgets[2].file, controller.budgets[2].line
      item.failure = controller.replicas > 0 and controller.setup:failure(("Keep only one of %s.")
        :format(job.join(list.map(controller.budgets, function(each) return each.name end))),
        "node-drain", "stuck") or nil
    end
    scenario.add(controller.arguments, "podDisruptionBudget",
      #own == 1 and own[1] or scenario.table(own))
  end
  return all
end

return budgets

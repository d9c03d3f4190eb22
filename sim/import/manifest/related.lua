-- Finds and reads the objects that belong to a controller, such as the budgets and Services that select its pods.
local Field = require "sim.import.manifest.field"
local job = require "sim.import.job"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local scenario = require "sim.import.workload.scenario"
local selection = require "sim.import.workload.selection"
local value = require "sim.import.value"

local related = {}

--- Returns the documents of a kind in the controller's namespace, or only those with the name.
---@param controller table
---@param kind string
---@param name? string
---@return table[]
function related.find(controller, kind, name)
  return list.map(controller.documents, function(document)
    return document.kind == kind and not document.is_replaced
      and (not name or document.name == name)
      and selection.may_share_namespace(controller, document) and document
  end)
end

--- Returns the labels of a document's pod template.
---@param document table
---@return table
function related.labels(document)
  return value.map(document.value, "spec.template.metadata.labels")
end

local function has_labels(labels, wanted)
  for key, label in pairs(wanted) do
    if labels[key] ~= label or not value.has_key(labels, key) then return false end
  end
  return true
end

--- Returns true if a Service has a selector, and that matches the labels.
---@param service table a document
---@param labels table
---@return boolean
function related.is_behind(service, labels)
  local selector = value.map(service.value, "spec.selector")
  return #json.keys(selector) > 0 and has_labels(labels, selector)
end

local function matches_expression(labels, expression)
  local key, operator = value.text(expression, "key"), value.at(expression, "operator")
  local is_in = false
  for _, label in ipairs(value.list(expression, "values")) do
    is_in = is_in or label == labels[key]
  end
  return operator == (is_in and "In" or "NotIn")
    or operator == (value.has_key(labels, key) and "Exists" or "DoesNotExist")
end

--- Returns true if a selector with matchLabels and matchExpressions selects the controller's pods.
---@param selector any
---@param controller table
---@return boolean
function related.selects(selector, controller)
  local labels = related.labels(controller.document)
  for _, expression in ipairs(value.list(selector, "matchExpressions")) do
    if not matches_expression(labels, expression) then return false end
  end
  return json.is_object(selector) and has_labels(labels, value.map(selector, "matchLabels"))
end

--- Returns the budget as a Lua table, or nil if it does not select the pods or sets no limit.
local function read_budget(controller, document)
  if not related.selects(value.at(document.value, "spec.selector"), controller) then return nil end
  local spec, arguments = Field.root(document):at("spec"), {}
  spec:at("minAvailable"):count_or_percent(arguments)
  spec:at("maxUnavailable"):count_or_percent(arguments)
  if #arguments > 1 then spec:refuse("has both minAvailable and maxUnavailable") end
  if #arguments == 0 then return nil end
  if spec:at("selector"):usage() == "used" then
    job.note("assumed", "%s: it shares the budget %s with another controller; the simulation gives "
      .. "each its own", controller.name, document.name)
  end
  spec:at("selector"):use()
  spec:at("unhealthyPodEvictionPolicy"):choice("IfHealthyBudget", "AlwaysAllow", arguments)
  table.insert(controller.budgets, document)
  return scenario.table(arguments)
end

local function read_headless_service(controller)
  local spec = Field.root(controller.headless_service):at("spec")
  local publishes = spec:at("publishNotReadyAddresses")
  if publishes:use() ~= nil and type(publishes.value) ~= "boolean" then
    publishes:refuse("is neither true nor false")
  end
  spec:at("clusterIP"):use()
  spec:at("selector"):use()
  scenario.add(controller.arguments, publishes.key, publishes.value == true)
end

--- Returns the headless Service that selects the pods. The one that `serviceName` names always counts as that.
local function read_services(controller, service_name)
  local setup, labels, headless = controller.setup, related.labels(controller.document), nil
  if service_name ~= "" then table.insert(setup.services, service_name) end
  for _, service in ipairs(related.find(controller, "Service")) do
    local selector = value.map(service.value, "spec.selector")
    if service.name == service_name and #json.keys(selector) > 0 then headless = service end
    if related.is_behind(service, labels) then
      table.insert(setup.services, service.name)
      if service.value.spec.clusterIP == "None" and not headless then headless = service end
    end
  end
  return headless
end

--- Reads the disruption budgets and the Services that select the controller's pods.
---@param controller table
function related.read(controller)
  local service_name = value.shown(controller.spec.value, "serviceName")
  local budgets = list.map(related.find(controller, "PodDisruptionBudget"),
    function(document) return read_budget(controller, document) end)
  controller.headless_service = read_services(controller, service_name)
  if #budgets > 1 then
    controller.setup:note("warning",
      "%d PodDisruptionBudgets select the pods, so Kubernetes refuses every eviction.", #budgets)
  end
  scenario.add(controller.arguments, "podDisruptionBudget",
    #budgets == 1 and budgets[1] or scenario.table(budgets))
  if not controller.headless_service then return end
  read_headless_service(controller)
  if controller.headless_service.name == service_name then
    controller.spec:at("serviceName"):use()
  end
end

return related

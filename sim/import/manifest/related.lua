-- Finds and reads the objects that belong to a controller, such as the budgets and Services that select its pods.
local Field = require "sim.import.manifest.field"
local address = require "sim.import.workload.address"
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

--- Returns true if all ports of the Service are those on which the pods talk to each other.
local function is_only_for_peers(setup, service)
  local entries, is_peer_port = value.list(service.value, "spec.ports"), {}
  for _, kind in ipairs(address.PEER_PORTS) do
    is_peer_port[address.port(setup, kind.bound, kind.default)] = true
  end
  for _, entry in ipairs(entries) do
    local target = value.at(entry, "targetPort") or value.at(entry, "port")
    local port = address.resolve_port(setup, target)
    if port == 0 or not is_peer_port[port] then return false end
  end
  return #entries > 0
end

--- Returns the headless Service that selects the pods. The one that `serviceName` names always counts as that.
local function read_services(controller, service_name)
  local setup, labels, headless = controller.setup, related.labels(controller.document), nil
  if service_name ~= "" then table.insert(setup.services, service_name) end
  for _, service in ipairs(related.find(controller, "Service")) do
    local selector = value.map(service.value, "spec.selector")
    if service.name == service_name and #json.keys(selector) > 0 then headless = service end
    if #json.keys(selector) > 0 and has_labels(labels, selector) then
      table.insert(setup.services, service.name)
      local is_headless = service.value.spec.clusterIP == "None"
      if is_headless and not headless then headless = service end
      if not is_headless and not is_only_for_peers(setup, service) then
        table.insert(controller.client_services, service.name)
        Field.root(service):at("spec.selector"):use()
      end
      if not is_headless and service.value.spec.publishNotReadyAddresses == true then
        setup:note("warning", "Service %s publishes pods that are not ready. Its clients can get "
          .. "incomplete results that the simulation does not count.", service.name)
      end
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

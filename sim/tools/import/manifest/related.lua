-- Finds and reads the objects that belong to a controller, such as the Services that select its pods.
local Field = require "sim.tools.import.manifest.field"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local scenario = require "sim.tools.import.workload.scenario"
local selection = require "sim.tools.import.workload.selection"
local value = require "sim.tools.import.value"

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

--- Returns the pod template of a document of any kind, such as a CronJob, or nil if it creates no pods.
---@param document table
---@return table?
function related.template(document)
  local object = document.value or document.unread_value
  local pod = value.at(object, "spec.template")
    or value.at(object, "spec.jobTemplate.spec.template")
    or document.kind == "Pod" and object
  return (document.value or value.has(pod, "spec")) and pod or nil
end

--- Returns the labels of a document's pod template.
---@param document table
---@return table
function related.labels(document)
  return value.map(related.template(document), "metadata.labels")
end

--- The documents whose pods have a label, by its key. `by_value` holds them by its value.
---@type table<string, {all: table[], by_value: table<string, table[]>}>?
local label_index

local function index_labels(documents)
  local index = {}
  for _, document in ipairs(documents) do
    local labels = related.labels(document)
    for _, key in ipairs(json.keys(labels)) do
      index[key] = index[key] or { all = {}, by_value = {} }
      table.insert(index[key].all, document)
      local text = value.scalar(labels[key])
      index[key].by_value[text] = index[key].by_value[text] or {}
      table.insert(index[key].by_value[text], document)
    end
  end
  return index
end

--- Returns lists that together hold the documents whose pods have the label with one of the values, or with any value.
local function find_labelled(index, key, values)
  local entry = index[key] or { all = {}, by_value = {} }
  if not values then return { entry.all } end
  return list.map(values, function(each) return entry.by_value[value.scalar(each)] end)
end

--- Returns true if `test` is true for any document. It is called only for those that meet the selector's rarest
--- requirement, so that the cost of all selectors does not grow with the square of the input.
---@param controller table
---@param selector {matchLabels: any, matchExpressions: any} `test` is false for the pods that it does not select
---@param test fun(document: table): any
---@return boolean
function related.any_selected(controller, selector, test)
  label_index = label_index or index_labels(controller.documents)
  local fewest, fewest_count = { controller.documents }, #controller.documents
  local function narrow(key, values)
    local lists, count = find_labelled(label_index, key, values), 0
    for _, documents in ipairs(lists) do count = count + #documents end
    if count < fewest_count then fewest, fewest_count = lists, count end
  end
  local labels = value.map(selector, "matchLabels")
  for _, key in ipairs(json.keys(labels)) do narrow(key, { value.scalar(labels[key]) }) end
  for _, expression in ipairs(value.list(selector, "matchExpressions")) do
    local operator = value.at(expression, "operator")
    if operator == "In" or operator == "Exists" then
      narrow(value.text(expression, "key"), operator == "In" and value.list(expression, "values"))
    end
  end
  for _, documents in ipairs(fewest) do
    for _, document in ipairs(documents) do
      if test(document) then return true end
    end
  end
  return false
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

--- Reads the Services that select the controller's pods.
---@param controller table
function related.read(controller)
  local service_name = value.shown(controller.spec.value, "serviceName")
  controller.headless_service = read_services(controller, service_name)
  if not controller.headless_service then return end
  read_headless_service(controller)
  if controller.headless_service.name == service_name then
    controller.spec:at("serviceName"):use()
  end
end

return related

-- Reads the objects that belong to a controller because they select its pods: disruption budgets and Services.
local Field = require "sim.import.manifest.field"
local list = require "sim.import.list"
local value = require "sim.import.value"
local workload = require "sim.import.workload.workload"

local get, text = value.get, value.text

local related = {}

---@class import.Reading The state while one controller is read.
---@field job import.Job
---@field by_kind table<string, import.Document[]> the documents of each imported kind
---@field controller import.Controller
---@field spec import.Field the controller's `spec`
---@field container import.Field the node's container

--- Returns the documents of a kind that are in the controller's namespace.
---@param reading import.Reading
---@param kind string
---@return import.Document[]
function related.documents(reading, kind)
  return list.filter(reading.by_kind[kind], function(document)
    return not document.is_replaced
      and workload.share_namespace(document.namespace, reading.controller.namespace)
  end)
end

local function has_labels(labels, wanted)
  for _, key in ipairs(value.keys(wanted)) do
    if not value.equals(value.member(labels, key), wanted[key]) then return false end
  end
  return true
end

local function satisfies(labels, expression)
  local label = value.member(labels, text(expression, "key"))
  local is_in = nil ~= list.find(value.array(expression, "values"), function(one)
    return value.equals(label, one)
  end)
  local operator = text(expression, "operator")
  return operator == (is_in and "In" or "NotIn")
    or operator == (label ~= nil and "Exists" or "DoesNotExist")
end

--- Returns true if a selector with matchLabels and matchExpressions selects the controller's pods.
---@param reading import.Reading
---@param selector any
---@return boolean
function related.selects(reading, selector)
  local labels = get(reading.spec.value, "template.metadata.labels")
  return value.is_object(selector) and has_labels(labels, selector.matchLabels)
    and nil == list.find(value.array(selector, "matchExpressions"), function(expression)
      return not satisfies(labels, expression)
    end)
end

-- Returns nil if the budget does not select the pods, or sets no limit.
local function read_budget(reading, document)
  if not related.selects(reading, get(document.value, "spec.selector")) then return nil end
  local spec = Field.root(document):at("spec")
  local minimum, maximum = spec:at("minAvailable"):amount(), spec:at("maxUnavailable"):amount()
  if minimum and maximum then spec:refuse("has both minAvailable and maxUnavailable") end
  if not minimum and not maximum then return nil end
  if spec:at("selector"):mark() == "taken" then
    reading.job:note("assumed",
      "%s: it shares the budget %s with another controller; here each has one of its own",
      reading.controller.name, document.name)
  end
  spec:at("selector"):take()
  local policy = spec:at("unhealthyPodEvictionPolicy"):word("IfHealthyBudget", "AlwaysAllow")
  return { minAvailable = minimum, maxUnavailable = maximum, unhealthyPodEvictionPolicy = policy }
end

---@param reading import.Reading
function related.read_budgets(reading)
  local controller = reading.controller
  controller.budgets = list.map(related.documents(reading, "PodDisruptionBudget"),
    function(document) return read_budget(reading, document) end)
  if #controller.budgets > 1 then
    controller.setup.container:note("warning",
      "%d PodDisruptionBudgets select the pods, so Kubernetes refuses every eviction.",
      #controller.budgets)
  end
end

--- Collects the names of the Services, and reads the headless one. That of `serviceName` wins over others.
---@param reading import.Reading
function related.read_services(reading)
  local labels = get(reading.spec.value, "template.metadata.labels")
  local name = value.name(reading.spec.value, "serviceName")
  local services = reading.controller.setup.services
  local headless
  if name ~= "" then services[name] = true end
  for _, document in ipairs(related.documents(reading, "Service")) do
    local selector = get(document.value, "spec.selector")
    if #value.keys(selector) > 0 and has_labels(labels, selector) then
      services[document.name] = true
      local is_headless = text(document.value, "spec.clusterIP") == "None"
      if is_headless and (not headless or document.name == name) then headless = document end
    end
  end
  if not headless then return end
  local spec = Field.root(headless):at("spec")
  local publishes = spec:at("publishNotReadyAddresses")
  if publishes.value ~= nil and type(publishes.value) ~= "boolean" then
    publishes:refuse("is neither true nor false")
  end
  reading.controller.publishNotReadyAddresses = publishes:fact(publishes.value == true)
  spec:at("clusterIP"):take()
  spec:at("selector"):take()
  if headless.name == name then reading.spec:at("serviceName"):take() end
end

return related

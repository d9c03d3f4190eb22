-- Reads the fields of a pod template that limit where its pods run. Only required rules become constraints; a preferred
-- rule guarantees nothing. A rule that cannot be simulated stays unused, so that it is listed as not judged.
local LEVELS = require "sim.tools.import.manifest.topology"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local related = require "sim.tools.import.manifest.related"
local value = require "sim.tools.import.value"

local constraints = {}

--- What a pod requires of one label of its Node.
---@class import.LabelRule
---@field only? string[] the allowed values; absent if any other than `excluded` is allowed
---@field allowed? table<string, true> the same as a set
---@field excluded table<string, true>
---@field is_required? boolean
---@field is_forbidden? boolean

--- A rule about other pods, or about the Node's labels.
---@class import.PlacementRule
---@field owner table the controller
---@field path string from the pod's spec, such as "affinity.podAntiAffinity"
---@field level? import.Level
---@field targets? table<table, true> the controllers whose pods it selects
---@field has_others? boolean it also selects pods of other applications
---@field is_per_revision? boolean it selects only pods of the same revision
---@field max_skew? integer
---@field min_domains? integer
---@field counts_all_nodes? boolean nodeAffinityPolicy is Ignore

---@class import.Constraints
---@field choices table<string, import.LabelRule>[] by label or level; a Node must satisfy one of them
---@field selection import.PlacementRule the origin of `choices`
---@field names table<import.Level, string[]?> the only Nodes and zones that `choices` allow
---@field repels import.PlacementRule[]
---@field attracts import.PlacementRule[]
---@field spreads import.PlacementRule[]
---@field host_ports table<string, true>
---@field skips_scheduler boolean nodeName is set
---@field mentions_zones? boolean
---@field unmatched table<import.Level, string?> describes a rule that would separate pods, but selects none

local REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
local PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
local NODE_NAME = "metadata.name"
local REVISION_LABELS = value.set_of "pod-template-hash controller-revision-hash"

local function elements(field)
  return list.map(field:list(), function(_, index) return field:element(index) end)
end

local function use(field, paths)
  for path in paths:gmatch("%S+") do field:at(path):use() end
end

-- ---- Labels of Nodes ----------------------------------------------------------------------------

local function require_label(choice, key, operator, values)
  local rule, is_listed = choice[key] or { excluded = {} }, {}
  choice[key], values = rule, list.map(values, value.scalar)
  for _, each in ipairs(values) do is_listed[each] = true end
  if operator == "In" then
    rule.only = list.filter(rule.only or values, function(each) return is_listed[each] end)
  elseif operator == "NotIn" then
    for _, each in ipairs(values) do rule.excluded[each] = true end
  end
  rule.is_forbidden = rule.is_forbidden or operator == "DoesNotExist"
  rule.is_required = rule.is_required or operator ~= "DoesNotExist" and operator ~= "NotIn"
end

--- Returns the choice with each known label under its level, or nil if its rules contradict each other.
local function resolve_choice(choice)
  local resolved = {}
  for key, rule in pairs(choice) do
    local level = LEVELS[key]
    rule.allowed = {}
    rule.only = rule.only and list.filter(rule.only, function(each)
      if rule.excluded[each] or rule.allowed[each] then return false end
      rule.allowed[each] = true
      return true
    end)
    if rule.only and #rule.only == 0
      or rule.is_forbidden and (rule.is_required or level == "node") then
      return nil
    end
    -- A Node's name and its hostname label may differ, so their rules cannot contradict each other.
    local known = resolved[level or key]
    if not known or rule.only and #rule.only < #(known.only or rule.only) + 1 then
      resolved[level or key] = rule
    end
  end
  return resolved
end

local function read_choice(pod, term)
  local choice, selector = {}, pod:at("nodeSelector")
  for _, key in ipairs(json.keys(value.map(pod.value, "nodeSelector"))) do
    require_label(choice, key, "In", { selector:child(key):use() })
  end
  if value.string(pod:at("nodeName"):use()) ~= "" then
    require_label(choice, NODE_NAME, "In", { pod.value.nodeName })
  end
  local is_empty = term ~= nil -- A term without requirements matches no Node.
  for _, key in ipairs(term and { "matchExpressions", "matchFields" } or {}) do
    for _, each in ipairs(elements(term:at(key))) do
      require_label(choice, value.string(each:at("key"):use()), each:at("operator"):use(),
        each:at("values"):list())
      each:at("values"):use()
      is_empty = false
    end
  end
  return not is_empty and resolve_choice(choice)
end

local function list_names(choices, level)
  local names = {}
  for _, choice in ipairs(choices) do
    if not (choice[level] and choice[level].only) then return nil end
    for _, name in ipairs(choice[level].only) do job.append_unique(names, name, math.huge) end
  end
  return names
end

local function read_node_selection(controller, rules)
  local pod, labels = controller.pod_spec, {}
  local terms = elements(pod:at("affinity.nodeAffinity." .. REQUIRED .. ".nodeSelectorTerms"))
  pod:at("affinity.nodeAffinity." .. PREFERRED):use()
  rules.choices = list.map(terms[1] and terms or { {} },
    function(term) return read_choice(pod, terms[1] and term) end)
  rules.skips_scheduler = value.text(pod.value, "nodeName") ~= ""
  rules.selection = { owner = controller, path = terms[1] and "affinity.nodeAffinity"
    or rules.skips_scheduler and "nodeName" or "nodeSelector" }
  rules.names = { node = list_names(rules.choices, "node"),
    zone = list_names(rules.choices, "zone") }
  rules.mentions_zones = rules.choices[1] and rules.names.zone ~= nil
  for _, choice in ipairs(rules.choices) do
    for key, rule in pairs(choice) do
      if rule.is_required and key ~= "node" and key ~= "zone" then
        job.append_unique(labels, native.printable(key), math.huge)
      end
    end
  end
  if labels[1] then
    controller.setup:note("assumed", "enough Nodes in each zone have the required labels: %s",
      job.join(labels))
  end
end

local function are_compatible(left, right, level)
  for key, rule in pairs(left) do
    local other = right[key] or {}
    if rule.only and other.only and (level == "node" or key == level)
      and #list.filter(rule.only, function(each) return other.allowed[each] end) == 0 then
      return false
    end
  end
  return true
end

--- Returns false if the pods require different Nodes, or different zones.
---@param left import.Constraints
---@param right import.Constraints
---@param level import.Level
---@return boolean
function constraints.may_select_same(left, right, level)
  for _, choice in ipairs(left.choices) do
    for _, other in ipairs(right.choices) do
      if are_compatible(choice, other, level) then return true end
    end
  end
  return false
end

--- Returns true if, within a zone, the first pods certainly may run on every Node that the second may.
---@param left import.Constraints
---@param right import.Constraints
---@return boolean
function constraints.selects_all_nodes_of(left, right)
  for _, choice in ipairs(left == right and {} or left.choices) do
    for key in next, choice do
      if key ~= "zone" then return native.encode(left.choices) == native.encode(right.choices) end
    end
  end
  return true
end

-- ---- Other pods ---------------------------------------------------------------------------------

--- Returns true if a term's namespaces include that of the document.
local function covers_namespace(controller, term, document)
  local namespaces = value.list(term, "namespaces")
  if value.has(term, "namespaceSelector") or document.namespace == "" then return true end
  if #namespaces == 0 then
    return controller.namespace == "" or controller.namespace == document.namespace
  end
  return #list.filter(namespaces, function(name) return name == document.namespace end) > 0
end

local function matches_label_keys(controller, term, document)
  local own, other = related.labels(controller.document), related.labels(document)
  for _, key in ipairs(value.list(term, "matchLabelKeys")) do
    if REVISION_LABELS[key] and document ~= controller.document
      or own[key] ~= nil and own[key] ~= other[key] then
      return false
    end
  end
  for _, key in ipairs(value.list(term, "mismatchLabelKeys")) do
    if own[key] ~= nil and own[key] == other[key] then return false end
  end
  return true
end

--- Workloads often have equal terms, which are evaluated only once.
local selections = {}

--- Returns the controllers that a term selects, and whether it also selects pods of other applications.
local function find_targets(controller, term, by_document)
  local is_relative = value.has(term, "matchLabelKeys") or value.has(term, "mismatchLabelKeys")
  local key = (is_relative and "/" .. controller.name or controller.namespace)
    .. native.encode({ term })
  if not selections[key] then
    local selector, found = value.at(term, "labelSelector"), { targets = {} }
    related.any_selected(controller, selector, function(document)
      if related.selects(selector, { document = document }) and not document.is_replaced
        and related.template(document)
        and covers_namespace(controller, term, document)
        and matches_label_keys(controller, term, document) then
        if by_document[document] then found.targets[by_document[document]] = true end
        found.has_others = found.has_others or not by_document[document]
      end
    end)
    selections[key] = found
  end
  return selections[key].targets, selections[key].has_others
end

--- Reads an affinity term or a spread constraint. Also returns whether it selects pods of other applications.
local function read_term(controller, field, path, by_document)
  local targets, has_others = find_targets(controller, field.value, by_document)
  local rule = { owner = controller, path = path, targets = targets, has_others = has_others,
    level = LEVELS[value.string(field:at("topologyKey").value)] }
  for _, key in ipairs(value.list(field.value, "matchLabelKeys")) do
    rule.is_per_revision = rule.is_per_revision or REVISION_LABELS[key]
  end
  return rule, has_others
end

local function note_unmatched(rules, rule, field)
  if not rule.level or next(rule.targets) or rule.has_others then return end
  local labels = list.map(value.list(field.value, "labelSelector.matchExpressions"), function(each)
    return ("%s %s (%s)"):format(value.text(each, "key"), value.text(each, "operator"),
      table.concat(list.map(value.list(each, "values"), value.scalar), ","))
  end)
  for key, label in pairs(value.map(field.value, "labelSelector.matchLabels")) do
    labels[#labels + 1] = key .. "=" .. value.scalar(label)
  end
  rules.unmatched[rule.level] = ("%s (%s)"):format(rule.path:match("%a+$"),
    labels[1] and native.printable(job.join(labels)) or "no labels")
end

local function use_term(controller, field)
  use(field, "topologyKey labelSelector.matchLabels labelSelector.matchExpressions matchLabelKeys \z
    mismatchLabelKeys")
  if controller.namespace ~= "" then field:at("namespaces"):use() end
end

local function read_anti_affinity(controller, rules, by_document)
  local path = "affinity.podAntiAffinity"
  local field = controller.pod_spec:at(path)
  for _, term in ipairs(elements(field:at(REQUIRED))) do
    local rule = read_term(controller, term, path, by_document)
    -- A pod of another application can occupy a zone that the cluster needs.
    if (rule.level or not next(rule.targets)) and not (rule.level == "zone" and rule.has_others)
    then
      use_term(controller, term)
    end
    note_unmatched(rules, rule, term)
    if rule.level and next(rule.targets) then table.insert(rules.repels, rule) end
    rules.mentions_zones = rules.mentions_zones or rule.level == "zone"
  end
  for _, term in ipairs(elements(field:at(PREFERRED))) do
    rules.mentions_zones = rules.mentions_zones
      or LEVELS[value.text(term:use(), "podAffinityTerm.topologyKey")] == "zone"
  end
end

--- One pod must match all terms. Where pods of other applications run is unknown, so affinity to them is not simulated.
local function read_affinity(controller, rules, by_document)
  local path, attracts, targets = "affinity.podAffinity", {}, nil
  local terms = elements(controller.pod_spec:at(path .. "." .. REQUIRED))
  controller.pod_spec:at(path .. "." .. PREFERRED):use()
  for index, term in ipairs(terms) do
    local rule, selects_others = read_term(controller, term, path, by_document)
    if selects_others or not (rule.level and next(rule.targets)) then return end
    local common = {}
    for target in next, targets or rule.targets do common[target] = rule.targets[target] end
    attracts[index], targets = rule, common
  end
  for index, rule in ipairs(attracts) do
    rule.targets, rules.attracts[index] = targets, rule
    rules.mentions_zones = rules.mentions_zones or rule.level == "zone"
    use_term(controller, terms[index])
  end
end

local function read_spreads(controller, rules, by_document)
  local path = "topologySpreadConstraints"
  for _, field in ipairs(elements(controller.pod_spec:at(path))) do
    local rule = read_term(controller, field, path, by_document)
    local is_strict = field:at("whenUnsatisfiable").value ~= "ScheduleAnyway"
    -- The scheduler counts no pod for an empty selector, although that matches all.
    if not next(value.map(field.value, "labelSelector.matchLabels"))
      and not value.list(field.value, "labelSelector.matchExpressions")[1]
      and not value.list(field.value, "matchLabelKeys")[1] then
      rule.targets = {}
    end
    note_unmatched(rules, rule, field)
    local function count(key)
      local number = field:at(key):use()
      return math.type(number) == "integer" and math.min(math.max(number, 1), job.NODES_MAX) or 1
    end
    if rule.level or not is_strict then
      rule.max_skew, rule.min_domains = count("maxSkew"), count("minDomains")
      rule.counts_all_nodes = field:at("nodeAffinityPolicy"):use() == "Ignore"
      use(field, "whenUnsatisfiable nodeTaintsPolicy")
      use_term(controller, field)
      rules.spreads[#rules.spreads + 1] = is_strict and rule or nil
    end
    rules.mentions_zones = rules.mentions_zones or rule.level == "zone"
  end
end

--- With hostNetwork, every declared port is a port of the Node.
local function read_host_ports(controller, rules)
  local is_host_network = controller.pod_spec:at("hostNetwork").value == true
  for _, container in ipairs(elements(controller.pod_spec:at("containers"))) do
    for _, port in ipairs(elements(container:at("ports"))) do
      local number = port:at("hostPort"):use() or is_host_network and port:at("containerPort").value
      local protocol = value.string(port:at("protocol").value)
      if math.type(number) == "integer" and number > 0 then
        rules.host_ports[number .. (protocol == "" and "TCP" or protocol)] = true
      end
    end
  end
end

---@param controller table
---@param by_document table<table, table> the controllers of the cluster
---@return import.Constraints
function constraints.read(controller, by_document)
  local rules = { repels = {}, attracts = {}, spreads = {}, host_ports = {}, unmatched = {} }
  read_node_selection(controller, rules)
  read_anti_affinity(controller, rules, by_document)
  read_affinity(controller, rules, by_document)
  read_spreads(controller, rules, by_document)
  read_host_ports(controller, rules)
  if rules.skips_scheduler then rules.attracts, rules.spreads = {}, {} end
  return rules
end

return constraints

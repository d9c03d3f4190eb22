-- Remedies for where pods run, and for how they are evicted.
local LEVELS = require "sim.tools.import.manifest.topology"
local edit = require "sim.tools.check.remedies.edit"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"
local value = require "sim.tools.import.value"

local placement = {}

local REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"

-- ---- Disruption budgets -------------------------------------------------------------------------

local function find_budget(model, index)
  return select(2, patch.find(model.placement.budgets, "object", index))
end

--- Returns the patch that makes a budget allow one eviction at a time.
local function limit_patch(old)
  return { maxUnavailable = 1, minAvailable = value.has(old, "minAvailable") and patch.NULL or nil }
end

--- Returns the patch that turns one selector into another. kubectl replaces a budget's selector where kustomize merges
--- it, so no single label can be removed; the labels then become expressions.
local function selector_patch(old, new)
  local labels, expressions = value.map(new, "matchLabels"), {}
  local result = { matchLabels = labels }
  for key in json.pairs(value.map(old, "matchLabels")) do
    if labels[key] == nil then result.matchLabels = patch.NULL end
  end
  for key, label in json.pairs(result.matchLabels == patch.NULL and labels or {}) do
    expressions[#expressions + 1] = { key = key, operator = "In", values = { label } }
  end
  for _, each in ipairs(value.list(new, "matchExpressions")) do table.insert(expressions, each) end
  if result.matchLabels == labels and not next(labels) then result.matchLabels = nil end
  result.matchExpressions = expressions[1] and expressions
    or value.has(old, "matchExpressions") and patch.NULL or nil
  return result
end

local function may_share_namespace(site, object)
  local namespace = value.text(object.value, "metadata.namespace")
  return namespace == "" or site.workload.namespace == "" or namespace == site.workload.namespace
end

--- Returns true if the budget is named after the workload, and after no workload with a longer name.
local function is_named_after(site, budget)
  local best = ""
  for _, workload in ipairs(site.model.workloads) do
    if #workload.name > #best and value.contains(budget.name, workload.name) then
      best = workload.name
    end
  end
  return best == site.workload.name
end

local function correct_selector(site)
  for _, budget in ipairs(site.model.placement.budgets) do
    local object = site.model.objects[budget.object]
    if #budget.workloads == 0 and is_named_after(site, budget)
      and may_share_namespace(site, object) then
      local old = value.map(object.value, "spec")
      local spec = limit_patch(old)
      spec.selector = selector_patch(old.selector, site.spec.selector)
      return { object = budget.object, at = "spec.selector", spec = spec,
        cause = "The selector of the PodDisruptionBudget for @ matches no pod.",
        text = "Give the PodDisruptionBudget for @ the selector of its workload"
          .. (old.maxUnavailable == 1 and "." or ", and maxUnavailable: 1.") }
    end
  end
end

local function add_budget(site)
  local workload, name, is_taken = site.workload, site.workload.name, {}
  for _, object in ipairs(site.model.objects) do
    if object.value.kind == "PodDisruptionBudget" and may_share_namespace(site, object) then
      is_taken[value.text(object.value, "metadata.name")] = true
    end
  end
  local namespace = workload.namespace ~= "" and workload.namespace or nil
  while is_taken[name] do name = name .. "-pdb" end
  return { at = "spec.replicas",
    cause = "No PodDisruptionBudget makes a drain wait until the last evicted pod of @ is back.",
    text = "Give @ a PodDisruptionBudget with maxUnavailable: 1.",
    resource = { apiVersion = "policy/v1", kind = "PodDisruptionBudget",
      metadata = { name = name, namespace = namespace },
      spec = { maxUnavailable = 1, selector = site.spec.selector } } }
end

--- Gives the workload a budget that allows one eviction at a time. A budget of several workloads stays one budget.
---@param site preflight.Site
---@return preflight.Proposal?
function placement.budget(site)
  local workload = site.workload
  if #workload.budgets == 0 then
    return workload.replicas > 1 and (correct_selector(site) or add_budget(site)) or nil
  end
  local budget = find_budget(site.model, workload.budgets[1])
  local old, allowed = site.model.objects[budget.object].value.spec, budget.disruptions_allowed
  if #workload.budgets > 1 or allowed == 1 or workload.replicas == 0 then return nil end
  local reason = allowed > 1 and ("allows %d evictions at a time."):format(allowed)
    or (old.minAvailable or old.maxUnavailable) and "allows no eviction."
    or "has neither minAvailable nor maxUnavailable, so it allows no eviction."
  return { object = budget.object, spec = limit_patch(old),
    at = old.minAvailable and "spec.minAvailable" or "spec.maxUnavailable",
    cause = "The PodDisruptionBudget of @ " .. reason,
    text = "Set maxUnavailable: 1 in the PodDisruptionBudget of @." }
end

--- Takes a budget from pods that have several. The one that selects the most pods stays, since it is the safest.
---@param site preflight.Site
---@return preflight.Proposal?
function placement.single_budget(site)
  local own = list.map(site.workload.budgets,
    function(index) return find_budget(site.model, index) end)
  if #own < 2 then return nil end
  list.sort_by(own, function(budget)
    return -#budget.workloads, budget.disruptions_allowed == 1 and 0 or 1
  end)
  local surplus = own[#own]
  local old = site.model.objects[surplus.object].value.spec.selector
  local new = patch.merge(old, { matchLabels = { unused = "true" } })
  return { object = surplus.object, at = "spec.selector",
    cause = "Several PodDisruptionBudgets select the pods of @, so none can be evicted.",
    text = "Keep only one PodDisruptionBudget for @.",
    caution = "The patch makes the surplus budget select no pod. Deleting it has the same effect.",
    spec = { selector = selector_patch(old, new) } }
end

-- ---- Nodes and zones ----------------------------------------------------------------------------

local function is_at_level(key, level) return LEVELS[value.string(key)] == level end

--- Returns the required node affinity without its expressions of one level, and whether it had any.
local function node_affinity_without(site, level)
  local has_any, is_free = false, false
  local path = "affinity.nodeAffinity." .. REQUIRED .. ".nodeSelectorTerms"
  local terms = list.map(value.list(site.pod, path), function(term)
    local kept = {}
    for _, key in ipairs { "matchExpressions", "matchFields" } do
      local others = list.filter(value.list(term, key), function(each)
        return not (is_at_level(value.at(each, "key"), level) and each.operator == "In")
      end)
      has_any, kept[key] = has_any or #others < #value.list(term, key), others[1] and others
    end
    is_free = is_free or not next(kept)
    return kept
  end)
  return is_free and patch.NULL or { nodeSelectorTerms = terms }, has_any
end

--- Returns the patch of a pod's spec that removes whatever confines it to some Nodes or zones, and the path of one
--- such field. Returns nil if there is none.
local function remove_pins(site, level)
  local fields, affinity, path = {}, {}, nil
  local terms = value.list(site.pod, "affinity.podAffinity." .. REQUIRED)
  local kept = list.filter(terms,
    function(term) return not is_at_level(value.at(term, "topologyKey"), level) end)
  if #kept < #terms then
    affinity.podAffinity = { [REQUIRED] = kept[1] and kept or patch.NULL }
    path = "affinity.podAffinity"
  end
  local required, has_any = node_affinity_without(site, level)
  if has_any then
    affinity.nodeAffinity, path = { [REQUIRED] = required }, "affinity.nodeAffinity"
  end
  for key in json.pairs(value.map(site.pod, "nodeSelector")) do
    if is_at_level(key, level) then
      fields.nodeSelector, path = fields.nodeSelector or {}, "nodeSelector"
      fields.nodeSelector[key] = patch.NULL
    end
  end
  if level == "node" and value.text(site.pod, "nodeName") ~= "" then
    fields.nodeName, path = patch.NULL, "nodeName"
  end
  fields.affinity = next(affinity) and affinity
  return path and fields, path
end

local function append(elements, element)
  return table.move({ element }, 1, 1, #elements + 1, table.move(elements, 1, #elements, 1, {}))
end

--- Returns true if `test` is true for a Node that has a pod of the workload.
local function has_node(site, test)
  local is_own = {}
  for _, name in ipairs(site.workload.placement.pod_nodes) do is_own[name] = true end
  return #list.filter(site.model.placement.nodes,
    function(node) return is_own[node.name] and test(node) end) > 0
end

local function volume_caution(site, place)
  return site.workload.volume.kind:find("Claim") and ("A volume that is bound to a %s keeps its \z
    pod there. To move a pod of @, delete it with its claim, and wait until it has copied all \z
    files before you move the next."):format(place) or nil
end

---@param site preflight.Site
---@return preflight.Proposal?
function placement.unpin_node(site)
  local own = site.workload.placement
  local fields, path = remove_pins(site, "node")
  local is_crowded = has_node(site, function(node) return #node.pods > 1 end)
  if not (fields and path) or own.is_schedulable and not is_crowded then return nil end
  local name, needs_term = path:match("%a+$"), own.is_schedulable and own.pods_per_node_max > 1
  if needs_term then
    fields.affinity = fields.affinity or {}
    fields.affinity.podAntiAffinity = { [REQUIRED] = append(
      value.list(site.pod, "affinity.podAntiAffinity." .. REQUIRED),
      { labelSelector = site.spec.selector, topologyKey = "kubernetes.io/hostname" }) }
  end
  return { at = "spec.template.spec." .. path, spec = edit.pod_patch(fields),
    cause = ("The %s of @ %s."):format(name, own.is_schedulable
      and "forces several pods onto one Node" or "allows too few Nodes"),
    text = ("Remove the %s that ties @ to certain Nodes%s."):format(name,
      needs_term and ", and add a required podAntiAffinity by kubernetes.io/hostname" or ""),
    caution = site.workload.volume.is_pinned and volume_caution(site, "Node") or nil }
end

---@param site preflight.Site
---@return preflight.Proposal?
function placement.unpin_zone(site)
  local own, is_costly = site.workload.placement, {}
  for _, zone in ipairs(site.model.placement.zones or {}) do is_costly[zone.name] = zone.loss end
  local fields, path = remove_pins(site, "zone")
  local is_confined = own.zones and #own.zones < 3 or value.has(fields, "affinity.podAffinity")
  local is_at_risk = has_node(site, function(node) return is_costly[node.zone] end)
  if not (fields and path and is_confined) or own.is_schedulable and not is_at_risk then
    return nil
  end
  -- kubectl merges spread constraints by topologyKey and kustomize may replace them, so the patch has all of them.
  local key, name = "topology.kubernetes.io/zone", path:match("%a+$")
  local spreads = value.list(site.pod, "topologySpreadConstraints")
  local needs_spread = not patch.find(spreads, "topologyKey", key)
  fields.topologySpreadConstraints = needs_spread and append(spreads, { maxSkew = 1,
    topologyKey = key, whenUnsatisfiable = "DoNotSchedule", labelSelector = site.spec.selector })
    or nil
  return { at = "spec.template.spec." .. path, spec = edit.pod_patch(fields),
    cause = ("The %s of @ confines its pods to fewer than three zones."):format(name),
    text = ("Remove the %s that ties @ to certain zones%s."):format(name,
      needs_spread and ", and add a topology spread constraint by zone" or ""),
    caution = volume_caution(site, "zone") }
end

return placement

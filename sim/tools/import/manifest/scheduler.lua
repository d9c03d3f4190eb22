-- Places the pods on Nodes as far apart as their constraints allow, with the filters of kube-scheduler. The cluster is
-- unknown, so it has the Nodes and zones that the manifests name, any number of other Nodes, and at least three zones.
-- The search backtracks, so a pod is called unschedulable only if no placement exists in either of two orders
-- of the workloads.
--
-- A controller has `rules` (constraints.lua). If it `is_unconstrained`, its pods neither obey nor trigger any rule.
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"

local scheduler = {}

local ZONE_COUNT_MIN = 3
local WORK_MAX = 200000 -- the Nodes and pods that all searches together may examine
local LEVELS = { "node", "zone" }

--- A Node or a zone.
---@class import.Domain
---@field name? string absent for a Node that the manifests do not name
---@field zone? import.Domain of a Node that has pods
---@field pods table[] each has a `controller` and a `role`
---@field counts table<any, integer?> the number of pods by controller and by role

---@class import.Schedule
---@field nodes? import.Domain[] that of each pod; absent if the search failed or gave up
---@field zones import.Domain[]
---@field pending? table the controller of the pod that found no Node
---@field obstacle? import.PlacementRule the rule that kept it out
---@field at_risk? table a controller whose pods find no Node if the workloads start in another order
---@field may_spread? boolean the pods use more Nodes if the workloads start in another order

local work_count = 0

local function new_domain(name) return { name = name, pods = {}, counts = {} } end

local function count_targets(rule, domain)
  local count = 0
  for key, pod_count in next, domain.counts do
    count = count + (rule.targets[key] and pod_count or 0)
  end
  return count
end

local function admits(label_rule, name)
  if not label_rule then return true end
  if label_rule.only then return label_rule.allowed[name or false] end
  return not label_rule.excluded[name or false]
end

local function is_selected(rules, node, zone)
  for _, choice in ipairs(rules.choices) do
    if (not node or admits(choice.node, node.name)) and admits(choice.zone, zone.name) then
      return true
    end
  end
  return false
end

scheduler.is_selected = is_selected

--- Returns the rule that keeps a pod of `controller` out of a Node or zone that has a pod of `other`, or nil.
---@param controller table
---@param other table
---@param level import.Level
---@param is_new_revision? boolean
---@return import.PlacementRule?
function scheduler.find_conflict(controller, other, level, is_new_revision)
  if controller.is_unconstrained or other.is_unconstrained then return nil end
  for port in next, level == "node" and controller.rules.host_ports or {} do
    if other.rules.host_ports[port] then return { owner = controller, path = "containers" } end
  end
  for _, pair in ipairs(controller.rules.skips_scheduler and {}
    or { { controller, other }, { other, controller } }) do
    for _, rule in ipairs(pair[1].rules.repels) do
      if (rule.level == level or level == "node") and rule.targets[pair[2]]
        and not (is_new_revision and rule.is_per_revision) then
        return rule
      end
    end
  end
end

--- Returns the smallest number of selected pods in any domain that a spread constraint counts.
local function count_in_emptiest(state, rule)
  local rules, domains = rule.owner.rules, {}
  if rules.names.node and not rule.counts_all_nodes then
    for _, name in ipairs(rules.names.node) do
      local node = state.named[name]
      job.append_unique(domains, rule.level == "zone" and node.zone or node, math.huge)
    end
    -- Nodes without pods lie in a zone that is in use if there is no other.
    if rule.level == "zone" and #domains > #state.zones then domains = state.zones end
  elseif rule.level == "zone" then
    domains = list.filter(state.zones,
      function(zone) return rule.counts_all_nodes or is_selected(rules, nil, zone) end)
  end
  work_count = work_count + #domains
  local fewest = #domains >= rule.min_domains and math.maxinteger or 0
  for _, domain in ipairs(domains) do fewest = math.min(fewest, count_targets(rule, domain)) end
  return fewest
end

--- Returns the rule that keeps the pod from a Node in a zone, or nil.
local function find_obstacle(state, pod, place)
  local controller, rules = pod.controller, pod.controller.rules
  if controller.is_unconstrained then return nil end
  for _, level in ipairs(LEVELS) do
    for _, other in ipairs(state.has_conflicts[level] and place[level].pods or {}) do
      local rule = scheduler.find_conflict(controller, other.controller, level, pod.is_surge)
      if rule then return rule end
      work_count = work_count + 1
    end
  end
  for _, rule in ipairs(rules.attracts) do
    local is_first = rule.targets[controller] and count_targets(rule, state.all) == 0
    if not is_first and count_targets(rule, place[rule.level]) == 0 then return rule end
  end
  for _, rule in ipairs(rules.spreads) do
    local count = count_targets(rule, place[rule.level]) + (rule.targets[controller] and 1 or 0)
    if count - count_in_emptiest(state, rule) > rule.max_skew
      and not (pod.is_surge and rule.is_per_revision) then
      return rule
    end
  end
end

--- Returns the Nodes and zones that the pod's selectors allow, the emptiest first.
local function list_places(state, pod)
  local controller, places = pod.controller, {}
  local rules, nodes = controller.rules, { new_domain() }
  if rules.names.node and not controller.is_unconstrained then
    nodes = list.map(rules.names.node, function(name) return state.named[name] end)
  elseif state.has_affinity then
    table.move(state.nodes, 1, #state.nodes, 2, nodes)
  end
  for index, node in ipairs(nodes) do
    for _, zone in ipairs(node.zone and { node.zone } or state.zones) do
      if controller.is_unconstrained or is_selected(rules, node, zone) then
        local is_new = not node.name and not node.zone
        places[#places + 1] = { node = node, zone = zone, is_new = is_new,
          key = ("%s/%s"):format(node.name or is_new and "" or index,
            state.has_zone_rules and zone.name or "") }
      end
    end
  end
  work_count = work_count + #nodes
  return list.sort_by(places, function(place)
    return place.node.counts[pod.role] or 0, #place.node.pods, place.is_new and 0 or 1,
      place.zone.counts[pod.role] or 0, #place.zone.pods
  end)
end

--- Adds the pod to a place if `change` is 1, and removes it again if it is -1.
local function bind(state, pod, place, change)
  for _, domain in ipairs { place.node, place.zone, state.all } do
    domain.pods[#domain.pods + math.max(change, 0)] = change > 0 and pod or nil
    for _, key in ipairs { pod.controller, pod.role } do
      domain.counts[key] = (domain.counts[key] or 0) + change
    end
  end
  place.node.zone = place.node.pods[1] and place.zone
  if place.is_new then
    state.nodes[#state.nodes + math.max(change, 0)] = change > 0 and place.node or nil
  end
end

--- Places the pods from `index` on. Pods of one controller are interchangeable, so a place that has failed for one is
--- not tried for the later ones. Without rules about zones, neither is the same Node in another zone.
local function place_from(state, index, failed)
  local pod, tried = state.pods[index], {}
  if not pod then return true end
  if index > 1 and state.pods[index - 1].controller ~= pod.controller or pod.is_surge then
    failed = {}
  end
  local obstacle = pod.controller.rules.selection
  for _, place in ipairs(list_places(state, pod)) do
    if work_count > state.work_max then return false end
    local rule = find_obstacle(state, pod, place)
    obstacle = rule or obstacle
    if not rule and not failed[place.key] then
      bind(state, pod, place, 1)
      state.result[index] = place.node
      if place_from(state, index + 1, failed) then return true end
      bind(state, pod, place, -1)
      failed[place.key], tried[#tried + 1] = true, place.key
    end
  end
  for _, key in ipairs(tried) do failed[key] = nil end
  if index > state.deepest then
    state.deepest, state.pending, state.obstacle = index, pod.controller, obstacle
  end
  return false
end

local function new_state(controllers)
  local state = { zones = {}, nodes = {}, named = {}, all = new_domain(), has_conflicts = {},
    result = {}, deepest = 0 }
  local zone_names = {}
  for _, controller in ipairs(controllers) do
    local rules = controller.rules
    for _, choice in ipairs(rules.choices) do
      state.has_zone_rules = state.has_zone_rules or choice.zone ~= nil
      for _, name in ipairs(choice.zone and choice.zone.only or {}) do
        job.append_unique(zone_names, name, math.huge)
      end
    end
    for _, name in ipairs(rules.names.node or {}) do
      if not state.named[name] then
        state.named[name] = new_domain(name)
        table.insert(state.nodes, state.named[name])
      end
    end
    for _, rule in ipairs(rules.repels) do state.has_conflicts[rule.level] = true end
    state.has_conflicts.node = state.has_conflicts.node or next(rules.host_ports) ~= nil
    state.has_zone_rules = state.has_zone_rules or rules.mentions_zones
    state.has_affinity = state.has_affinity
      or not controller.is_unconstrained and rules.attracts[1] ~= nil
  end
  for number = 1, 2 * ZONE_COUNT_MIN do
    job.append_unique(zone_names, "zone-" .. number, ZONE_COUNT_MIN)
  end
  state.zones = list.map(zone_names, new_domain)
  return state
end

--- Returns the controllers in the order of placement: each after one that it has affinity to, and otherwise those with
--- the fewest choices first, or last if `is_reversed`.
local function order(controllers, is_reversed)
  local waiting = list.sort_by({ table.unpack(controllers) }, function(controller)
    local rules = controller.rules
    return rules.skips_scheduler and 0 or 1, #rules.attracts,
      rules.names.node and #rules.names.node or math.huge,
      rules.names.zone and #rules.names.zone or math.huge
  end)
  if is_reversed then
    waiting = list.map(waiting, function(_, index) return waiting[#waiting + 1 - index] end)
  end
  local ordered, placed = {}, new_domain()
  repeat
    local count = #ordered
    waiting = list.filter(waiting, function(controller)
      local rule = controller.rules.attracts[1]
      if rule and not rule.targets[controller] and count_targets(rule, placed) == 0 then
        return true
      end
      ordered[#ordered + 1], placed.counts[controller] = controller, 1
    end)
  until #ordered == count
  return table.move(waiting, 1, #waiting, #ordered + 1, ordered)
end

local function place_in_order(controllers, surging, is_reversed)
  local state, pods = new_state(controllers), {}
  for _, controller in ipairs(order(controllers, is_reversed)) do
    for _, member in ipairs(controller.setup.nodes) do
      pods[#pods + 1] = { controller = controller, role = member.role, member = member }
    end
  end
  pods[#pods + 1] = surging and { controller = surging, role = "", is_surge = true }
  -- Without constraints each pod examines one Node, so that search always succeeds.
  state.pods, state.work_max = pods, math.max(work_count, WORK_MAX) + #pods
  if not place_from(state, 1, {}) then
    local is_complete = work_count <= state.work_max
    return { zones = state.zones, pending = is_complete and state.pending or nil,
      obstacle = state.obstacle }
  end
  local nodes = {}
  for index, pod in ipairs(pods) do nodes[pod.member or pod] = state.result[index] end
  return { nodes = nodes, zones = state.zones }
end

--- Returns the number of Nodes that have pods, and the number of pods.
local function count_nodes(schedule)
  local is_used, node_count, pod_count = {}, 0, 0
  for _, node in next, schedule.nodes do
    node_count, pod_count = node_count + (is_used[node] and 0 or 1), pod_count + 1
    is_used[node] = true
  end
  return node_count, pod_count
end

--- Places all pods. On success, each pod in `setup.nodes` is a key of the result's `nodes`.
---@param controllers table[]
---@param surging? table a controller that has one more pod, of a new revision
---@return import.Schedule
function scheduler.place(controllers, surging)
  local schedule = place_in_order(controllers, surging, false)
  local node_count, pod_count = 0, 0
  if schedule.nodes and not surging then node_count, pod_count = count_nodes(schedule) end
  local is_shared = node_count < pod_count
  local reversed = (schedule.pending or is_shared) and controllers[2]
    and place_in_order(controllers, surging, true)
  if not (reversed and reversed.nodes) then return schedule end
  if is_shared then
    schedule.may_spread = count_nodes(reversed) > node_count
    return schedule
  end
  reversed.at_risk = schedule.pending
  return reversed
end

return scheduler

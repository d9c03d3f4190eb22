-- Decides on which Nodes and in which zones the pods are simulated. It reports pods that would stay Pending, and lists
-- as not judged what it would cost if pods that may share a Node or a zone did so.
local constraints = require "sim.tools.import.manifest.constraints"
local crowding = require "sim.tools.import.manifest.crowding"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local releases = require "sim.base.lua.releases"
local scenario = require "sim.tools.import.workload.scenario"
local scheduler = require "sim.tools.import.manifest.scheduler"

local placement = {}

local VOTERS_MAX = 5 -- the default of the key `voters`
local LOSSES = { "every copy of the files", "the Raft majority", "all readers", "all writers" }
local SHARING = {
  node = { "on one Node", "a required podAntiAffinity by kubernetes.io/hostname" },
  zone = { "in one zone", "a DoNotSchedule spread constraint by zone" },
}

-- ---- Scheduling ---------------------------------------------------------------------------------

local function report_pending(code, schedule)
  local rule = schedule.obstacle
  local names = rule.owner.rules.names
  rule.owner.setup:problem(code, { name = schedule.pending.name,
    rule = rule.path == "containers" and "hostPort" or rule.path:match("%a+$"),
    field = "spec.template.spec." .. rule.path,
    scope = names.node and names.node[1] and " among the allowed ones"
      or rule.level == "zone" and (" in " .. job.count(#(names.zone or schedule.zones), "zone"))
      or "" })
end

local function give_up(controller)
  job.leave_unjudged({ "placement", controller.name }, controller.pod_spec:place(),
    "The placement rules of %s have too many combinations to tell whether its pods can always be \z
    scheduled.", controller.name)
end

--- Returns a schedule of all pods. Controllers whose pods cannot be scheduled lose their constraints.
local function schedule_all(controllers)
  while true do
    local schedule = scheduler.place(controllers)
    if schedule.at_risk then
      job.leave_unjudged({ "start-order", schedule.at_risk.name },
        schedule.at_risk.pod_spec:place(), "A pod of %s can stay Pending, depending on the order \z
        in which the pods are scheduled. The simulation uses an order that works.",
        schedule.at_risk.name)
    end
    if schedule.may_spread then
      job.leave_unjudged({ "start-order", "sharing" }, nil, "Which pods share a Node depends on \z
        the order in which they are scheduled. The simulation uses one order.")
    end
    if schedule.nodes then return schedule end
    if schedule.pending then report_pending("unschedulable", schedule) end
    for _, controller in ipairs(schedule.pending and { schedule.pending } or controllers) do
      if not schedule.pending then give_up(controller) end
      controller.is_unconstrained, controller.is_pending = true, schedule.pending ~= nil
    end
  end
end

--- A Deployment whose maxUnavailable rounds to 0 deletes no pod before a new one is ready.
local function check_surge(controllers, controller)
  local rules = controller.rules
  local is_limited = rules.names.node or rules.mentions_zones or rules.attracts[1]
  if not (controller.must_surge and is_limited) or controller.is_unconstrained then return end
  local schedule = scheduler.place(controllers, controller)
  if schedule.pending then
    report_pending("surge_unschedulable", schedule)
  elseif not schedule.nodes then
    give_up(controller)
  end
end

-- ---- What the loss of a Node or zone costs ------------------------------------------------------

--- Returns the numbers of pods by role, in total, and with a volume that outlives its Node.
local function tally(members)
  local counts = { writer = 0, reader = 0, compactor = 0, all = #members, durable = 0 }
  for _, member in ipairs(members) do
    local volume = member.workload.volume
    counts[member.role] = counts[member.role] + 1
    local is_durable = volume.kind:find("Claim") and not volume.is_pinned
    counts.durable = counts.durable + (is_durable and 1 or 0)
  end
  return counts
end

--- Returns the LOSSES of a cluster without these pods. Voters are assumed to be among them wherever they may be.
local function list_losses(cluster, members)
  local all, lost, facts = cluster.counts, tally(members), cluster.facts
  local limit = (facts.all_nodes_vote or facts.only_writers_vote) and all.all or VOTERS_MAX
  local writers = math.min(all.writer, limit)
  local others = facts.only_writers_vote and 0 or math.min(all.all, limit) - writers
  local votes = math.min(lost.writer, writers) + math.min(lost.all - lost.writer, others)
  local is_lost = { lost.all == all.all and lost.durable == 0,
    votes > 0 and 2 * votes >= writers + others, lost.reader > 0 and lost.reader == all.reader,
    lost.writer > 0 and lost.writer == all.writer }
  return list.map(LOSSES, function(text, index) return is_lost[index] and text end)
end

local function describe_crowd(cluster, crowd, level)
  local names = list.map(cluster.controllers, function(controller, index)
    return crowd[index] and ("%s of %s"):format(job.count(crowd[index], "pod"), controller.name)
  end)
  local advice = ("To keep them apart, add %s that selects %s."):format(SHARING[level][2],
    names[2] and "all of them" or level == "zone" and "only these pods" or "them")
  for index in pairs(crowd) do
    local unmatched = cluster.controllers[index].rules.unmatched[level]
    if unmatched then advice = ("The selector of their %s matches no pod."):format(unmatched) end
  end
  return names[3] and job.join(names) or table.concat(names, " and "), advice
end

--- Lists each loss that a Node or zone can have, unless it is `is_covered`. A loss that needs several controllers joins
--- the item of one of them, if there is one.
local function list_sharing(cluster, level, crowds, is_covered)
  local items = {}
  for _, crowd in ipairs(crowds) do
    local members, owner = {}, nil ---@type table[], any
    for index, count in pairs(crowd) do
      local controller = cluster.controllers[index]
      if not controller.is_unconstrained then
        table.move(controller.setup.nodes, 1, count, #members + 1, members)
        owner = (not owner or items[controller] and not items[owner]) and controller or owner
      end
    end
    for _, loss in ipairs(list_losses(cluster, members)) do
      if not is_covered[loss] and not items[owner] then
        local pods, advice = describe_crowd(cluster, crowd, level)
        items[owner] = job.leave_unjudged({ "shared-" .. level, owner.name },
          owner.pod_spec:at("affinity"):place(), "%s may run %s, whose loss would cost %s. They \z
          are simulated apart. %s", pods, SHARING[level][1], loss, advice)
        items[owner].losses = { loss }
      elseif not is_covered[loss] then
        table.insert(items[owner].losses, loss)
      end
      is_covered[loss] = true
    end
  end
end

--- The simulation drains one Node at a time, which may not show that a budget is missing or allows too much.
local function list_missing_budget(cluster, controller)
  local budget = controller.budgets[1]
  local evicted = list.head(controller.setup.nodes,
    controller.budgets[2] and 0 or budget and budget.disruptions_allowed or controller.replicas)
  local losses = evicted[2] and list_losses(cluster, evicted) or {}
  if not losses[1] then return end
  local item = job.leave_unjudged({ "parallel-drain", controller.name },
    controller.spec:at("replicas"):place(),
    "%s of %s, so draining several Nodes at once could cost %s. The simulation drains one Node at \z
    a time.", budget and ("PodDisruptionBudget %s allows evicting %d pods"):format(budget.name,
      #evicted) or "No PodDisruptionBudget selects the pods", controller.name, losses[1])
  item.losses = losses
end

-- ---- The result ---------------------------------------------------------------------------------

--- Gives each Node that has pods a name that a scenario can use, and returns these Nodes.
local function name_nodes(controllers, schedule)
  local nodes, is_taken, number = {}, {}, 0
  for _, controller in ipairs(controllers) do
    for _, name in ipairs(controller.rules.names.node or {}) do is_taken[name] = true end
  end
  for _, controller in ipairs(controllers) do
    for _, member in ipairs(controller.setup.nodes) do
      local node = schedule.nodes[member]
      if not node.members then
        node.members, nodes[#nodes + 1] = {}, node
        node.label = node.name and #node.name <= 100 and node.name:match("^[%w._-]+$")
        while not node.label do
          number = number + 1
          node.label = not is_taken["node-" .. number] and "node-" .. number
        end
      end
      table.insert(node.members, member)
    end
  end
  return nodes
end

--- Returns the only Nodes that can take a replacement pod, or nil if there is always another one.
local function list_only_nodes(cluster, controller)
  local rules, own = controller.rules, cluster.schedule.nodes[controller.setup.nodes[1] or false]
  if controller.is_unconstrained or not own then return nil end
  for _, rule in ipairs(rules.attracts) do
    if rule.level == "node" and rule.targets[controller] and controller.replicas > 1
      and own.counts[controller] == controller.replicas then
      return { own.label }
    end
  end
  local labels = {}
  for _, name in ipairs(rules.names.node or {}) do
    local node = cluster.by_name[name]
    if not node then return nil end
    local conflicts = list.filter(node.pods, function(pod)
      return pod.controller ~= controller
        and scheduler.find_conflict(controller, pod.controller, "node")
    end)
    labels[#labels + 1] = (#conflicts == 0 or node.counts[controller] == 1) and node.label or nil
  end
  return labels[1] and labels
end

local function describe_workload(cluster, controller)
  local rules, only_nodes = controller.rules, list_only_nodes(cluster, controller)
  local is_apart = scheduler.find_conflict(controller, controller, "node") ~= nil
  scenario.add(controller.arguments, "podAntiAffinity", is_apart or nil)
  if only_nodes and rules.names.node
    and (#only_nodes == 1 or is_apart and #only_nodes <= controller.replicas) then
    job.leave_unjudged({ "named-nodes", controller.name },
      controller.pod_spec:at(rules.selection.path):place(), "%s has no Node to spare besides %s. \z
      The simulation replaces a lost Node within a minute, but a pod stays Pending until a Node \z
      has that name again.", controller.name, job.join(only_nodes))
  end
  local function names(level) return rules.names[level] and list.map(rules.names[level],
    function(name) return native.printable(name) end) end
  controller.placement = { name = controller.name, nodes = names("node"), zones = names("zone"),
    pods_per_node_max = controller.pods_per_node_max, is_schedulable = not controller.is_pending,
    only_nodes = only_nodes, pod_nodes = list.map(controller.setup.nodes,
      function(member) return cluster.schedule.nodes[member].label end) }
end

local function describe_nodes(cluster, nodes)
  return list.map(nodes, function(node)
    local losses = list_losses(cluster, node.members)
    for _, text in ipairs(losses) do cluster.is_covered.node[text] = true end
    if node.name then cluster.by_name[node.name] = node end
    return { name = node.label, zone = native.printable(node.zone.name), loss = losses[1],
      pods = list.map(node.members, function(member) return member.name end) }
  end)
end

local function describe_zones(cluster)
  return list.map(cluster.zones, function(zone)
    local members = list.map(zone.pods, function(pod) return pod.member end)
    local losses = list_losses(cluster, members)
    for _, text in ipairs(losses) do cluster.is_covered.zone[text] = true end
    return members[1] and { name = native.printable(zone.name), loss = losses[1] }
  end)
end

--- Sets `placement` in each controller, and returns that of the cluster. The pods must have their roles, and
--- the controllers their budgets.
---@param controllers table[]
---@return preflight.Placement
function placement.read(controllers)
  local by_document, members, mentions_zones = {}, {}, nil
  for _, controller in ipairs(controllers) do by_document[controller.document] = controller end
  for _, controller in ipairs(controllers) do
    controller.rules = constraints.read(controller, by_document)
    mentions_zones = mentions_zones or controller.replicas > 0 and controller.rules.mentions_zones
    table.move(controller.setup.nodes, 1, controller.replicas, #members + 1, members)
  end
  local schedule = schedule_all(controllers)
  local cluster = { controllers = controllers, schedule = schedule, zones = schedule.zones,
    counts = tally(members), facts = releases.by_name[controllers[1].setup.release],
    is_covered = { node = {}, zone = {} }, by_name = {} }
  local nodes = describe_nodes(cluster, name_nodes(controllers, schedule))
  local zones = mentions_zones and describe_zones(cluster) or nil
  local crowds, most = crowding.list(controllers, schedule.zones, "node")
  for index, controller in ipairs(controllers) do
    controller.pods_per_node_max = most[index] or 0
    check_surge(controllers, controller)
    describe_workload(cluster, controller)
    list_missing_budget(cluster, controller)
  end
  list_sharing(cluster, "node", crowds, cluster.is_covered.node)
  if mentions_zones then
    list_sharing(cluster, "zone", (crowding.list(controllers, schedule.zones, "zone")),
      cluster.is_covered.zone)
    job.note("assumed", "the cluster has Nodes in %d zones, and the pods are spread as evenly as \z
      their required rules allow", #schedule.zones)
  end
  return { nodes = nodes, zones = zones }
end

return placement

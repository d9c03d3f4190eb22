-- Plans the operations of `replisim check`: their steps, their limits, and what the manifests alone show.
local cap = require "sim.tools.check.model.cap"
local flushes = require "sim.tools.check.model.flushes"
local format = require "sim.base.lua.format"
local items = require "sim.tools.check.model.items"
local list = require "sim.base.lua.list"
local loss = require "sim.tools.check.model.loss"
local native = require "sim.tools.check.model.native"
local patch = require "sim.tools.check.model.patch"
local release_change = require "sim.tools.check.runs.release_change"
local releases = require "sim.base.lua.releases"
local rollout = require "sim.tools.check.runs.rollout"
local scenario = require "sim.tools.check.runs.scenario"
local steps = require "sim.tools.import.manifest.steps"

local operations = {}

---@class preflight.Operation
---@field name string such as "rolling-restart"; the name of the scenario, and the value for --only
---@field title string such as "rolling restart"
---@field about string a sentence that says what happens
---@field opening string begins the sentences of its symptoms, as in "In a rolling restart"
---@field is_planned boolean an operator chose to do it, so it may lose no file
---@field limits table<string, number> seconds by measure of --at-most; an excused one is absent
---@field file_limits table<string, integer> by measure of --at-most
---@field variants integer seeds that are equal modulo this number hit the same pod
---@field symptoms preflight.Symptom[] those that the manifests alone show
---@field text? string the scenario; absent if nothing is to be run
---@field draft? preflight.Draft what `text` was written from
---@field reads_all_data? boolean a pod may copy or verify all files, so the operation takes longer with more data
---@field is_upgrade? boolean it applies the manifests of --to
---@field refills? integer how many pods may do so in turn
---@field load? preflight.Load that of the check, after its cap; absent if nothing is to be run
---@field is_standalone? boolean clustering is off throughout
---@field is_trial? boolean see preflight.Draft
---@field skipped? string why the operation does not apply to these manifests

--- Unavoidable downtime is allowed in addition to a limit that is at least the default.
local DEFAULT_LIMITS_S = { incomplete = 10, no_reader = 5, no_writer = 5, no_leader = 10 }
--- These measures are judged only if --at-most names them.
local IS_OPTIONAL = list.set_of "visible.p50 visible.p90 visible.p99 visible.max"
--- The duration of a partition, of a Node's reboot, and from the failure of a Node to its removal.
local FAULT_S = 60
--- With its default settings, Arc replaces a failed primary writer within 35 s, after an election if that one led.
local FAILOVER_S = 40
--- After a partition, a writer needs the leader's log, 2 s of steady contact, and a heartbeat of the primary.
local REJOIN_S = 10

--- Returns true if clients use the pod, but not all pods of its workload.
local function is_singled_out(workload, pod)
  for _, routes in ipairs { workload.write_routes or {}, workload.query_routes or {} } do
    for _, route in ipairs(routes) do
      for _, name in ipairs(#route.backends < #workload.pods and route.backends or {}) do
        if name == "pod/" .. pod.name then return true end
      end
    end
  end
  return false
end

--- Returns the `workload` and `index` of the first pod of each workload and role, beginning with the first writer,
--- which leads and has founded the cluster. Then come the last pods of the kinds that have several, and those that a
--- Service singles out.
local function list_targets(model)
  local firsts, lasts = {}, {}
  for _, workload in ipairs(model.workloads) do
    local pods = workload.pods
    for index, pod in ipairs(pods) do
      local target = { workload = workload, index = index }
      if index == 1 or pods[index - 1].role ~= pod.role then
        table.insert(firsts, pod.id == "writer-1" and 1 or #firsts + 1, target)
      elseif index == #pods or pods[index + 1].role ~= pod.role
        or is_singled_out(workload, pod) then
        lasts[#lasts + 1] = target
      end
    end
  end
  return table.move(lasts, 1, #lasts, #firsts + 1, firsts)
end

--- Returns an argument of op:pod for each target.
local function choose_targets(model)
  return list.map(list_targets(model), function(target)
    return ("{ %s, %d }"):format(steps.quote(target.workload.name), target.index - 1)
  end)
end

--- Returns a draft whose steps act on `target`, which the seed selects.
local function for_one_target(targets, text)
  return { variants = #targets,
    steps = ("local target = op:choose{ %s }\n%s"):format(table.concat(targets, ", "), text) }
end

local CRASH = [[
for index, target in ipairs{ %s } do
  if index > 1 then op:next_step() end
  c:step("kill", op:pod(target))
  op:pod(target):kill{ host = false }
end]]

local function draft_crash(context)
  local targets = choose_targets(context.model)
  return { keeps_pods = true, step_count = #targets,
    steps = CRASH:format(table.concat(targets, ", ")) }
end

--- Drains the Nodes of one workload in a row, so that only a budget keeps its pods from being down together. The
--- writers come last, right after other pods that may vote.
local function draft_drain(context)
  local names, is_listed = {}, {}
  local workloads = list.sort_by({ table.unpack(context.model.workloads) },
    function(workload) return workload.role == "writer" and 1 or 0 end)
  for _, workload in ipairs(workloads) do
    for _, name in ipairs(workload.placement.pod_nodes) do
      names[#names + 1], is_listed[name] = not is_listed[name] and name or nil, true
    end
  end
  return { nodes = "limited",
    steps = ("op:drain_nodes(%s, %d)"):format(steps.list(names), FAULT_S) }
end

--- Returns the Nodes that node-loss hits: each that has several pods, the most costly first, and those of the targets.
local function choose_nodes(model)
  local shared = list.filter(model.placement.nodes, function(node) return #node.pods > 1 end)
  local names, is_listed = {}, {}
  local function add(name)
    names[#names + 1], is_listed[name] = not is_listed[name] and steps.quote(name) or nil, true
  end
  list.sort_by(shared, function(node) return node.loss and 0 or 1, -#node.pods end)
  for _, node in ipairs(shared) do add(node.name) end
  for _, target in ipairs(list_targets(model)) do
    add(target.workload.placement.pod_nodes[target.index])
  end
  return names
end

local function draft_node_loss(context)
  local draft = for_one_target(choose_nodes(context.model),
    ("op:replace_node(target, %d)"):format(FAULT_S))
  local gated
  for _, workload in ipairs(context.model.workloads) do
    local is_better = not gated or workload.role == "reader" and gated.role ~= "reader"
    if is_better and workload.role ~= "compactor" and workload.replicas > 0
      and loss.has_query_gate(workload) then
      gated = workload
    end
  end
  if gated then
    draft.steps = ("%s\nop:restart_after_loss(%s)"):format(draft.steps, steps.set(gated))
  end
  draft.nodes = "placed"
  return draft
end

--- Each seed hits one zone, the most costly first.
local function draft_zone_loss(context)
  local placement = context.model.placement
  if not placement.zones then
    return nil, "no topology spread constraint, affinity or node selector mentions zones"
  end
  local zones = list.sort_by({ table.unpack(placement.zones) },
    function(zone) return zone.loss and 0 or 1 end)
  local draft = for_one_target(list.map(zones, function(zone)
    local names = list.map(placement.nodes,
      function(node) return node.zone == zone.name and node.name end)
    return ("{ zone = %s, nodes = %s }"):format(steps.quote(zone.name), steps.list(names))
  end), ("op:cut_power(target.zone, target.nodes, %d)"):format(FAULT_S))
  draft.nodes = "placed"
  return draft
end

local PARTITION = [[
c:step("cut off", op:pod(target))
c.net:isolate(op:pod(target))
c:sleep(%d)
c:step("reconnect")
c.net:heal()]]

local function draft_partition(context)
  if context.model.pod_count == 1 then return nil, "there is only one pod" end
  local draft = for_one_target(choose_targets(context.model), PARTITION:format(FAULT_S))
  draft.keeps_pods = true
  return draft
end

local SCALE = [[
local replicas = target:status().replicas
c:step("scale to " .. replicas + 1)
target:scale(replicas + 1, { wait = false })
op:next_step()
c:step("scale to " .. replicas)
target:scale(replicas, { wait = false })]]

local function draft_scale(context)
  local targets = {}
  for _, workload in ipairs(context.model.workloads) do
    local is_reader = workload.role == "reader"
    if (is_reader or workload.role == "writer" and workload.replicas > 1)
      and context.model.pod_count > 1 and workload.volume.kind ~= "persistentVolumeClaim" then
      table.insert(targets, is_reader and 1 or #targets + 1, workload)
    end
  end
  if #targets == 0 then return nil, "there are neither readers nor several writers to scale" end
  local draft = for_one_target(list.map(targets, steps.set), SCALE)
  draft.step_count = 2
  draft.scaled = list.map(targets, function(workload) return workload.name end)
  return draft
end

local DELETE_ALL = [[
c:step("delete all pods")
for _, node in ipairs(c:nodes{ up = true }) do assert(node:delete_pod()) end]]

local function draft_delete_all() return { steps = DELETE_ALL } end

--- `forced` has the seconds of each outage that the operation itself causes in any cluster. With `refills`, a pod may
--- have to copy all files before it can answer. `cuts_power` decides which losses a setting can prevent. An
--- operation that `is_optional` is listed as skipped only if --only names it. One that `is_upgrade` applies the
--- manifests of --to. One that `has_two_parts`, such as a rollout and its roll-back, gets the limits for each of them.
--- Where only the primary takes writes, no setting keeps writes from being refused for `fenced_s`.
local OPERATIONS = {
  { name = "rolling-restart", title = "rolling restart", opening = "In a rolling restart",
    about = "All workloads replace their pods at the same time, as in `helm upgrade`.",
    draft = rollout.draft_restart, is_planned = true },
  { name = "pod-crash", title = "pod crash", opening = "After a container crashes",
    about = "Containers of each kind are killed one after another, beginning with the leader.",
    draft = draft_crash, fenced_s = FAILOVER_S },
  { name = "node-drain", title = "node drain", opening = "When the Nodes are drained",
    about = "Each Node is drained as soon as the one before it is empty.",
    draft = draft_drain, is_planned = true },
  { name = "node-loss", title = "node loss", opening = "After the loss of a Node",
    about = "A Node fails with its local disks, and is replaced a minute later.",
    draft = draft_node_loss, refills = true, cuts_power = true, fenced_s = FAILOVER_S },
  { name = "zone-loss", title = "zone loss", opening = "When a zone is down for a minute",
    about = "All Nodes of one zone lose power, and return a minute later with their disks.",
    draft = draft_zone_loss, cuts_power = true, is_optional = true, fenced_s = FAILOVER_S },
  { name = "partition", title = "partition", opening = "When a pod is cut off for a minute",
    about = "A pod cannot reach its peers for a minute, while clients and probes still reach it.",
    draft = draft_partition, forced = { incomplete = FAULT_S }, keeps_processes = true,
    fenced_s = FAULT_S + REJOIN_S },
  { name = "scale", title = "scale out and in", opening = "When %s gains a pod and loses it again",
    about = "A workload gets one more replica, and loses it again.",
    draft = draft_scale, is_planned = true, adds_pods = true },
  { name = "delete-all", title = "delete all pods", opening = "After all pods are deleted",
    about = "All pods are deleted at once, with their grace periods.", draft = draft_delete_all,
    is_planned = true,
    forced = { no_reader = math.huge, no_writer = math.huge, no_leader = math.huge } },
  { name = "upgrade", title = "upgrade", opening = "In the change to the new manifests",
    about = "The manifests of --to are applied.", draft = release_change.draft_upgrade,
    is_planned = true, adds_pods = true, is_upgrade = true },
  { name = "upgrade-fault", title = "upgrade, fault",
    opening = "When the leader fails in the middle of the upgrade",
    about = "While old and new writers run together, the leader loses power for a minute, crashes \z
      or is drained. Then the upgrade continues.", draft = release_change.draft_fault,
    cuts_power = true, adds_pods = true, is_upgrade = true, is_optional = true,
    has_two_parts = true, fenced_s = FAILOVER_S },
  { name = "upgrade-pause", title = "upgrade, pause",
    about = "A partition keeps one pod on the old release, while it and the other pods are \z
      deleted in turn.",
    draft = release_change.draft_pause, is_upgrade = true, is_optional = true },
  { name = "rollback-midway", title = "roll-back, midway",
    opening = "In a roll-back before the last old pod has stopped",
    about = "The old manifests are applied again while one old pod is left.",
    draft = release_change.draft_rollback_midway, is_planned = true, adds_pods = true,
    is_upgrade = true, is_optional = true, has_two_parts = true },
  { name = "rollback", title = "roll-back", opening = "In a roll-back after the upgrade",
    about = "The old manifests are applied again 30 s after the rollout has completed.",
    draft = release_change.draft_rollback, is_planned = true, adds_pods = true,
    is_upgrade = true, is_optional = true, has_two_parts = true },
  { name = "rollback-late", title = "roll-back, late",
    about = "The old manifests are applied again after the new pods have restarted once.",
    draft = release_change.draft_rollback_late, is_upgrade = true, is_optional = true },
}

operations.NAMES = list.map(OPERATIONS, function(row) return row.name end)
--- The names of the operations that need --to, and the same as a set.
operations.UPGRADES = list.map(OPERATIONS, function(row) return row.is_upgrade and row.name end)
operations.IS_UPGRADE = {}
for _, name in ipairs(operations.UPGRADES) do operations.IS_UPGRADE[name] = true end

--- Returns true if only the primary takes writes in some pods of the operation.
local function fences_writes(context, row)
  for _, model in ipairs { context.model, row.is_upgrade and context.target or nil } do
    for _, workload in ipairs(model.workloads) do
      if releases.ingest(workload.exact_release or workload.release).fences_writes then
        return true
      end
    end
  end
  return false
end

--- Returns true if clustering is off in all pods of the operation, or of every operation.
local function is_standalone(context, row)
  local target = (not row or row.is_upgrade) and context.target or context.model
  return context.model.is_standalone and target.is_standalone
end

--- Returns the seconds that --at-most or the defaults allow, by measure.
---@param context preflight.Context
---@param row? table an element of OPERATIONS; by default all of them
---@return table<string, number>
function operations.base_limits(context, row)
  local limits = list.copy(DEFAULT_LIMITS_S)
  for kind, limit in pairs(context.limits) do
    if limits[kind] or IS_OPTIONAL[kind] then limits[kind] = limit.amount end
  end
  if is_standalone(context, row) then limits.no_leader = nil end
  return limits
end

--- Returns the numbers of pods by which downtime is unavoidable. Fewer replicas than were declared, or than the
--- baseline had, never make a check easier.
local function judged_counts(context)
  local counts = {}
  for role, count in pairs(context.model.counts) do
    counts[role] = math.max(count, (context.model.declared_counts or {})[role] or 0,
      (context.baseline_counts or {})[role] or 0)
  end
  return counts
end

--- Returns an item that is not judged for each role with a single pod, whose downtime the limits excuse.
---@param context preflight.Context
---@return import.Unjudged[]
function operations.list_single_pods(context)
  local counts, limits, found = judged_counts(context), operations.base_limits(context), {}
  for role, kind in pairs { reader = "no_reader", writer = "no_writer" } do
    if counts[role .. "s"] == 1 and limits[kind] >= DEFAULT_LIMITS_S[kind] then
      found[#found + 1] = { name = "single-" .. role, text = ("There is only one %s, so each \z
        restart or failure of it is an outage, which is tolerated. Add a replica, or judge that \z
        with --at-most %s=0s."):format(role, kind) }
    end
  end
  return found
end

--- Returns the limits on outages. They also allow for the absence of a pod that has no substitute, unless the user asks
--- for less than the default.
local function limit_outages(context, row)
  local counts, limits = judged_counts(context), {}
  local absence_s = FAULT_S + scenario.replacement_s(context, row.is_upgrade)
  local has_one_reader = (counts.readers > 0 and counts.readers or counts.writers) == 1
  local has_one_leader = counts.writers + counts.readers + counts.compactors == 1
    or counts.writers == 1 and not releases.by_name[context.model.release].manages_votes
  local alone_s = {
    no_reader = has_one_reader and (row.refills and math.huge or absence_s),
    no_writer = counts.writers == 1 and (row.refills and math.huge or absence_s)
      or fences_writes(context, row) and row.fenced_s,
    no_leader = has_one_leader and absence_s,
  }
  for kind, limit_s in pairs(operations.base_limits(context, row)) do
    local default_s = DEFAULT_LIMITS_S[kind] or 0
    limit_s = limit_s + (limit_s >= default_s and alone_s[kind] or 0)
      + (row.forced and row.forced[kind] or 0)
    limits[kind] = limit_s < math.huge and limit_s * (row.has_two_parts and 2 or 1) or nil
  end
  return limits
end

local function limit_files(context, row)
  local model = row.is_upgrade and context.target or context.model
  local is_alone = model.pod_count == 1 and not model.workloads[1].is_replicating
  local function given(measure)
    return context.limits[measure] and math.floor(context.limits[measure].amount)
  end
  return {
    lost = given("lost") or row.is_planned and 0
      or loss.is_preventable(context.model, row.cuts_power) and (given("avoidable_loss") or 0)
      or nil,
    avoidable_loss = given("avoidable_loss") or given("lost") or 0,
    -- A pod without replication or peers reads its own volume, so it needs no registration.
    unregistered = given("unregistered") or not is_alone and 0 or nil,
  }
end

local function volume_line(object, volume)
  for index, claim in ipairs(object.value.spec.volumeClaimTemplates or {}) do
    if claim.metadata and claim.metadata.name == volume.name then
      return native.line_of(object,
        ("spec.volumeClaimTemplates.%d.spec.resources.requests.storage"):format(index))
    end
  end
  return native.line_of(object, "spec.template.spec.volumes")
end

--- Returns the symptoms that need no run: pods that would not start, and volumes that are too small.
local function inspect_manifests(model, load, operation_name)
  local symptoms = items.list_failures(model, "start", operation_name)
  local function add(kind, id_suffix, symptom)
    symptom.id = ("%s/%s/%s%s"):format(operation_name, kind, symptom.workload, id_suffix)
    symptom.operation, symptom.kind = operation_name, kind
    symptom.is_failure, symptom.failed_seeds = true, {}
    symptoms[#symptoms + 1] = symptom
  end
  for _, problem in ipairs(model.problems) do
    if model.pod_count > 1 or not problem.spares_one_pod then
      add("cannot_start", "/" .. problem.id, {
        workload = problem.workload, file = problem.file, line = problem.line,
        advice = problem.remedy, full_id = problem.full_id,
        sentence = problem.sentence
          or ("The pods of %s would not work as configured."):format(problem.workload),
        cause = (problem.text:gsub("^%l", string.upper)),
      })
      symptoms[#symptoms].workload = problem.meant_workload or problem.workload
    end
  end
  local needed_bytes = load.data_bytes + load.ingest_bytes
    + (flushes.of(model, load).merges.is_simulated and scenario.MERGE_INPUTS * load.file_bytes or 0)
  for _, workload in ipairs(model.workloads) do
    local object, volume = model.objects[workload.object], workload.volume
    if workload.replicas > 0 and volume.bytes and volume.bytes < needed_bytes then
      add("no_room", "", {
        workload = workload.name, file = object.file, line = volume_line(object, volume),
        cause = ("The %s is %s."):format(volume.limited_by and "limit on " .. volume.limited_by
          or "size of the volume", format.bytes(volume.bytes)),
        sentence = ("The volumes of %s hold %s, which is too little for %s of data and new files.")
          :format(workload.name, format.bytes(volume.bytes), format.bytes(load.data_bytes)),
      })
    end
  end
  return symptoms
end

local function may_read_all_data(context, row, draft)
  if row.adds_pods then return true end
  for _, workload in ipairs(context.model.workloads) do
    local volume = workload.volume
    local keeps_volume = volume.kind:find("Claim") and not (volume.is_pinned and row.cuts_power)
    if releases.by_name[workload.release].verifies_files and not row.keeps_processes
      or not (keeps_volume or draft.keeps_pods) then
      return true
    end
  end
  return false
end

--- Returns how many pods may copy or verify all data in turn.
local function count_refills(context, operation)
  local old, new = context.model, context.target
  if not operation.reads_all_data then return 0 end
  if not operation.is_upgrade then return math.max(cap.count_refills(old), 1) end
  local has_new_pods = list.filter(new.workloads, function(workload)
    local before = select(2, patch.find(old.workloads, "name", workload.name))
    return workload.replicas > (before and before.replicas or 0)
  end)[1]
  local may_add_one = has_new_pods or scenario.starts_hashing(context)
    or operation.name == "upgrade-fault"
  return math.max(cap.count_refills(old), cap.count_refills(new), may_add_one and 1 or 0)
end

--- Sets the load of an operation, and its limits.
local function set_conditions(context, operation, row, draft)
  if draft then
    operation.reads_all_data = may_read_all_data(context, row, draft)
    operation.refills = count_refills(context, operation)
    operation.load = cap.load_of(context, operation, scenario.count_small_files(context, operation))
  end
  if not operation.is_trial then
    operation.limits = limit_outages(list.copy(context, { load = operation.load }), row)
    operation.file_limits = limit_files(context, row)
  end
  operation.is_standalone = is_standalone(context, row)
  if operation.is_standalone then operation.file_limits.unregistered = nil end
end

local function new_operation(row, symptoms)
  return {
    name = row.name, title = row.title, about = row.about, opening = row.opening,
    is_planned = row.is_planned or false, is_upgrade = row.is_upgrade, symptoms = symptoms,
    limits = {}, file_limits = {}, variants = 1,
  }
end

--- Returns the operations that `context.only` selects, or nil and an error. Run those that have a `text`, and judge
--- all of them. If the manifests alone show symptoms, the operation "start" comes first and has them.
---@param context preflight.Context
---@return preflight.Operation[]?, string?
function operations.plan(context)
  for measure in pairs(context.limits) do
    if not (DEFAULT_LIMITS_S[measure] or IS_OPTIONAL[measure]
      or limit_files(context, {})[measure]) then
      return nil, ("--at-most: check judges incomplete, no_reader, no_writer, no_leader, \z
        visible.*, lost, avoidable_loss and unregistered, but not %s"):format(measure)
    end
  end
  local is_selected = {}
  for _, name in ipairs(context.only or operations.NAMES) do
    is_selected[name] = not operations.IS_UPGRADE[name] or context.target ~= nil
  end
  local start = new_operation({ name = "start", title = "start as configured" },
    inspect_manifests(context.model, context.load, "start"))
  for _, symptom in ipairs(context.list_lost_safeguards and context:list_lost_safeguards() or {}) do
    table.insert(start.symptoms, symptom)
  end
  local planned = { #start.symptoms > 0 and start or nil }
  for _, row in ipairs(OPERATIONS) do
    if is_selected[row.name] then
      local is_upgrade = row.name == "upgrade"
      local operation = new_operation(row,
        is_upgrade and inspect_manifests(context.target, context.load, row.name)
          or items.list_failures(context.model, row.name))
      local draft, why = row.draft(context)
      if is_upgrade and not draft then return nil, "--to: " .. why end
      for _, symptom in ipairs(draft and draft.symptoms or {}) do
        table.insert(operation.symptoms, symptom)
      end
      operation.is_trial = draft and draft.is_trial
      set_conditions(context, operation, row, draft)
      operation.text, operation.skipped = draft and scenario.write(context, operation, draft), why
      operation.draft = draft
      operation.variants = draft and draft.variants or 1
      planned[#planned + 1] = (draft or context.only or not row.is_optional) and operation or nil
    end
  end
  return planned
end

return operations

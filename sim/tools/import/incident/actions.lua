-- Follows each member through its steps, and decides what they do to its node. Events have gaps: a container that
-- starts while it seems to be running must have exited, and that exit becomes an estimated step.
--
-- A step without an `action` becomes a comment, and one with the action "omit" is dropped; write.lua lists the others.
-- A step may also get:
--   delay_ms     an offset that orders one node's steps within the same second
--   span_s       a stop's grace period, or an isolation's duration if it ends
--   predecessor  the member whose volume a pod with a new name takes
--   remark       extra text for the step's comment
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local roles = require "sim.tools.import.workload.roles"
local scenario = require "sim.tools.import.workload.scenario"
local steps = require "sim.tools.import.incident.steps"

local actions = {}

local ORDER_MS = 100 -- the gap between two scenario calls on one node within the same second
local GRACE_MIN_S = 2 -- the minimum grace period that the kubelet grants after a preStop hook
local RESTART_S = 1 -- the time to restart after a first crash, which has no back-off
local IS_HOST_STEP = { host_lost = true, rebooted = true, host_back = true }

--- The state of one member's node at the current step.
---@class import.NodeState
---@field incident table
---@field member table
---@field index integer the current step
---@field count integer the number of steps from events
---@field pod table the Kubernetes pod that the node currently simulates
---@field ran_in table the pod in which the node last started
---@field isolation? table the step of an isolation that has not ended
---@field deletion? table the step that deletes `pod`
---@field stopped_s? integer when the grace period of the last stop ends
---@field last_ms integer the time of the last scenario call on this node
---@field exists boolean the simulation has the node
---@field is_running boolean
---@field is_stopping? boolean
---@field is_new_pod? boolean

local function set_action(node, step, action)
  step.action, step.delay_ms = action, math.max(0, node.last_ms + ORDER_MS - step.time_s * 1000)
  node.last_ms = steps.time_ms(step)
end

local function add_inferred(node, step_type, reason, time_s)
  return steps.add(node.incident, { time_s = math.max(time_s, node.last_ms // 1000),
    type = step_type, reason = reason, object = node.pod, is_estimated = true })
end

local function end_isolation(node, time_s)
  if node.isolation then node.isolation.span_s = math.max(1, time_s - node.isolation.time_s) end
  node.isolation = nil
end

-- Ends

--- Returns when the preStop hook that begins with the step ends, or nil if the next process starts before that.
local function hook_end_s(node, step, hook_s)
  for index = node.index + 1, node.count do
    local later = node.member.steps[index]
    if later.time_s >= step.time_s + hook_s then break end
    if later.type == "started" then return later.is_estimated and step.time_s or nil end
    if later.object == step.object and not later.is_estimated
      and (later.type == "exited" or later.reason == "FailedPreStopHook") then
      return later.time_s
    end
  end
  return step.time_s + hook_s
end

local function hook_duration_s(node, step, facts, grace_s)
  -- An inferred stop already has its latest possible time, so no preStop delay is added to it.
  if not (facts and facts.has_pre_stop and node.is_running)
    or step ~= node.member.steps[node.index] then
    return 0
  end
  if not facts.pre_stop_s then
    job.note_about("assumed", node.member.workload.name,
      "the preStop hook is not a sleep, and is assumed to take no time")
  end
  return math.min(facts.pre_stop_s or 0, grace_s)
end

--- A `Killing` event starts the preStop hook. SIGTERM follows the hook, with the remaining grace period. Returns the
--- step that stops the node.
local function stop_gracefully(node, step)
  local facts = step.object.facts or node.member.workload.facts
  local grace_s = step.type == "evicted" and 0 or facts and facts.grace_s or steps.GRACE_S
  local hook_s = hook_duration_s(node, step, facts, grace_s)
  local signal_s = hook_s == 0 and step.time_s or hook_end_s(node, step, hook_s)
  node.is_running, node.is_stopping = false, true
  if not signal_s then
    step.remark = (", no SIGTERM: it would come after preStop at %s with %s of grace, which is "
      .. "after the next start"):format(native.format_time(step.time_s + hook_s):match("T(.*)Z"),
      scenario.duration(math.max(GRACE_MIN_S, grace_s - hook_s) * 1000))
    job.note_about("assumed", node.member.name,
      "a process is killed without SIGTERM, since the next one starts before its preStop hook ends")
    return step
  end
  if signal_s > step.time_s then
    local is_estimated = step.is_estimated
    grace_s = math.max(GRACE_MIN_S, grace_s - (signal_s - step.time_s))
    step = add_inferred(node, step.type, "SIGTERM after preStop", signal_s)
    step.is_estimated = is_estimated
  end
  step.span_s, node.stopped_s = grace_s, signal_s + grace_s
  set_action(node, step, "stop")
  return step
end

local function delete_pod(node, step)
  if node.deletion or not node.exists or node.is_new_pod then return end
  local is_permanent = not node.member.ordinal and node.member.workload.storage ~= "claim"
  node.deletion = (node.is_running or is_permanent) and stop_gracefully(node, step) or step
end

--- Returns the next step that starts or ends a container, if it belongs to the same pod as `step`.
local function next_start_or_exit(node, step)
  for index = node.index + 1, node.count do
    local later = node.member.steps[index]
    if later.type == "started" or steps.IS_EXIT[later.type] then
      return later.object == step.object and later or nil
    end
  end
end

--- When both steps report the same container exit, returns true if the later one should be replayed instead. A BackOff
--- event never replaces a Killing event, because it does not give the cause of the exit.
local function is_better_exit(later, step)
  return later and steps.IS_EXIT[later.type] and not later.is_estimated and not later.is_late
    and (step.type ~= "probe_killed" or later.type ~= "back_off")
end

local function handle_exit(node, step)
  local later = next_start_or_exit(node, step)
  if step.is_estimated and (not node.is_running or is_better_exit(later, step)) then
    step.action = "omit"
  elseif not node.is_running then
    return
  elseif step.type == "back_off" and later and later.is_estimated
    and later.type == "probe_killed" then
    stop_gracefully(node, add_inferred(node, later.type, later.reason, step.time_s))
  elseif step.type == "probe_killed" then
    stop_gracefully(node, step)
  else
    step.is_estimated, node.is_running = step.is_estimated or step.is_late, false
    set_action(node, step, "crash")
  end
end

-- Starts

--- Moves the node to the step's pod. If the old pod was isolated, it keeps running until the new pod starts.
local function switch_pod(node, step)
  if node.is_running and not node.isolation then
    stop_gracefully(node, add_inferred(node, "stopped", "deleted", step.time_s))
  end
  node.pod, node.deletion, node.is_new_pod = step.object, nil, true
end

local function is_volume_lost(node)
  local storage, from, to = node.member.workload.storage, node.ran_in.host, node.pod.host
  return storage == "ephemeral" or storage == "host_path" and from and to and from ~= to
end

local function start_or_replace(node, step)
  if not node.exists then
    set_action(node, step, "add")
  elseif node.is_new_pod then
    set_action(node, step, is_volume_lost(node) and "replace_empty" or "replace")
  else
    set_action(node, step, node.is_stopping and "restart" or "start")
  end
  end_isolation(node, step.time_s)
  node.exists, node.is_running, node.is_stopping, node.is_new_pod = true, true, false, false
  node.deletion, node.ran_in = nil, node.pod
end

local function handle_start(node, step)
  if step.object ~= node.pod or node.deletion and step.object.is_ambiguous then
    switch_pod(node, step)
  end
  if node.is_running and not node.is_new_pod then
    set_action(node, add_inferred(node, "exited", "exited", step.time_s - RESTART_S), "crash")
  end
  start_or_replace(node, step)
end

-- Members

local function handle_host_step(node, step)
  step.action = "omit" -- The host's own step already reports this event.
  if step.object ~= node.pod or node.is_new_pod then return end
  if step.type == "host_back" then
    end_isolation(node, step.time_s)
  elseif node.is_running and step.type == "rebooted" and node.isolation then
    -- A reboot shows in hindsight that an unreachable host was powered off.
    node.isolation.action = "power_off"
    node.isolation, node.is_running = nil, false
  elseif node.is_running and step.type == "rebooted" then
    step.is_estimated, node.is_running = true, false
    set_action(node, step, "power_off")
  elseif node.is_running and not node.isolation then
    set_action(node, step, "isolate")
    node.isolation = step
  end
end

local function handle_step(node, step)
  local is_old_pod = step.object.rank < node.pod.rank
  if IS_HOST_STEP[step.type] then
    handle_host_step(node, step)
  elseif step.type == "scheduled" and not is_old_pod then
    switch_pod(node, step)
  elseif step.type == "started" and not is_old_pod then
    handle_start(node, step)
  elseif step.object ~= node.pod then
    return
  elseif steps.IS_EXIT[step.type] then
    handle_exit(node, step)
  elseif step.type == "stopped" or step.type == "evicted" then
    delete_pod(node, step)
  elseif step.type ~= "context" and node.exists then
    step.action = "compare"
    -- Only the host's kubelet can report that a pod is ready.
    if step.type == "ready" then end_isolation(node, step.time_s) end
  end
end

--- Within one second a container's exit sorts before its start. Swaps them if the container was not running.
local function move_start_before_exit(node)
  local list = node.member.steps
  local step = list[node.index]
  if node.is_running or node.is_stopping or step.type ~= "exited" or step.is_estimated then
    return
  end
  for index = node.index + 1, node.count do
    if list[index].time_s ~= step.time_s then return end
    if list[index].type == "started" then
      list[node.index], list[index] = list[index], step
      return
    end
  end
end

--- A pod that is down when the events end comes back, so that the run shows whether the cluster recovers. One that was
--- deleted stays away, unless its StatefulSet still has its ordinal. Returns true if the node exists in the end.
local function finish(node, has_higher)
  local member, deletion = node.member, node.deletion
  local is_wanted = not deletion or node.pod.rank < #member.pods or member.ordinal == 0
    or member.ordinal and has_higher
  if not is_wanted and deletion.action == "stop" and member.workload.storage ~= "claim" then
    deletion.action = "retire"
  end
  if node.exists and not node.is_running and is_wanted then
    node.is_new_pod = node.is_new_pod or deletion ~= nil
    -- Restart only after the stop's whole grace period, so that the scenario does not invent a kill.
    local back_s = math.max(node.incident.end_s + steps.BACK_OFF_S,
      node.is_stopping and node.stopped_s or 0)
    start_or_replace(node, add_inferred(node, "recovered", "returns", back_s))
  end
  return node.exists and is_wanted
end

--- `has_higher` is true if a member with a higher ordinal still exists after the incident.
local function follow_member(incident, member, has_higher)
  local first = member.pods[1]
  if not first then return true end
  -- Pods that were replaced before the incident do not matter.
  for _, pod in ipairs(member.pods) do
    if pod.first_s < incident.since_s then first = pod end
  end
  ---@type import.NodeState
  local node = { incident = incident, member = member, index = 0, count = #member.steps,
    pod = first, ran_in = first, last_ms = 0, exists = member.is_initial,
    is_running = member.is_initial }
  for index = 1, node.count do
    node.index = index
    move_start_before_exit(node)
    handle_step(node, member.steps[index])
  end
  return finish(node, has_higher)
end

-- All steps

--- If a Deployment has a PersistentVolumeClaim, each new pod takes it over from a deleted pod.
local function hand_over_claims(all_steps)
  local last_start_ms, holders = {}, {}
  for _, step in ipairs(all_steps) do
    if step.type == "started" then last_start_ms[step.object.member] = steps.time_ms(step) end
  end
  for _, step in ipairs(all_steps) do
    local member = step.object.member
    if member and not member.ordinal and member.workload.storage == "claim" then
      local holder = holders[member.workload]
      if step.action == "stop" and step.type ~= "probe_killed"
        and (last_start_ms[member] or 0) <= steps.time_ms(step) then
        holders[member.workload] = member
      elseif step.action == "add" and holder and holder.role == member.role then
        step.action, step.predecessor, holders[member.workload] = "succeed", holder, nil
      end
    end
  end
end

--- Numbers the nodes as the simulator does: by role, in the order in which they start.
local function assign_node_ids(incident)
  local later_counts = setmetatable({}, { __index = incident.cluster.counts })
  for _, member in ipairs(incident.members) do
    if member.is_initial then
      roles.assign_id(member, incident.cluster.counts)
      table.insert(incident.nodes, member)
      table.insert(member.workload.setup.nodes, member)
    end
  end
  for _, step in ipairs(incident.steps) do
    if step.action == "add" or step.action == "succeed" then
      roles.assign_id(step.object.member, later_counts)
      table.insert(incident.nodes, step.object.member)
    end
  end
end

---@param incident table
function actions.decide(incident)
  local first_s, last_s = incident.until_s, incident.since_s
  for _, step in ipairs(incident.steps) do
    first_s, last_s = math.min(first_s, step.time_s), math.max(last_s, step.time_s)
  end
  incident.begin_s, incident.end_s = first_s - steps.LEAD_S, math.max(first_s, last_s)
  for index = #incident.workloads, 1, -1 do
    local members, has_higher = incident.workloads[index].members, false
    for row = #members, 1, -1 do
      has_higher = follow_member(incident, members[row], has_higher) or has_higher
    end
  end
  steps.sort(incident.steps)
  hand_over_claims(incident.steps)
  assign_node_ids(incident)
end

return actions

-- Follows each member through its steps, and decides what they do to its node. Events have gaps: a container that
-- starts while it seems to run must have ended unnoticed, and that end becomes an estimated step.
local Job = require "sim.import.job"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"
local native = require "sim.import.native"
local source = require "sim.import.source"

local IS_EXIT = model.IS_EXIT
local IS_OF_HOST = list.set "host_lost rebooted host_back"
local ACTION_GAP_MS = 100 -- separates two actions on one node within the same second
local GRACE_MIN_S = 2 -- The kubelet grants this much after a preStop hook.
local FIRST_RESTART_S = 1 -- the time from a first crash to the next start

---@class import.NodeState The state of one member's node while its steps are followed.
---@field incident import.Incident
---@field member import.Member
---@field steps import.Step[] only those that come from events
---@field index integer the position of the current step
---@field pod import.Object the pod that the node stands for now
---@field last_started import.Object the pod of the last start
---@field isolation import.Step? an isolation that has not ended
---@field deletion import.Step? that of `pod`
---@field stopped_s integer when the grace period of the last stop ends
---@field last_ms integer the time of the last action
---@field exists boolean the scenario has the node already
---@field is_running boolean
---@field is_stopping boolean?
---@field is_new_pod boolean? `pod` has not started yet

local function act(node, step, action)
  step.action = action
  step.delay_ms = math.max(node.last_ms + ACTION_GAP_MS - step.time_s * 1000, 0)
  node.last_ms = model.time_ms(step)
end

-- Adds a step that no event shows, but not before the last action.
local function imply(node, event_type, reason, time_s)
  return model.add_step(node.incident, {
    time_s = math.max(time_s, node.last_ms // 1000), type = event_type, reason = reason,
    object = node.pod, is_estimated = true,
  })
end

local function end_isolation(node, time_s)
  if node.isolation then node.isolation.span_s = math.max(time_s - node.isolation.time_s, 1) end
  node.isolation = nil
end

---- Ends ----

-- Returns when the preStop hook that begins with the step ends, or nil if the next process starts before that.
local function hook_end_s(node, step, hook_s)
  for index = node.index + 1, #node.steps do
    local later = node.steps[index]
    if later.time_s >= step.time_s + hook_s then break end
    if later.type == "started" then return later.is_estimated and step.time_s or nil end
    if later.object == step.object and not later.is_estimated
      and (later.type == "exited" or later.reason == "FailedPreStopHook") then
      return later.time_s
    end
  end
  return step.time_s + hook_s
end

-- Returns how long the preStop hook of a step sleeps. An implied stop is already placed at its latest time.
local function hook_duration_s(node, step, spec, grace_s)
  if not (spec and spec.has_pre_stop and node.is_running and step == node.steps[node.index]) then
    return 0
  end
  if not spec.pre_stop_s then
    node.incident.job:note_about("assumed", node.member.workload.name,
      "the preStop hook takes no time; it does something other than sleep")
  end
  return math.min(spec.pre_stop_s or 0, grace_s)
end

local function note_missed_signal(node, step, hook_s, grace_s)
  local signal_time = native.format_time(step.time_s + hook_s):match("T(.*)Z")
  local rest = source.duration(math.max(grace_s - hook_s, GRACE_MIN_S) * 1000)
  step.remark = (", no SIGTERM: it would follow preStop at %s with %s of grace, after the next \z
    start"):format(signal_time, rest)
  node.incident.job:note_about("assumed", node.member.name, "a process is killed without SIGTERM, \z
    since the next one starts before its preStop hook ends")
end

-- `Killing` begins the preStop hook. SIGTERM follows it, with the rest of the grace period. Returns the step that stops
-- the node.
local function stop(node, step)
  local spec = step.object.spec or node.member.workload.spec
  local grace_s = step.type == "evicted" and 0 or spec and spec.grace_s or model.GRACE_S
  local hook_s = hook_duration_s(node, step, spec, grace_s)
  local signal_s = hook_s == 0 and step.time_s or hook_end_s(node, step, hook_s)
  node.is_running, node.is_stopping = false, true
  if not signal_s then
    note_missed_signal(node, step, hook_s, grace_s)
    return step
  end
  if signal_s > step.time_s then
    local killing = step
    grace_s = math.max(grace_s - (signal_s - killing.time_s), GRACE_MIN_S)
    step = imply(node, killing.type, "SIGTERM after preStop", signal_s)
    step.is_estimated = killing.is_estimated
  end
  step.span_s, node.stopped_s = grace_s, signal_s + grace_s
  act(node, step, "stop")
  return step
end

local function delete_pod(node, step)
  if node.deletion or not node.exists or node.is_new_pod then return end
  local is_final = node.member.ordinal < 0 and node.member.workload.storage ~= "claim"
  node.deletion = (node.is_running or is_final) and stop(node, step) or step
end

-- Returns the next step that starts or ends the container, if it belongs to the same pod as the current one.
local function next_transition(node)
  for index = node.index + 1, #node.steps do
    local later = node.steps[index]
    if later.type == "started" or IS_EXIT[later.type] then
      return later.object == node.steps[node.index].object and later or nil
    end
  end
end

-- Returns true if `later` describes the same end as `step`, and better. A BackOff does not say why a container ended.
local function is_better_known(step, later)
  return later and IS_EXIT[later.type] and not later.is_estimated and not later.is_late
    and not (step.type == "probe_killed" and later.type == "back_off")
end

local function exit_container(node, step)
  local later = next_transition(node)
  if step.is_estimated and (not node.is_running or is_better_known(step, later)) then
    step.action = "omit"
  elseif not node.is_running then
    return
  elseif step.type == "back_off" and later and later.is_estimated
    and later.type == "probe_killed" then
    stop(node, imply(node, later.type, later.reason, step.time_s)) -- The estimate came too late.
  elseif step.type == "probe_killed" then
    stop(node, step)
  else
    step.is_estimated, node.is_running = step.is_estimated or step.is_late, false
    act(node, step, "crash")
  end
end

---- Starts ----

-- An isolated pod keeps running until its successor starts.
local function begin_pod(node, step)
  if node.is_running and not node.isolation then
    stop(node, imply(node, "stopped", "deleted", step.time_s))
  end
  node.pod, node.deletion, node.is_new_pod = step.object, nil, true
end

local function is_volume_lost(node)
  local storage, from, to = node.member.workload.storage, node.last_started.host, node.pod.host
  return storage == "ephemeral" or (storage == "hostPath" and from and to and from ~= to)
end

local function run_again(node, step)
  if not node.exists then
    act(node, step, "add")
  elseif node.is_new_pod then
    step.is_volume_lost = is_volume_lost(node)
    act(node, step, "replace")
  else
    act(node, step, node.is_stopping and "restart" or "start")
  end
  end_isolation(node, step.time_s)
  node.exists, node.is_running, node.is_stopping, node.is_new_pod = true, true, false, false
  node.deletion, node.last_started = nil, node.pod
end

local function start(node, step)
  if step.object ~= node.pod or (node.deletion and step.object.uid == "") then
    begin_pod(node, step)
  end
  if node.is_running and not node.is_new_pod then
    act(node, imply(node, "exited", "exited", step.time_s - FIRST_RESTART_S), "crash")
  end
  run_again(node, step)
end

---- Members ----

local function follow_host(node, step)
  step.action = "omit" -- The Node has a line of its own.
  if step.object ~= node.pod or node.is_new_pod then return end
  if step.type == "host_back" then
    end_isolation(node, step.time_s)
  elseif node.is_running and step.type == "rebooted" then
    if node.isolation then
      node.isolation.action = "power_off" -- The reboot explains why the Node was silent.
    else
      step.is_estimated = true
      act(node, step, "power_off")
    end
    node.isolation, node.is_running = nil, false
  elseif node.is_running and not node.isolation then
    act(node, step, "isolate")
    node.isolation = step
  end
end

local function follow(node, step)
  local is_of_old_pod = step.object.rank < node.pod.rank
  if IS_OF_HOST[step.type] then
    follow_host(node, step)
  elseif step.type == "scheduled" and not is_of_old_pod then
    begin_pod(node, step)
  elseif step.type == "started" and not is_of_old_pod then
    start(node, step)
  elseif step.object ~= node.pod then
    return
  elseif IS_EXIT[step.type] then
    exit_container(node, step)
  elseif step.type == "stopped" or step.type == "evicted" then
    delete_pod(node, step)
  elseif step.type ~= "context" and node.exists then
    step.action = "compare"
    -- Only a kubelet that is reachable can report a pod as ready.
    if step.type == "ready" then end_isolation(node, step.time_s) end
  end
end

-- Within one second an exit comes before a start, unless no container was running.
local function put_start_first(node)
  local steps, step = node.steps, node.steps[node.index]
  if node.is_running or node.is_stopping or step.type ~= "exited" or step.is_estimated then
    return
  end
  for index = node.index + 1, #steps do
    if steps[index].time_s ~= step.time_s then return end
    if steps[index].type == "started" then
      steps[node.index], steps[index] = steps[index], step
      return
    end
  end
end

-- A pod that is down when the events end comes back, so that the run shows whether the cluster recovers. A deleted pod
-- stays away, unless its StatefulSet still has its ordinal. Returns true if the node exists in the end.
local function finish(node, has_higher)
  local member = node.member
  local is_wanted = not node.deletion or node.pod.rank < #member.pods or member.ordinal == 0
    or (member.ordinal > 0 and has_higher)
  if not is_wanted and node.deletion.action == "stop" and member.workload.storage ~= "claim" then
    node.deletion.action = "retire"
  end
  if node.exists and not node.is_running and is_wanted then
    node.is_new_pod = node.is_new_pod or node.deletion ~= nil
    -- A stop gets its whole grace period, so that no kill is invented.
    local back_s = math.max(node.incident.last_s + model.BACK_OFF_S,
      node.is_stopping and node.stopped_s or 0)
    run_again(node, imply(node, "recovered", "comes back", back_s))
  end
  return node.exists and is_wanted
end

local function follow_member(incident, member, has_higher)
  local pod = member.pods[1]
  if not pod then return true end
  -- Pods that were replaced before the incident do not matter.
  for _, successor in ipairs(member.pods) do
    if successor.first_s < incident.since_s then pod = successor end
  end
  ---@type import.NodeState
  local node = {
    incident = incident, member = member, steps = list.first(member.steps, #member.steps),
    index = 0, pod = pod, last_started = pod, stopped_s = 0, last_ms = 0,
    exists = member.is_initial, is_running = member.is_initial,
  }
  for index = 1, #node.steps do
    node.index = index
    put_start_first(node)
    follow(node, node.steps[index])
  end
  return finish(node, has_higher)
end

---- All steps ----

-- When a Deployment has a claim, a deleted pod passes it on to the next new one.
local function pass_on_claims(steps)
  local last_start_ms, holders = {}, {}
  for _, step in ipairs(steps) do
    if step.type == "started" then last_start_ms[step.object.member] = model.time_ms(step) end
  end
  for _, step in ipairs(steps) do
    local member = step.object.member
    if member and member.ordinal < 0 and member.workload.storage == "claim" then
      local holder = holders[member.workload]
      if step.action == "stop" and step.type ~= "probe_killed"
        and (last_start_ms[member] or 0) <= model.time_ms(step) then
        holders[member.workload] = member
      elseif step.action == "add" and holder and holder.role == member.role then
        step.action, step.predecessor, holders[member.workload] = "inherit", holder, nil
      end
    end
  end
end

local actions = {}

--- Returns true if the step stops, starts or isolates a node.
---@param step import.Step
---@return boolean
function actions.is_replayed(step)
  return step.action ~= nil and step.action ~= "omit" and step.action ~= "compare"
end

--- Sets the action of each step, adds the implied steps, and sorts all steps by time. Fails if none is replayed.
---@param incident import.Incident
function actions.decide(incident)
  incident.first_s, incident.last_s = incident.until_s, incident.since_s
  for _, step in ipairs(incident.steps) do
    incident.first_s = math.min(incident.first_s, step.time_s)
    incident.last_s = math.max(incident.last_s, step.time_s)
  end
  for position = #incident.workloads, 1, -1 do
    local members, has_higher = incident.workloads[position].members, false
    for index = #members, 1, -1 do
      has_higher = follow_member(incident, members[index], has_higher) or has_higher
    end
  end
  list.sort(incident.steps, model.time_ms, function(step) return step.object.member and 1 or 0 end,
    function(step) return step.object.name end, model.pod_rank, model.order)
  pass_on_claims(incident.steps)
  if not list.find(incident.steps, actions.is_replayed) then
    Job.fail(incident.place, "no event stops, starts or cuts off a pod of %s, so there is \z
      nothing to replay; --select, --container, --since and --until choose other events",
      incident.workloads[1].name)
  end
end

return actions

-- Writes the scenario of an incident, and its summary.
local cluster = require "sim.tools.import.workload.cluster"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local roles = require "sim.tools.import.workload.roles"
local scenario = require "sim.tools.import.workload.scenario"
local steps = require "sim.tools.import.incident.steps"

local write = {}

local duration, quote = scenario.duration, scenario.quote

-- luacheck: max string line length 120
local SUMMARY = [[
%s: %s; the incident takes %s from %s
%s replayed, %s compared, %s estimated

Nodes:
%s%s]]

local PREAMBLE = [[
-- An incident, written by `replisim import-k8s` from %s.
-- Time 0 is %s. The times in the comments are UTC.
%s
-- The node that simulates each pod.
local nodes = {
%s}
]]

local PROBES = "\n-- The readiness probe of each pod.\nlocal probes = {\n%s}\n"

local REPLACEMENTS_TITLE = [[

-- How pods are replaced. With `grace = 0` an old process that is still stopping is killed immediately.
]]

local LOAD = [[
    c:every(c.params.every, function() c:flush{ bytes = c.params.bytes } end)
    local function pod(name) return c:node(nodes[name]) end
]]

local COMPARE_FUNCTION = [[
    -- Readiness and health are not forced. They are compared with what Kubernetes saw.
    local compared, differing, shown = 0, 0, {}
    local function compare(name, seen)
      if seen == "ready" then c:sleep("0.9s") end -- times are rounded down to seconds
      local n = pod(name)
      local here = n:ready(probes[name]) and "ready" or n:up() and "not ready" or "down"
      compared = compared + 1
      if seen == here or (seen == "not ready" and here == "down") then return end
      differing = differing + 1
      if not shown[name .. seen] then print(name .. " was " .. seen .. " in Kubernetes, and is " .. here .. " here") end
      shown[name .. seen] = true
    end
]]

local COMPARE_RESULT = [[
    print(compared - differing .. " of " .. compared .. " probes agree with Kubernetes")
    c:metric("probes that differ", differing)
    if 2 * differing > compared then
      c:warn("This replay did not reproduce the incident: most probes disagree with Kubernetes.",
        { first = true, undecided = true })
    end
]]

local ENDING = [[

    c:sleep("%s") -- to the last event
    c:sleep(c.params.after)
%s
    -- The verdict: the run fails unless the cluster works again.
%s    c:wait(function() return c:leader() ~= nil end, "5m", "a leader is elected")
    c:settle("5m")
]]

-- The scenario's call for each action.
local CALLS = {
  add = 'c:add{ role = "$role", id = nodes[$name]$options }',
  succeed = "nodes[$name] = pod($predecessor):replace(new_name).id",
  replace = "pod($name):replace(new_pod)",
  replace_empty = "pod($name):replace(new_pod_empty)",
  restart = "pod($name):replace(new_container)", -- the graceful stop may still be in progress
  start = "pod($name):start()",
  stop = 'pod($name):stop{ grace = "$span" }',
  retire = 'pod($name):stop{ grace = "$span", volume = "lost" }',
  crash = "pod($name):kill{ host = false }",
  power_off = "pod($name):kill{ host = true }",
  isolate = "c.net:isolate(pod($name)$limit)",
  compare = 'compare($name, "$seen")',
}

-- The table of options that an action passes to n:replace. The scenario declares these tables at its top.
local REPLACEMENTS = {
  { "replace", 'new_pod = { identity = "stable", volume = "keep", grace = 0 }' },
  { "replace_empty", 'new_pod_empty = { identity = "stable", volume = "lost", grace = 0 }' },
  { "succeed", 'new_name = { identity = "new", volume = "keep", grace = 0 }' },
  { "restart",
    'new_container = { identity = "stable", volume = "keep", address = "keep", grace = 0 }' },
}

local function is_estimated(incident, step) return step.is_estimated or incident.is_table end

--- Returns the number of steps for each action, and other facts about all steps.
local function count_steps(incident)
  local tally = { calls = 0, estimated = 0, compare = 0 }
  for _, step in ipairs(incident.steps) do
    local action = step.action
    if CALLS[action] then
      tally[action], tally.calls = (tally[action] or 0) + 1, tally.calls + 1
      if is_estimated(incident, step) then tally.estimated = tally.estimated + 1 end
      tally.has_recovery = tally.has_recovery or step.type == "recovered"
      tally.has_open_isolation = tally.has_open_isolation or action == "isolate" and not step.span_s
      tally.has_eviction = tally.has_eviction or step.type == "evicted"
    end
  end
  return tally
end

local function note_assumptions(tally)
  if tally.isolate then
    job.note("assumed", "pods on a Node that is not ready keep running, isolated from the time of "
      .. "the event; Kubernetes notices this about 40 to 50 s late")
  end
  if tally.has_open_isolation then
    job.note("assumed", "Nodes that are not ready when the events end return before the verdict")
  end
  if tally.has_recovery then
    job.note("assumed",
      "pods that are down when the events end return, unless they were deleted permanently")
  end
  if tally.has_eviction then job.note("assumed", "an evicted pod gets no time to stop") end
end

local function format_call(incident, step)
  local member = step.object.member
  local setup, span = member.workload.setup, step.span_s and duration(step.span_s * 1000)
  local has_own_release = setup.release ~= incident.cluster.setups[1].release
  return (CALLS[step.action]:gsub("%$(%l+)", {
    name = quote(member.name), role = member.role, span = span,
    predecessor = step.predecessor and quote(step.predecessor.name),
    limit = span and (', { for_ = "%s" }'):format(span) or "",
    seen = step.type == "ready" and "ready" or step.type == "not_ready" and "not ready" or "down",
    options = (setup.lua_config and ", config = " .. setup.lua_config or "")
      .. (has_own_release and ", release = " .. quote(setup.release) or ""),
  }))
end

--- Calls are padded, so that their comments line up.
local function format_step(incident, step)
  local object, at = step.object, duration(steps.time_ms(step) - incident.begin_s * 1000)
  local call = step.action
    and ('c:at("%s", function() %s end)'):format(at, format_call(incident, step))
    or ("--    %s: %s%s"):format(at, object.member and "" or "Node ", object.name)
  local host = step.type == "scheduled" and object.host and " to " .. object.host or ""
  local origin = is_estimated(incident, step) and ", estimated"
    or step.is_from_status and ", from the pod's status" or ""
  return ("    %-76s -- %s %s%s%s%s\n"):format(call,
    native.format_time(step.time_s):match("T(.*)Z"), step.reason, host, step.remark or "", origin)
end

local function format_steps(incident, tally)
  local shown = list.map(incident.steps, function(step) return step.action ~= "omit" and step end)
  local lines = list.map(shown, function(step) return format_step(incident, step) end)
  local has_probes = tally.compare > 0
  return LOAD .. (has_probes and COMPARE_FUNCTION or "") .. "\n" .. table.concat(lines)
    .. ENDING:format(duration(steps.time_ms(shown[#shown]) - incident.begin_s * 1000),
      has_probes and COMPARE_RESULT or "", tally.has_open_isolation and "    c.net:heal()\n" or "")
end

local function format_nodes(incident, format_node)
  return table.concat(list.map(incident.nodes, format_node))
end

local function format_summary(incident, tally)
  local first_s = incident.begin_s + steps.LEAD_S
  local nodes = format_nodes(incident, function(node)
    return ("  %-12s %s%s\n"):format(node.id, node.name, node.is_initial and "" or ", joins later")
  end)
  return SUMMARY:format(job.input_name, job.count(incident.event_count, "event"),
    duration((incident.end_s - first_s) * 1000), native.format_time(first_s),
    job.count(tally.calls - tally.compare, "step"), job.count(tally.compare, "probe"),
    job.count(tally.estimated, "time"), nodes, job.format_notes(false))
end

--- Returns the comments and local variables that precede the scenario's table.
local function format_preamble(incident, tally)
  local files = { job.input_name }
  if incident.pods_file ~= job.input_name then files[2] = incident.pods_file end
  local nodes = format_nodes(incident, function(node)
    return ('  [%s] = "%s",%s\n'):format(quote(node.name), node.id,
      node.is_initial and "" or " -- joins later")
  end)
  local probes = format_nodes(incident, function(node)
    return ('  [%s] = "%s",\n'):format(quote(node.name), node.workload.probe_path)
  end)
  local replacements = table.concat(list.map(REPLACEMENTS,
    function(row) return tally[row[1]] and "local " .. row[2] .. "\n" end))
  return PREAMBLE:format(table.concat(files, " and "), native.format_time(incident.begin_s),
    job.format_notes(true), nodes) .. (tally.compare > 0 and PROBES:format(probes) or "")
    .. (replacements ~= "" and REPLACEMENTS_TITLE or "") .. replacements
end

---@param incident table
---@return {scenario: string, summary: string}
function write.texts(incident)
  local tally, workload_name = count_steps(incident), incident.workloads[1].name
  local application = roles.application_name(workload_name)
  if tally.calls == tally.compare then
    job.refuse("no event stops, starts or cuts off a pod of %s, so there is nothing to replay; "
      .. "--select, --container, --since and --until choose other events", workload_name)
  end
  local heading = {
    application = application, purpose = "incident", more_params = ', after = "1m"',
    about = ("The incident of %s that began at %s."):format(application,
      native.format_time(incident.begin_s + steps.LEAD_S)),
    span_s = incident.end_s - incident.begin_s, more_expect = ", may_have_no_effect = true",
  }
  cluster.combine(incident.cluster)
  note_assumptions(tally)
  return {
    summary = format_summary(incident, tally),
    scenario = format_preamble(incident, tally)
      .. scenario.format(incident.cluster, heading, format_steps(incident, tally)),
  }
end

return write

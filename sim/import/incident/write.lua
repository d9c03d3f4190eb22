-- Writes the scenario of an incident, and its summary.
local Job = require "sim.import.job"
local actions = require "sim.import.incident.actions"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"
local native = require "sim.import.native"
local scenario = require "sim.import.workload.scenario"
local source = require "sim.import.source"
local workload = require "sim.import.workload.workload"

local literal = source.literal

local LEAD_S = 30 -- The scenario begins this long before the first event.
local CALL_COLUMNS = 76 -- This width aligns the comments of most lines.

-- luacheck: push no max line length
local LOAD = [[
    c:every(c.params.every, function() c:flush{ bytes = c.params.bytes } end)
    local function pod(name) return c:node(nodes[name]) end
]]

local COMPARE = [[
    -- Readiness and health are outcomes: they are compared with what Kubernetes saw, and not forced.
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
      c:warn("This replay did not reproduce the incident: most probes disagree with Kubernetes.", { first = true })
    end
]]
-- luacheck: pop

local VERDICT = [[

    -- The verdict: the run fails unless the cluster works again.
%s    c:wait(function() return c:leader() ~= nil end, "5m", "a node leads")
    c:settle("5m")
]]

-- The scenario declares the options of `replace` that it uses as local variables.
local REPLACE_OPTIONS = {
  { "new_pod", 'identity = "stable", volume = "keep"' },
  { "new_pod_empty", 'identity = "stable", volume = "lost"' },
  { "new_name", 'identity = "new", volume = "keep"' },
  { "new_container", 'identity = "stable", volume = "keep", address = "keep"' },
}
local OPTIONS_OF_ACTION = { replace = "new_pod", inherit = "new_name", restart = "new_container" }
local OBSERVED_STATE = { ready = "ready", not_ready = "not ready" }

-- The code of each action. The function `call` fills in the words that begin with "$".
local CALLS = {
  add = 'c:add{ role = "$role", id = nodes[$pod]$config$release }',
  inherit = "nodes[$pod] = pod($predecessor):replace($options).id",
  replace = "pod($pod):replace($options)",
  restart = "pod($pod):replace($options)",
  start = "pod($pod):start()",
  stop = 'pod($pod):stop{ grace = "$span" }',
  retire = 'pod($pod):stop{ grace = "$span", volume = "lost" }',
  crash = "pod($pod):kill{ host = false }",
  power_off = "pod($pod):kill{ host = true }",
  isolate = "c.net:isolate(pod($pod)$limit)",
  compare = 'compare($pod, "$state")',
}

---- Steps ----

local function replace_options(step)
  return step.is_volume_lost and "new_pod_empty" or OPTIONS_OF_ACTION[step.action]
end

local function call(incident, step)
  local member = step.object.member
  local setup, span = member.workload.setup, step.span_s and source.duration(step.span_s * 1000)
  local config = scenario.own_config(setup)
  local has_own_release = setup.release ~= incident.cluster.release
  return (CALLS[step.action]:gsub("%$(%a+)", {
    pod = literal(member.name),
    role = member.role,
    config = config and ", config = " .. config or "",
    release = has_own_release and ", release = " .. literal(setup.release) or "",
    predecessor = step.predecessor and literal(step.predecessor.name),
    options = replace_options(step),
    span = span,
    limit = span and (', { for_ = "%s" }'):format(span) or "",
    state = OBSERVED_STATE[step.type] or "down",
  }))
end

local function is_estimated(incident, step)
  return step.is_estimated or incident.input.is_table
end

local function since_beginning(incident, time_ms)
  return source.duration(time_ms - (incident.first_s - LEAD_S) * 1000)
end

local function step_line(incident, step)
  local object, at = step.object, since_beginning(incident, model.time_ms(step))
  local code = step.action and ('c:at("%s", function() %s end)'):format(at, call(incident, step))
    or ("--    %s: %s%s"):format(at, object.member and "" or "machine ", object.name)
  local host = step.type == "scheduled" and object.host and " to " .. object.host or ""
  local origin = is_estimated(incident, step) and ", estimated"
    or step.is_from_status and ", by the status of the pod" or ""
  return ("    %s%s -- %s %s%s%s%s\n"):format(code, (" "):rep(CALL_COLUMNS - #code),
    native.format_time(step.time_s):match("T(.*)Z"), step.reason, host, step.remark or "", origin)
end

local function is_comparison(step)
  return step.action == "compare"
end

local function steps_code(incident, compares)
  local write, result = source.buffer()
  local shown = list.filter(incident.steps, function(step) return step.action ~= "omit" end)
  write("%s%s\n", LOAD, compares and COMPARE or "")
  for _, step in ipairs(shown) do write("%s", step_line(incident, step)) end
  write('\n    c:sleep("%s") -- to the last event\n    c:sleep(c.params.after)\n%s',
    since_beginning(incident, model.time_ms(shown[#shown])), compares and COMPARE_RESULT or "")
  local needs_heal = list.find(shown, function(step)
    return step.action == "isolate" and not step.span_s
  end)
  write(VERDICT, needs_heal and "    c.net:heal()\n" or "")
  return result()
end

---- The scenario and the summary ----

local function declarations(incident, compares)
  local write, result = source.buffer()
  write("\n-- Which pod is which node.\nlocal nodes = {\n")
  for _, member in ipairs(incident.nodes) do
    write('  [%s] = "%s",%s\n', literal(member.name), member.id,
      member.is_initial and "" or " -- comes later")
  end
  write("}\n")
  if compares then
    write("\n-- The readiness probe of each pod.\nlocal probes = {\n")
    for _, member in ipairs(incident.nodes) do
      write('  [%s] = "%s",\n', literal(member.name), member.workload.probe_path)
    end
    write("}\n")
  end
  local title = "\n-- How pods are replaced. With `grace = 0` an old process that is still \z
    stopping is killed then.\n"
  local used = list.map(incident.steps, replace_options)
  for _, row in ipairs(REPLACE_OPTIONS) do
    if list.index_of(used, row[1]) then
      write("%slocal %s = { %s, grace = 0 }\n", title, table.unpack(row))
      title = ""
    end
  end
  return result()
end

local writer = {}

---@param incident import.Incident
---@return string
function writer.scenario(incident)
  local job, events_file = incident.job, incident.place.file
  local compares = list.find(incident.steps, is_comparison) ~= nil
  local application = workload.application(incident.workloads[1].name)
  local has_second_file = incident.pods_file and incident.pods_file ~= events_file
  local write, result = source.buffer()
  write("-- An incident, written by `replisim import-k8s` from %s%s.\n", events_file,
    has_second_file and " and " .. incident.pods_file or "")
  write("-- Time 0 is %s. The times beside the events are UTC.\n",
    native.format_time(incident.first_s - LEAD_S))
  write("%s%s\n%s", job:notes_comment(), declarations(incident, compares), scenario.write(job, {
    application = application, kind = "incident", extra_params = ', after = "1m"',
    about = ("What happened to %s from %s on."):format(application,
      native.format_time(incident.first_s)),
    span_s = incident.last_s - incident.first_s + LEAD_S, cluster = incident.cluster,
    steps = steps_code(incident, compares),
  }))
  return result()
end

---@param incident import.Incident
---@return string
function writer.summary(incident)
  local replayed = list.filter(incident.steps, actions.is_replayed)
  local compared = list.filter(incident.steps, is_comparison)
  local function is_uncertain(step) return is_estimated(incident, step) end
  local estimated_count = #list.filter(replayed, is_uncertain)
    + #list.filter(compared, is_uncertain)
  local write, result = source.buffer()
  write("%s: %s; the incident takes %s from %s\n", incident.place.file,
    Job.plural(incident.input.event_count, "event"),
    source.duration((incident.last_s - incident.first_s) * 1000),
    native.format_time(incident.first_s))
  write("%s replayed, %s compared, %s estimated\n\nNodes:\n", Job.plural(#replayed, "step"),
    Job.plural(#compared, "probe"), Job.plural(estimated_count, "time"))
  for _, member in ipairs(incident.nodes) do
    write("  %-12s %s%s\n", member.id, member.name,
      member.is_initial and "" or ", comes later")
  end
  return result() .. incident.job:notes_text()
end

return writer

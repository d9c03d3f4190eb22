-- Writes the scenario of an operation: the user's cluster, its load, and waits that follow the cluster's progress.
local map = require("sim.base.lua.list").map
local releases = require "sim.base.lua.releases"

local scenario = {}

--- Arc looks for missing files every five minutes, and the kubelet's longest back-off is as long.
local LONGEST_RETRY_S = 300
local LAG_TOLERANCE_S = 10
scenario.MERGE_INPUTS = 4

-- Every scenario has these functions.
local FUNCTIONS = [[
local c -- the cluster
local sets = {} -- its controllers by name
local is_connected, written = {}, 0

-- Returns the first result that `test` gives for a node and its pod.
local function find_pod(test)
  for _, set in pairs(sets) do
    for _, node in ipairs(set:pods()) do
      local found = test(node, node:pod())
      if found then return found end
    end
  end
end

-- Clients connect to ready writers through the Service, and stay connected while a pod terminates.
local function write_file()
  local writers = {}
  for _, node in ipairs(c:writers()) do
    local pod = node:up() and node:pod()
    is_connected[node] = pod and (pod.state == "Running" and pod.ready
      or pod.state == "Terminating" and is_connected[node])
    if is_connected[node] then writers[#writers + 1] = node end
  end
  if #writers == 0 then return end
  written = written + 1
  c.rng:pick(writers):flush{ bytes = c.params.bytes }
end

-- A step coincides with a write, and with a merge if a compactor is able to make one.
local function begin_step()
  c:go(write_file)
  c:at(c:now() + c.rng:duration("0s..20s"), function()
    local compactors = c:nodes{ role = "compactor", up = true }
    local can_merge = c.params.merge > 1 and #compactors > 0
    for _, node in ipairs(compactors) do
      can_merge = can_merge and node:ready() and #node:files() > 2 * c.params.merge
    end
    if can_merge then c:compact{ inputs = c.params.merge } end
  end)
  c:sleep("0s..2s")
end

-- Returns what keeps a step from completing. If that is a pod, `text` has a %s for its name.
local function obstacle(text, pod)
  return { text = pod and text:format(pod.name) or text, pod = pod and pod.name }
end

-- Waits until `find_obstacle` returns nothing. The run fails after `patience` without progress:
-- no more pods are updated or available, and no pod copies files faster than they are written.
local function await(find_obstacle)
  local best, deadline = {}, c:now() + c.params.patience
  local function note(key, value)
    if best[key] and value <= best[key] then return end
    best[key], deadline = value, c:now() + c.params.patience
  end
  while find_obstacle() do
    for name, set in pairs(sets) do
      note(name .. " updated", set:status().updatedReplicas)
      note(name .. " available", set:status().availableReplicas)
      for _, node in ipairs(set:pods()) do note(node, node:stats().pulled - written) end
    end
    local found = c:now() >= deadline and find_obstacle()
    if found then c:wait(function() return false end, 0, found.text, { pod = found.pod }) end
    c:sleep(1)
  end
end

local function unready_pod()
  local found = find_pod(function(_, pod)
    local state = pod.state == "Running" and "Running but not ready" or "in state " .. pod.state
    return (pod.state ~= "Running" or not pod.ready) and obstacle("pod %s stays " .. state, pod)
  end)
  for name, set in pairs(sets) do
    found = found
      or not set:status().complete and obstacle(name .. " does not complete its rollout")
  end
  if found and not c:leader() then found.text = found.text .. ", and there is no leader" end
  return found
end

local function wrong_answer(node, pod)
  local answer = node.role ~= "compactor" and node:query() or {}
  return answer.gated and obstacle("pod %s keeps refusing queries", pod)
    or (answer.duplicated or 0) > 0 and obstacle("pod %s keeps reading rows twice", pod)
end

-- Waits until all pods are ready, have all files and answer correctly.
local function recover()
  c:sleep(1) -- Kubernetes notices what the step did.
  await(function()
    return unready_pod() or not c:leader() and obstacle("no pod becomes the leader")
  end)
  local is_settled = false
  c:go(function() is_settled = c:settle("30d") end)
  await(function()
    return not is_settled and (unready_pod() or find_pod(function(node, pod)
      return not node:holds_all() and obstacle("pod %s does not get all files", pod)
    end) or obstacle("the pods do not finish registering and copying files"))
  end)
  await(function() return find_pod(wrong_answer) end)
end
]]

local TEMPLATE = [[
-- Written by `replisim check`. docs/calls.md describes the calls.
$FUNCTIONS
$CONFIGS
return {
  name = "$NAME",
  about = $ABOUT,
  -- Clients write a file of `bytes` at the interval `every`. A merge has `merge` inputs.
  params = { every = $EVERY, bytes = $BYTES, merge = $MERGE, patience = $PATIENCE },
  cluster = {
    $CLUSTER,
  },
  -- Volumes are unlimited, since `replisim check` compares their sizes with the data itself.
  storage = { read = $DISK, write = $DISK, capacity = "1000TiB" },
  network = { bandwidth = $NETWORK },
  closing = "short",
  limit = "30d",
  expect = {
    properties = "report", lag_tolerance = $TOLERANCE,
    at_most = { $LIMITS },
  },
  run = function(cluster)
    c = cluster
    $SETUP
    c:every(c.params.every, function() c:go(write_file) end)
    c:sleep("15s..20s")
    local began = c:now()
    begin_step()

    $STEPS

    recover()
    c:metric("takes", c:now() - began)
    c:sleep($TAIL) -- New files must reach all pods, too.
    recover()
  end,
}
]]

--- Returns a Lua string literal on one line.
---@param text string
---@return string
function scenario.quote(text)
  return (("%q"):format(text):gsub("\\\n", "\\n"))
end

---@param texts string[]
---@return string
function scenario.list(texts)
  return ("{ %s }"):format(table.concat(map(texts, scenario.quote), ", "))
end

--- Returns the values of "key = value" fragments by key.
---@param fragments string[]
---@return table<string, string>
function scenario.by_key(fragments)
  local values = {}
  for _, fragment in ipairs(fragments) do
    values[fragment:match("^%S+")] = fragment:match("= (.*)")
  end
  return values
end

--- Returns the arguments of a workload's controller by key, as Lua expressions.
---@param workload preflight.Workload
---@return table<string, string?>
function scenario.fields(workload)
  local fields = scenario.by_key(workload.pairs) ---@type table<string, string?>
  fields.config, fields.replicas = workload.config, tostring(workload.replicas)
  fields.name, fields.role = scenario.quote(workload.name), scenario.quote(workload.role)
  fields.nodes = workload.replicas > 0 and scenario.list(workload.node_ids) or nil
  fields.emptyDir = fields.emptyDir and "{}"
  fields.persistentVolumeClaim = fields.persistentVolumeClaim and "{}"
  fields.volumeClaimTemplates = fields.volumeClaimTemplates
    and (workload.volume.is_pinned and "{ pinned = true }" or "{}")
  return fields
end

--- Returns a call that has one field on each line.
---@param callee string
---@param fields table<string, string?>
---@return string
function scenario.call(callee, fields)
  local lines = {}
  for key, value in pairs(fields) do
    table.insert(lines, key == "name" and 1 or #lines + 1, ("  %s = %s,\n"):format(key, value))
  end
  return ("%s{\n%s}"):format(callee, table.concat(lines))
end

--- Returns the expression for a workload's controller.
---@param workload preflight.Workload
---@return string
function scenario.set(workload)
  return ("sets[%s]"):format(scenario.quote(workload.name))
end

--- Returns the statement that creates a workload's controller.
---@param workload preflight.Workload
---@param fields table<string, string?>
---@return string
function scenario.controller(workload, fields)
  return scenario.call(("%s = c:%s"):format(scenario.set(workload), workload.kind:lower()), fields)
end

local function decimal(number)
  return (("%.9f"):format(number):gsub("%.?0+$", ""))
end

local function setup_text(model, draft)
  local lines = {}
  for _, workload in ipairs(model.workloads) do
    local fields = draft.fields and draft.fields[workload] or scenario.fields(workload)
    fields.machines = draft.machines and scenario.list(draft.machines)
    lines[#lines + 1] = scenario.controller(workload, fields)
    for _, pod in ipairs(workload.is_replicating and {} or workload.pods) do
      if pod.id ~= "writer-1" then
        lines[#lines + 1] = ("-- Replication is off, so only the first writer has the data.\n\z
          for _, path in ipairs(c:node(%q):files()) do c:node(%q):remove(path) end")
          :format(pod.id, pod.id)
      end
    end
  end
  return table.concat(lines, "\n")
end

--- Returns the longest time that the replacement of one pod may take.
---@param context preflight.Context
---@return integer seconds
function scenario.replacement_s(context)
  local longest_s = 0
  -- A node that verifies its files reads them at each start, on a disk that it may share with the ingest.
  local verify_s = 2 * context.load.data_bytes // context.load.disk_bytes_per_s
  for _, model in ipairs({ context.model, context.target }) do
    for _, workload in ipairs(model.workloads) do
      local start_s = releases.by_name[workload.release].verifies_files and verify_s or 0
      longest_s = math.max(longest_s, workload.replacement_s + start_s)
    end
  end
  return longest_s
end

--- The parts that an operation adds to the common scenario.
---@class preflight.Draft
---@field steps string Lua statements
---@field machines? string[] the Nodes that the pods share; by default each pod has its own
---@field fields? table<preflight.Workload, table<string, string?>> replaces scenario.fields
---@field cluster_keys? string[] replaces that of the model
---@field variants? integer see preflight.Operation
---@field symptoms? preflight.Symptom[] those that need no run

---@param context preflight.Context
---@param operation preflight.Operation
---@param draft preflight.Draft
---@return string
function scenario.write(context, operation, draft)
  local model, load, counts = context.model, context.load, context.model.counts
  -- A file is late only after twice the time in which one pod can send it to all others.
  local copy_s = model.pod_count * math.max(load.file_bytes, load.ingest_bytes)
    / math.min(load.disk_bytes_per_s, load.network_bytes_per_s)
  local tolerance_s, limits = math.max(LAG_TOLERANCE_S, math.ceil(2 * copy_s)), {}
  for kind, limit_s in pairs(operation.limits) do
    limits[#limits + 1] = ('%s = "%ss"'):format(kind, decimal(limit_s))
  end
  for measure, count in pairs(operation.file_limits) do
    limits[#limits + 1] = ("%s = %d"):format(measure, count)
  end
  local values = {
    FUNCTIONS = FUNCTIONS, NAME = operation.name, ABOUT = scenario.quote(operation.about),
    CONFIGS = #model.configs == 0 and ""
      or ("local configs = {}\n%s\n"):format(table.concat(model.configs, "\n")),
    EVERY = decimal(load.ingest_every_s), BYTES = load.ingest_bytes,
    MERGE = load.has_merges and scenario.MERGE_INPUTS or 0,
    PATIENCE = LONGEST_RETRY_S + scenario.replacement_s(context)
      + math.ceil(scenario.MERGE_INPUTS * copy_s),
    CLUSTER = ("writers = %d, readers = %d, compactors = %d,\n\z
      files = { count = %d, bytes = %d },\n%s")
      :format(counts.writers, counts.readers, counts.compactors, load.file_count, load.file_bytes,
        table.concat(draft.cluster_keys or model.cluster_keys, ",\n")),
    DISK = load.disk_bytes_per_s, NETWORK = load.network_bytes_per_s,
    TOLERANCE = tolerance_s, TAIL = 2 * tolerance_s + math.ceil(2 * load.ingest_every_s),
    LIMITS = table.concat(limits, ", "), SETUP = setup_text(model, draft), STEPS = draft.steps,
  }
  return (TEMPLATE:gsub("( *)%$(%u+)", function(indent, name)
    return indent .. tostring(values[name]):gsub("\n", "\n" .. indent)
  end))
end

return scenario

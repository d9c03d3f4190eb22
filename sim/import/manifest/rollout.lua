-- Writes the scenario in which all controllers of the model roll out together under load.
local Job = require "sim.import.job"
local declare = require "sim.import.manifest.declare"
local list = require "sim.import.list"
local model = require "sim.import.manifest.model"
local scenario = require "sim.import.workload.scenario"
local source = require "sim.import.source"
local workload = require "sim.import.workload.workload"

-- luacheck: push no max line length
local CLIENT = [[

    -- The client reaches a writer whose pod is ready, and keeps that connection while the pod terminates.
    local writer
    local function serves(node)
      local pod = node:pod()
      if not (pod and node:up()) then return node:up() end
      return pod.state == "Terminating" and node == writer or pod.state == "Running" and pod.ready
    end
    c:every(c.params.every, function()
      for _, node in ipairs(c:writers()) do
        if not (writer and serves(writer)) then writer = serves(node) and node or nil end
      end
      if writer then writer:flush{ bytes = c.params.bytes } end
    end)
]]

local IS_UPDATED = [[

    local function is_updated(set, count)
      local status = set:status()
      return status.updatedReplicas >= count and status.availableReplicas == status.replicas
    end
]]

local DELETE_PODS = [[
    c:go(function() -- With OnDelete an operator deletes the pods.
      local set = c:controller("%s")
      for ordinal = %d, 0, -1 do
        set:pod(ordinal):delete_pod()
        c:wait(function() return is_updated(set, %d - ordinal) end, "%s", "the pod is replaced")
      end
    end)
]]

local AWAIT_PODS = [[
    c:wait(function() return is_updated(c:controller("%s"), %d) end, "%s", "all pods are replaced")
]]

-- c:settle excuses a node that does not replicate, but its queries still miss the files of the others.
local CHECK_FILES = [[
    local files = c:manifest()
    c:settle("5m")
    for _, name in ipairs%s do
      for _, n in ipairs(c:controller(name):pods()) do
        local has_all = true
        for _, file in ipairs(files) do has_all = has_all and n:has(file.path) end
        c:check(has_all, "replication is off, so queries on " .. n.id .. " miss files")
      end
    end
]]
-- luacheck: pop

local function is_rolled_out(controller)
  return not model.is_held(controller)
end

local function timeout(controller)
  return source.duration(model.rollout_timeout_s(controller) * 1000)
end

local function write_rollouts(write, controllers)
  if list.find(controllers, model.is_on_delete) then write(IS_UPDATED) end
  write("\n    -- All workloads roll out together, as with `helm upgrade`. Edit these steps as \z
    you like.\n    c:sleep(\"30s..35s\")\n")
  for _, controller in ipairs(controllers) do
    local count = controller.replica_count
    write('    c:controller("%s"):rollout{ wait = false }\n', controller.name)
    if model.is_on_delete(controller) then
      write(DELETE_PODS, controller.name, count - 1, count, timeout(controller))
    end
  end
  for _, controller in ipairs(controllers) do
    if model.is_on_delete(controller) then
      write(AWAIT_PODS, controller.name, controller.replica_count, timeout(controller))
    else
      write('    c:controller("%s"):wait("%s")\n', controller.name, timeout(controller))
    end
  end
end

local function final_checks(controllers)
  local names = source.strings(list.map(list.filter(controllers, function(controller)
    return controller.setup:is_off("ARC_CLUSTER_REPLICATION_ENABLED")
      and controller.new_pod.role ~= "compactor"
  end), "name"))
  return names and CHECK_FILES:format(names) or '    c:settle("5m")\n'
end

local rollout = {}

--- Fails if a rollout would do nothing.
---@param controllers import.Controller[]
---@param place import.Place
function rollout.check(controllers, place)
  local function replaces_pods(one) return one.replica_count > 0 and is_rolled_out(one) end
  if not list.find(controllers, replaces_pods) then
    Job.fail(place, "a rollout would replace no pod, because of `partition` or `paused`")
  end
end

---@param job import.Job
---@param manifests import.Model
---@return string scenario
function rollout.write(job, manifests)
  local write, steps = source.buffer()
  local controllers, span_s = manifests.controllers, 0
  for _, controller in ipairs(controllers) do
    write("%s", declare.controller(controller))
    span_s = span_s + model.rollout_timeout_s(controller)
  end
  write(CLIENT)
  write_rollouts(write, list.filter(controllers, is_rolled_out))
  write("%s", final_checks(controllers))
  local application = workload.application(controllers[1].name)
  return ("-- Written by `replisim import-k8s` from %s.\n%s\n%s"):format(manifests.file_names,
    job:notes_comment(), scenario.write(job, {
      application = application, kind = "rollout", span_s = span_s, cluster = manifests.cluster,
      about = ("The pods of %s are replaced under load."):format(application), steps = steps(),
    }))
end

return rollout

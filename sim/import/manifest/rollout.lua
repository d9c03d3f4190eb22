-- Writes a scenario that rolls out all controllers of the manifests under load, and its summary.
local job = require "sim.import.job"
local list = require "sim.base.lua.list"
local read = require "sim.import.manifest.read"
local roles = require "sim.import.workload.roles"
local scenario = require "sim.import.workload.scenario"

local rollout = {}

local TIMEOUT_MIN_S, TIMEOUT_MAX_S = 600, 86400

-- luacheck: max string line length 120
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

local BEGIN = [[

    -- All workloads roll out together, as with `helm upgrade`. Edit these steps as you like.
    c:sleep("30s..35s")
]]

local ROLL_OUT = '    c:controller("$name"):rollout{ wait = false }\n'
local WAIT = '    c:controller("$name"):wait("$timeout")\n'

local DELETE_PODS = [[
    c:go(function() -- With OnDelete an operator deletes the pods.
      local set = c:controller("$name")
      for ordinal = $last, 0, -1 do
        set:pod(ordinal):delete_pod()
        c:wait(function() return is_updated(set, $count - ordinal) end, "$timeout", "the pod is replaced")
      end
    end)
]]

local WAIT_FOR_DELETED = [[
    c:wait(function() return is_updated(c:controller("$name"), $count) end, "$timeout", "all pods are replaced")
]]

local SETTLE = '    c:settle("5m")\n'

-- c:settle ignores a node with replication off, although queries on that node miss the other nodes' files.
local SETTLE_UNREPLICATED = [[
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

--- Returns how long it may take to replace all pods one after another, rounded up to whole minutes.
local function timeout_s(controller)
  local total_s = (controller.replicas * controller.replacement_s + 59) // 60 * 60
  return math.min(math.max(total_s, TIMEOUT_MIN_S), TIMEOUT_MAX_S)
end

local function format_controller(controller)
  local lines = { ("\n    c:%s{"):format(controller.kind:lower()) }
  local function add(template, lua) lines[#lines + 1] = lua and "      " .. template:format(lua) end
  add('name = "%s",', controller.name)
  add("replicas = %d,", controller.replicas)
  add("nodes = %s,", scenario.strings(controller.node_ids))
  add('role = "%s", -- of new pods', controller.new_pod.role)
  for _, argument in ipairs(controller.arguments) do add("%s,", argument) end
  add("config = %s,", controller.setup.lua_config)
  return table.concat(lines, "\n") .. "\n    }\n"
end

local function format_steps(controllers)
  local helpers, starts, waits, unreplicated = "", "", "", {}
  for _, controller in ipairs(controllers) do
    local is_on_delete = controller.is_on_delete
    local values = { name = controller.name, count = controller.replicas,
      last = controller.replicas - 1, timeout = scenario.duration(timeout_s(controller) * 1000) }
    if is_on_delete then helpers = IS_UPDATED end
    if not controller.is_held then
      starts = starts .. (ROLL_OUT .. (is_on_delete and DELETE_PODS or "")):gsub("%$(%l+)", values)
      waits = waits .. (is_on_delete and WAIT_FOR_DELETED or WAIT):gsub("%$(%l+)", values)
    end
    if controller.setup:is_off("ARC_CLUSTER_REPLICATION_ENABLED")
      and controller.new_pod.role ~= "compactor" then
      table.insert(unreplicated, controller.name)
    end
  end
  local declarations = table.concat(list.map(controllers, format_controller))
  return declarations .. CLIENT .. helpers .. BEGIN .. starts .. waits
    .. (#unreplicated > 0 and SETTLE_UNREPLICATED:format(scenario.strings(unreplicated)) or SETTLE)
end

---@return {scenario: string, summary: string}
function rollout.import()
  local controllers, documents = read.controllers()
  local span_s, replaces_pods = 0, false
  for _, controller in ipairs(controllers) do
    span_s = span_s + timeout_s(controller)
    replaces_pods = replaces_pods or controller.replicas > 0 and not controller.is_held
  end
  if not replaces_pods then
    job.refuse("a rollout would replace no pod, because of `partition` or `paused`")
  end
  local cluster = read.cluster(controllers)
  local application = roles.application_name(controllers[1].name)
  local heading = { application = application, purpose = "rollout", span_s = span_s,
    about = ("The pods of %s are replaced under load."):format(application) }
  return {
    summary = ("%s: %s\n"):format(job.input_name, job.count(#documents, "object"))
      .. job.format_notes(false),
    scenario = ("-- Written by `replisim import-k8s` from %s.\n"):format(job.input_name)
      .. job.format_notes(true) .. scenario.format(cluster, heading, format_steps(controllers)),
  }
end

return rollout

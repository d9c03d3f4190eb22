-- Applies the command line of a run to its manifests (--manifests).
--
-- The overrides take part in the import, because a release or a setting also decides other things, such as the defaults
-- of further settings. Each is reported where it takes effect.
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local roles = require "sim.tools.import.workload.roles"
local value = require "sim.tools.import.value"

local overrides = {}

local options = native.options
local replicas, scaled = {}, {} -- by role: the requested number of pods, and the controllers that have got it

--- Moves the sets that override the manifests into the options of the import. Call it before the input is read.
---@return table<string, true> applied these sets
function overrides.apply()
  local applied = value.new_map()
  options.configs = list.filter(options.configs, function(config) return config.file end)
  for _, set in ipairs(options.sets) do
    local key, text = set:match("^([^=]*)=(.*)")
    local config_key = key:match("^%-%-config cluster%.(.*)") or key:match("^%-%-config (.*)")
    local is_release = key == "release" or key == "cluster.release"
    local role = key:match("^cluster%.(%a+)s$")
    if is_release then
      options.release = text
    elseif config_key then
      table.insert(options.configs, { key = config_key, text = text })
    elseif roles.ALL[role] then
      replicas[role], scaled[role] = tonumber(text:match("^%d%d?%d?%d?$")), {}
      if not replicas[role] then job.refuse("%s: expected a number of replicas", key) end
    end
    if is_release or config_key or roles.ALL[role] then value.put(applied, set, true) end
  end
  return applied
end

--- Overrides the replicas of a controller. Its settings are not known yet, so its role may still change.
---@param controller table
function overrides.scale(controller)
  local name, pod = controller.name, controller.pod_spec.parent.value
  local role = roles.choose(name, name, roles.from_pod(pod, controller.container.value))
  if not replicas[role] then return end
  table.insert(scaled[role], controller)
  job.note("severe", "%s: cluster.%ss overrides the replicas: %d -> %d.", name, role,
    controller.replicas, replicas[role])
  controller.replicas = replicas[role]
end

--- Refuses a number of replicas that did not reach exactly one workload of its role. Call it after the import.
function overrides.check()
  for role, found in pairs(scaled) do
    if #found ~= 1 or found[1].new_pod.role ~= role then
      job.refuse("cluster.%ss needs exactly one workload of that role; see --role", role)
    end
  end
end

return overrides

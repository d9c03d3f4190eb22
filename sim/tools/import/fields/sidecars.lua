-- Finds the sidecars that cannot touch the node's process, data or peers, and so count as other applications.
local container = require "sim.tools.import.workload.container"
local list = require "sim.base.lua.list"
local value = require "sim.tools.import.value"

local sidecars = {}

local DIRECTORIES = { ARC_STORAGE_LOCAL_PATH = "./data/arc",
  ARC_CLUSTER_RAFT_DATA_DIR = "./data/raft", ARC_WAL_DIRECTORY = "./data/wal" }

local function find_mount(spec, name)
  return value.find(value.list(spec, "volumeMounts"), "name", name)
end

local function can_touch_node(setup, spec)
  for variable, default in pairs(DIRECTORIES) do
    local mount = container.find_mount(setup, setup:absolute_path(setup:value(variable, default)))
    if mount and find_mount(spec, mount.name) then return true end
  end
  local words = value.text(spec, "name") .. " " .. value.text(spec, "image"):match("[^/]*$")
  return not setup:knows_data_directory()
    or value.contains(words, "proxy", "envoy", "istio", "linkerd", "consul", "kuma", "mesh")
    or value.at(setup.pod, "spec.shareProcessNamespace")
    or value.at(spec, "securityContext.privileged")
    or value.has(spec, "securityContext.capabilities.add")
end

--- Returns those sidecars, and the volumes that no other container mounts.
---@param controller table
---@return table[], table[]
function sidecars.list_detached(controller)
  local setup, detached, others = controller.setup, {}, {}
  for _, key in ipairs { "containers", "initContainers" } do
    for _, spec in ipairs(value.list(setup.pod, "spec." .. key)) do
      local is_sidecar = type(spec) == "table" and spec ~= setup.container
        and (key == "containers" or spec.restartPolicy == "Always")
      table.insert(is_sidecar and not can_touch_node(setup, spec) and detached or others, spec)
    end
  end
  return detached, list.filter(value.list(setup.pod, "spec.volumes"), function(volume)
    local function mounts(spec) return find_mount(spec, value.text(volume, "name")) end
    return list.filter(detached, mounts)[1] and not list.filter(others, mounts)[1]
  end)
end

return sidecars

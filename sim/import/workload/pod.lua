-- Guesses which container of a pod is the node, and which volume holds its files.
local image = require "sim.import.workload.image"
local list = require "sim.import.list"
local value = require "sim.import.value"

local contains, text = value.contains, value.text

local SIDECAR_WORDS = {
  "sidecar", "proxy", "envoy", "exporter", "metrics", "reloader", "fluent", "agent",
}

-- Only this many mounts are searched, since each is looked up among all volumes.
local pod = { MOUNTS_MAX = 200 }

--- Returns how likely a container of this name is the node. A sidecar scores below zero.
---@param job import.Job
---@param name string
---@param workload_name string
---@return integer
function pod.container_score(job, name, workload_name)
  if job.options.container then return name == job.options.container and 1 or -1 end
  if name ~= "" and contains(workload_name, name) then return 2 end
  return list.find(SIDECAR_WORDS, function(word) return contains(name, word) end) and -1 or 1
end

local function has_cluster_variable(container)
  return nil ~= list.find(value.array(container, "env"), function(variable)
    return value.begins(text(variable, "name"), "ARC_CLUSTER_")
  end)
end

--- Returns the node's container, or nil if the pod has no container or lacks that of --container.
---@param job import.Job
---@param object any a pod or a pod template
---@param workload_name string
---@return any
function pod.main_container(job, object, workload_name)
  if job.options.container then
    return value.named(object, "spec.containers", job.options.container)
  end
  local default_name = value.string(value.member(value.get(object, "metadata.annotations"),
    "kubectl.kubernetes.io/default-container"))
  local best, best_score = nil, math.mininteger
  local containers = list.filter(value.array(object, "spec.containers"), value.is_object)
  for _, container in ipairs(containers) do
    local name = text(container, "name")
    local score = pod.container_score(job, name, workload_name)
      + (name == default_name and 4 or 0)
      + (has_cluster_variable(container) and 8 or 0)
      + (image.program(text(container, "image")) and 16 or 0)
    if score > best_score then best, best_score = container, score end
  end
  return best
end

--- Returns the claim template or the entry of `volumes` that a mount refers to.
---@param object any a pod or a pod template
---@param claims any[] the volumeClaimTemplates
---@param mount any
---@return any volume
---@return boolean is_claim_template
function pod.mounted_volume(object, claims, mount)
  local name = text(mount, "name")
  local claim = list.find(claims, function(one) return text(one, "metadata.name") == name end)
  if claim ~= nil then return claim, true end
  return value.named(object, "spec.volumes", name), false
end

-- Claims score highest, and a name that mentions data adds a point. Returns 0 if the volume holds no files.
local function volume_score(volume, mount, is_claim_template)
  if value.get(mount, "readOnly") == true then return 0 end
  local name = text(mount, "name")
  local bonus = (contains(name, "data") or contains(name, "storage")
    or contains(text(mount, "mountPath"), "/data")) and 1 or 0
  if is_claim_template or value.has(volume, "persistentVolumeClaim") then return 3 + bonus end
  -- A hostPath with another name holds a socket, logs or the time zone.
  if value.has(volume, "hostPath") then return 2 * bonus end
  local is_ephemeral = value.member(volume, "emptyDir") ~= nil or value.has(volume, "ephemeral")
  return is_ephemeral and 1 + bonus or 0
end

--- Returns the writable volume that most likely holds the files, and its mount.
---@param object any a pod or a pod template
---@param container any
---@param claims any[] the volumeClaimTemplates
---@return any volume
---@return any mount
function pod.data_volume(object, container, claims)
  local best, best_mount, best_score = nil, nil, 0
  for _, mount in ipairs(list.first(value.array(container, "volumeMounts"), pod.MOUNTS_MAX)) do
    local volume, is_claim_template = pod.mounted_volume(object, claims, mount)
    local score = volume_score(volume, mount, is_claim_template)
    if score > best_score then best, best_mount, best_score = volume, mount, score end
  end
  return best, best_mount
end

return pod

-- Finds pods that the API server accepts, but whose containers the kubelet cannot start.
local formats = require "sim.tools.import.admission.formats"
local image = require "sim.tools.import.workload.image"
local rule = require "sim.tools.import.admission.rule"
local value = require "sim.tools.import.value"

local kubelet = {}

local LIMIT_BYTES_MIN = 1 << 20 -- the container runtime alone needs more to start a process

local function is_repository(path)
  for component in (path .. "/"):gmatch("([^/]*)/") do
    if not component:find("^[%l%d]") or not component:find("[%l%d]$") then return false end
    for separator in component:gmatch("[^%l%d]+") do
      if separator ~= "." and not separator:find("^__?$") and not separator:find("^%-+$") then
        return false
      end
    end
  end
  return true
end

local function is_image(reference)
  local name, digest = reference:match("^%s*([^@%s]*)(%S*)")
  local host, rest = name:match("^([^/]*)/(.*)")
  local has_host = host and host:find("[.:%u]") and host:find("^[%w.:%[%]-]+$")
  local path, tag = (has_host and rest or name):match("^([^:]*)(.*)")
  local hash = digest:match("^@sha256:([%da-f]+)$") or digest:match("^@sha[35]%d+:([%da-f]+)$")
  return is_repository(path) and not reference:find("%S%s+%S")
    and (tag == "" or #tag <= 129 and tag:find("^:[%w_][%w_.-]*$"))
    and (digest == "" or hash and (#hash == 64) == (digest:sub(5, 7) == "256"))
end

local function check_limit(at)
  local bytes = (formats.thousandths(at.value) or 0) / 1000
  if bytes > 0 and bytes < LIMIT_BYTES_MIN then
    at:refuse("is less than 1Mi", "Write a unit such as Mi or Gi. A number alone means bytes, "
      .. "and m means thousandths of a byte.")
  end
end

local function check_user(container)
  local function effective(key)
    local own = container:child("securityContext", key)
    return own.value ~= nil and own or container.parent.parent:child("securityContext", key)
  end
  local user, reference = effective("runAsUser"), value.text(container.value, "image")
  if effective("runAsNonRoot").value ~= true then return end
  if user.value == 0 then
    user:refuse("is 0, although runAsNonRoot is true", "Set runAsUser to another user.")
  elseif user.value == nil and image.program(reference) == "arc" then
    -- Another build of Arc may have a numeric user.
    effective("runAsNonRoot"):refuse("needs a numeric user, but that of Arc's image is a name",
      "Set runAsUser: 1000.").is_doubtful = not reference:find("basekick")
  end
end

local RULES = {
  ["containers|initContainers.*"] = { check_user,
    image = formats.text("[REGISTRY/]NAME[:TAG][@DIGEST], with NAME in lower case", is_image),
    ["resources.limits.memory|ephemeral-storage"] = check_limit },
  ["securityContext.sysctls.*.name"] = function(at)
    local name = value.string(at.value):gsub("/", ".")
    for _, prefix in ipairs { "net.", "kernel.shm", "kernel.msg", "kernel.sem", "fs.mqueue." } do
      if value.starts_with(name, prefix) then return end
    end
    at:refuse("is a setting of the whole Node", "Set it on the Nodes instead.")
  end,
}

local function list_mounted(pod)
  local is_mounted = {}
  for _, name in ipairs(rule.find(pod, "containers|initContainers.*.volumeMounts.*.name")) do
    is_mounted[name.value] = true
  end
  return is_mounted
end

--- Returns the references to required keys, each with the `kind` and `name` of its object, and the `key`.
---@param pod import.Cursor
---@return {kind: string, name: string, key: import.Cursor}[]
function kubelet.list_keys(pod)
  local keys, is_mounted = {}, list_mounted(pod)
  local function add(at, path, key_path)
    for _, source in ipairs(rule.find(at, path)) do
      for _, key in ipairs(source:get("optional") ~= true and rule.find(source, key_path) or {}) do
        table.insert(keys, { key = key,
          kind = value.string(source.key):find("^secret") and "Secret" or "ConfigMap",
          name = value.shown(source.value, source:get("secretName") and "secretName" or "name") })
      end
    end
  end
  add(pod, "containers|initContainers.*.env.*.valueFrom.configMapKeyRef|secretKeyRef", "key")
  for _, volume in ipairs(rule.find(pod, "volumes.*")) do
    if is_mounted[volume:get("name")] then
      add(volume, "configMap|secret", "items.*.key")
      add(volume, "projected.sources.*.configMap|secret", "items.*.key")
    end
  end
  return keys
end

---@param workload import.Cursor the `spec` of a StatefulSet or Deployment
function kubelet.check(workload)
  local pod = workload:child("template", "spec")
  local is_mounted = list_mounted(pod)
  rule.apply(pod, RULES)
  for _, claim in ipairs(rule.find(workload, "volumeClaimTemplates.*")) do
    if claim:get("spec.volumeMode") == "Block" and is_mounted[claim:get("metadata.name")] then
      claim:child("spec", "volumeMode"):refuse("is Block, although a volumeMount needs a file "
        .. "system", "Remove volumeMode.")
    end
  end
end

return kubelet

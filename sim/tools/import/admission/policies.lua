-- Finds pods and claims that the policies of their namespace refuse: Pod Security, LimitRanges and ResourceQuotas.
local formats = require "sim.tools.import.admission.formats"
local list = require "sim.base.lua.list"
local rule = require "sim.tools.import.admission.rule"
local value = require "sim.tools.import.value"

local policies = {}

local one_of, thousandths = formats.one_of, formats.thousandths
local CONTAINERS = "containers|initContainers.*"

-- Pod Security

local function only(wanted)
  return function(at)
    if at.value ~= wanted then at:refuse("is not allowed", ("Write %s."):format(wanted)) end
  end
end

local CONFINED = { ["seccompProfile|appArmorProfile.type"] = one_of "RuntimeDefault|Localhost" }
local BASELINE = { ["hostNetwork|hostPID|hostIPC"] = only(false), securityContext = CONFINED,
  ["volumes.*.hostPath"] = rule.forbidden "in the namespace",
  [CONTAINERS] = { ["ports.*.hostPort"] = only(0), securityContext = { CONFINED,
    privileged = only(false), ["capabilities.add.*"] = one_of("AUDIT_WRITE|CHOWN|DAC_OVERRIDE|"
      .. "FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT") } } }

local function check_restricted_container(container)
  local own, pod = container:child("securityContext"), container.parent.parent
  local drops_all = false
  for _, name in ipairs(value.list(own.value, "capabilities.drop")) do
    drops_all = drops_all or name == "ALL"
  end
  local missing = table.concat {
    own:get("allowPrivilegeEscalation") == false and "" or ", allowPrivilegeEscalation: false",
    drops_all and "" or ", capabilities: {drop: [ALL]}",
    (own:get("runAsNonRoot") or pod:get("securityContext.runAsNonRoot")) and ""
      or ", runAsNonRoot: true",
    (own:get("seccompProfile") or pod:get("securityContext.seccompProfile")) and ""
      or ", seccompProfile: {type: RuntimeDefault}" }
  if missing ~= "" then own:refuse("is incomplete", ("Set %s."):format(missing:sub(3))) end
end

local NON_ROOT = { runAsNonRoot = only(true), runAsUser = formats.range(1) }
local LEVELS = { baseline = BASELINE, restricted = { BASELINE, securityContext = NON_ROOT,
  ["volumes.*.nfs|iscsi|cephfs|gitRepo"] = rule.forbidden "in the namespace",
  [CONTAINERS] = { check_restricted_container,
    securityContext = { NON_ROOT, ["capabilities.add.*"] = one_of "NET_BIND_SERVICE" } } } }

--- Applies the level that a Namespace enforces. Returns true if that is an old version, which may allow more.
---@param namespace import.Cursor
---@param workload import.Cursor the `spec` of a StatefulSet or Deployment
---@return boolean is_doubtful
function policies.check_security(namespace, workload)
  local labels = value.map(namespace.value, "metadata.labels")
  local version = value.string(labels["pod-security.kubernetes.io/enforce-version"])
  rule.apply(workload:child("template", "spec"),
    LEVELS[labels["pod-security.kubernetes.io/enforce"]] or {})
  return (tonumber(version:match("^v1%.(%d+)$")) or math.huge) < 23
end

-- Resources

local RESOURCES = { "cpu", "memory", "ephemeral-storage" }
-- This field replaces the sums of the containers. The policies on sums are then not judged.
local POD_RESOURCES = "template.spec.resources"
local ITEMS_MAX, QUOTA_KEYS_MAX = 5, 50 -- bound the time that matching them with containers takes

local function items_of(range)
  return list.map(list.head(value.list(range.value, "spec.limits"), ITEMS_MAX),
    function(_, index) return range:child("spec", "limits", index) end)
end

--- Returns the request and the limit that a container gets, from the defaults of the LimitRanges.
local function resolve(container, resource, ranges)
  local function own(key) return thousandths(container:child("resources", key, resource).value) end
  local request, limit = own("requests") or own("limits"), own("limits")
  for _, range in ipairs(ranges) do
    for _, item in ipairs(items_of(range)) do
      local function bound(key) return thousandths(item:child(key, resource).value) end
      if item:get("type") == "Container" then
        limit = limit or bound("default") or bound("max")
        request = request or bound("defaultRequest") or bound("default") or bound("max")
          or bound("min")
      end
    end
  end
  return { requests = request, limits = limit }
end

--- Returns what a pod requests or is limited to. Sidecars add to the containers, and other init containers run alone.
local function pod_total(workload, side, resource, ranges)
  local sum, peak = 0, 0
  for _, container in ipairs(rule.find(workload, "template.spec.initContainers|containers.*")) do
    local amount = resolve(container, resource, ranges)[side] or 0
    peak = math.max(peak, sum + amount)
    if container.parent.key == "containers" or container:get("restartPolicy") == "Always" then
      sum = sum + amount
    end
  end
  return peak
end

local function check_bounds(item, resource, at, amounts)
  local function bound(key) return thousandths(item:child(key, resource).value) end
  local request, limit = amounts.requests, amounts.limits
  local broken = request and request < (bound("min") or 0) and "min"
    or (limit or request or 0) > (bound("max") or math.huge) and "max"
    or request and limit and limit * 1000 > request * (bound("maxLimitRequestRatio") or math.huge)
      and "maxLimitRequestRatio"
  if broken then
    at:refuse(("violates its %s for %s"):format(broken, resource),
      ("Change the %s here, or the LimitRange."):format(resource))
  end
end

---@param range import.Cursor
---@param workload import.Cursor
---@param ranges import.Cursor[] all LimitRanges of the namespace
function policies.check_range(range, workload, ranges)
  local containers = rule.find(workload, "template.spec." .. CONTAINERS)
  local sizes = rule.find(workload, "volumeClaimTemplates.*.spec.resources.requests.storage")
  for _, item in ipairs(items_of(range)) do
    for _, resource in ipairs(RESOURCES) do
      for _, container in ipairs(item:get("type") == "Container" and containers or {}) do
        local amounts, at = resolve(container, resource, ranges), container:child("resources")
        if not at:get("limits." .. resource) and amounts.limits
          and amounts.requests > amounts.limits then
          at:child("requests", resource):refuse("is above its default limit", "Set a limit too.")
        else
          check_bounds(item, resource, at, amounts)
        end
      end
      if item:get("type") == "Pod" and not workload:get(POD_RESOURCES) then
        check_bounds(item, resource, workload:child("template", "spec", "containers"),
          { requests = pod_total(workload, "requests", resource, ranges),
            limits = pod_total(workload, "limits", resource, ranges) })
      end
    end
    for _, at in ipairs(item:get("type") == "PersistentVolumeClaim" and sizes or {}) do
      check_bounds(item, "storage", at, { requests = thousandths(at.value) })
    end
  end
end

--- Returns what one pod and its claims count toward a key of a quota, in thousandths.
local function pod_usage(workload, key, ranges)
  local side, resource = key:match("^(%l+)%.([%l-]+)$")
  local usage = (key == "pods" or key == "count/pods") and 1000 or 0
  for _, claim in ipairs(rule.find(workload, "volumeClaimTemplates.*.spec")) do
    local class, rest = key:match("^([^/]*)%.storageclass%.storage%.k8s%.io/(.*)")
    local own = class and class == claim:get("storageClassName") and rest or key:gsub("^count/", "")
    usage = usage + (own == "persistentvolumeclaims" and 1000
      or own == "requests.storage" and thousandths(claim:get("resources.requests.storage")) or 0)
  end
  side, resource = side or "requests", resource or key
  for _, container in ipairs(rule.find(workload, "template.spec." .. CONTAINERS)) do
    if (resource == "cpu" or resource == "memory")
      and not resolve(container, resource, ranges)[side] then
      container:child("resources", side, resource):refuse("is missing",
        "Set it, because the quota requires it of every container.")
    end
  end
  return usage + pod_total(workload, side, resource, ranges)
end

--- Adds the workload's pods to `used`, and refuses the workload that exceeds the quota. Quotas with scopes are skipped.
---@param quota import.Cursor
---@param workload import.Cursor
---@param ranges import.Cursor[]
---@param used table<any, number> by key of `hard`
function policies.check_quota(quota, workload, ranges, used)
  if rule.find(quota, "spec.scopes|scopeSelector.*")[1] or workload:get(POD_RESOURCES) then
    return
  end
  local replicas = math.tointeger(workload:get("replicas")) or 1
  for _, hard in ipairs((list.head(rule.find(quota, "spec.hard.*"), QUOTA_KEYS_MAX))) do
    local usage = replicas * pod_usage(workload, tostring(hard.key), ranges)
    used[hard.key] = (used[hard.key] or 0) + usage
    if usage > 0 and used[hard.key] > (thousandths(hard.value) or math.huge) then
      workload:child("replicas"):refuse(("needs more than its %s"):format((hard:locate())),
        "Raise the quota, or request less.")
    end
  end
end

return policies

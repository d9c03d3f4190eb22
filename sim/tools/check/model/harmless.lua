-- The edits that need no review although they change nothing that is simulated or reported. Any other such edit of an
-- object that the cluster depends on is not judged.
local edits = require "sim.tools.check.model.edits"
local limits = require "sim.tools.import.workload.limits"
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"
local ties = require "sim.tools.import.fields.ties"
local value = require "sim.tools.import.value"

local harmless = {}

local WORKLOADS = "StatefulSet Deployment"

local function is_added(edit) return edit.action == "added" end

local function is_kept(edit) return edit.action ~= "removed" end

--- Annotations configure load balancers, routes and storage, and policies select a Namespace by its labels.
local function is_description(edit)
  if edit.kind == "Namespace" and edit.path:find("^metadata%.labels") then
    return is_added(edit) or value.contains(edit.path, "app.kubernetes.io/", "helm.sh/")
  end
  return not value.contains(edit.path, "load-balancer", "ingress.", "external-dns", "storageclass.",
    "sealedsecrets.", "service.kubernetes.io/", "/ttl")
end

local function is_readable_setting(edit)
  if value.is_ciphertext(edit.old) or value.is_ciphertext(edit.new) then return false end
  if edit.use == "sidecar" then return false end
  return edit.use ~= "other" or edit.path:find("%.toml$") or is_added(edit)
end

local function is_unused_key(edit, old)
  local key = value.at(edit.new, "secretKey") or edit.path:match("encryptedData%.(.*)")
  return is_added(edit) and edit.use ~= "environment" and not old.referenced[key]
end

--- A secret that was never refreshed may get a new value.
local function was_refreshed(edit) return not value.scalar(edit.old):find("^[0hms]+$") end

local function keeps_reference(edit) return not edit.path:find("KeyRef%.key$") end

local function has_grown(edit)
  return (value.parse_quantity(value.scalar(edit.new)) or 0)
    >= (value.parse_quantity(value.scalar(edit.old)) or math.huge)
end

local function repository_of(image)
  return (value.scalar(image):gsub("@.*", ""):gsub(":[^/]*$", ""))
end

local function keeps_repository(edit) return repository_of(edit.old) == repository_of(edit.new) end

--- Returns true if only the version number of an image changes, and any digest with it.
local function is_version_bump(edit)
  local function split(image)
    local tag = value.scalar(image):sub(#repository_of(image) + 1)
    return tag:gsub("@.*", ""):gsub("[%d.]+", "", 1), tag:match("@.*")
  end
  local old_variant, old_digest = split(edit.old)
  local variant, digest = split(edit.new)
  return keeps_repository(edit) and variant == old_variant and not (digest and digest == old_digest)
end

--- A large request could leave no Node for the pod.
local function is_modest_growth(edit)
  local most = edit.path:find("cpu$") and 1 or 1 << 30
  return has_grown(edit) and (value.parse_quantity(value.scalar(edit.new)) or 0) <= most
end

--- A limit is also the request, unless the container has one.
local function is_looser_limit(edit)
  local member, name = edit.object, edit.keys[#edit.keys]
  if limits.is_cut(value.parse_amount(name, edit.old), value.parse_amount(name, edit.new)) then
    return false
  end
  for depth = 2, #edit.keys - 2 do member = member[edit.keys[depth]] end
  if not value.has(member, "requests." .. name) then return is_modest_growth(edit) end
  return has_grown(edit)
end

--- The arguments of a shell are a program, and nothing proves that a new program keeps running.
local function is_plain_argument(edit)
  local container = edit.object.value.spec.template.spec[edit.keys[6]][edit.keys[7]]
  local words =
    list.extend(list.copy(value.list(container, "command")), value.list(container, "args"))
  return not list.filter(words, function(word) return value.scalar(word):find("^%-%l?%l?c$") end)[1]
end

--- A toleration with a time replaces the 300 s for which a pod stays on a failed Node.
local function is_lasting_toleration(edit)
  return is_added(edit) and not list.filter(patch.is_list(edit.new) and edit.new or { edit.new },
    function(each) return value.at(each, "tolerationSeconds") end)[1]
end

local function is_sidecar_file(edit) return edit.use == "sidecar" and is_kept(edit) end

--- Nothing is known of what a sidecar, or another port of the node, answers to the clients of a Service.
local function reaches_node(edit)
  return not (edit.object.other_ports or {})[edit.keys[#edit.keys - 1]]
end

--- A row covers the fields of its paths and all below them, in its `kinds` or in any. POD stands for the spec of a pod
--- template, CONTAINER for one of its containers, SIDECAR for one that cannot touch the node, and [] for any element.
--- With `exact`, nothing below is covered.
local ROWS = {
  { name = "sidecar", "SIDECAR.env SIDECAR.envFrom" },
  { name = "sidecar", when = is_plain_argument, "SIDECAR.args" },
  { name = "sidecar", "SIDECAR.configMap SIDECAR.secret" }, -- of a volume that only sidecars mount
  { name = "sidecar", when = keeps_repository, "SIDECAR.image" },
  { name = "sidecar", when = is_looser_limit, "SIDECAR.resources.limits" },
  { name = "sidecar", when = is_modest_growth, "SIDECAR.resources.requests" },
  { name = "sidecar", kinds = "ConfigMap Secret", when = is_sidecar_file, "data stringData" },
  { name = "description", when = is_description,
    "metadata.labels metadata.annotations spec.template.metadata.labels \z
    spec.template.metadata.annotations spec.target.template.metadata" },
  { name = "bookkeeping", "status apiVersion metadata.uid metadata.resourceVersion \z
    metadata.generation metadata.creationTimestamp metadata.managedFields \z
    spec.template.metadata.creationTimestamp spec.revisionHistoryLimit \z
    spec.interval spec.retryInterval spec.timeout spec.syncPolicy.retry spec.renewBefore \z
    automountServiceAccountToken allowVolumeExpansion description" },
  { name = "bookkeeping", when = was_refreshed, "spec.refreshInterval" },
  -- The importer judges each value of these fields, and transition.lua and rollout.lua compare old and new.
  { name = "checked", kinds = WORKLOADS, when = keeps_reference,
    "spec.selector spec.volumeClaimTemplates \z
    spec.podManagementPolicy spec.updateStrategy spec.strategy spec.minReadySeconds \z
    spec.persistentVolumeClaimRetentionPolicy POD.terminationGracePeriodSeconds POD.volumes \z
    POD.affinity.podAntiAffinity POD.topologySpreadConstraints POD.dnsPolicy POD.restartPolicy \z
    POD.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution \z
    POD.automountServiceAccountToken POD.enableServiceLinks POD.securityContext.seccompProfile \z
    POD.securityContext.fsGroupChangePolicy CONTAINER.env CONTAINER.envFrom CONTAINER.command \z
    CONTAINER.args CONTAINER.ports CONTAINER.resources CONTAINER.lifecycle CONTAINER.volumeMounts \z
    CONTAINER.livenessProbe CONTAINER.readinessProbe CONTAINER.startupProbe \z
    CONTAINER.imagePullPolicy CONTAINER.terminationMessagePolicy \z
    CONTAINER.terminationMessagePath" },
  { name = "checked", kinds = WORKLOADS, when = is_kept,
    "POD.initContainers POD.serviceAccountName POD.priorityClassName POD.dnsConfig" },
  { name = "checked", kinds = "PodDisruptionBudget HorizontalPodAutoscaler", "spec" },
  { name = "checked", kinds = "Service",
    "spec.selector spec.sessionAffinity spec.sessionAffinityConfig spec.publishNotReadyAddresses" },
  { name = "checked", kinds = "Service", when = reaches_node, "spec.ports[].targetPort" },
  { name = "checked", kinds = "ConfigMap Secret", when = is_readable_setting, "data stringData" },
  { name = "addition", when = is_added, "POD.securityContext CONTAINER.securityContext \z
    POD.imagePullSecrets imagePullSecrets spec.ports[].name spec.ports[].protocol \z
    spec.type" },
  { name = "addition", when = is_lasting_toleration, exact = true,
    "POD.tolerations POD.tolerations[]" },
  { name = "addition", when = is_added, exact = true,
    "spec.ports spec.ports[] spec.rules[] spec.tls[] spec.tls[].hosts[] spec.dnsNames[] \z
    spec.hostnames[] spec.ingress[] spec.egress[] spec.ingress[].from[] spec.ingress[].ports[] \z
    spec.egress[].to[] spec.egress[].ports[]" },
  { name = "addition", when = is_unused_key, exact = true, "spec.data[]" },
  { name = "addition", when = is_unused_key, "spec.encryptedData" },
  { name = "addition", kinds = "PersistentVolumeClaim", when = has_grown,
    "spec.resources.requests.storage" },
}

--- The new manifests show all that follows if an object of these kinds is gone.
local REMOVABLE = list.set_of [[
  PodDisruptionBudget HorizontalPodAutoscaler VerticalPodAutoscaler ResourceQuota LimitRange Job
  CronJob]]
--- These hold nothing that is lost with them, once no object refers to them.
local REPLACEABLE = list.set_of [[
  ConfigMap Secret ExternalSecret SealedSecret Certificate ServiceAccount PriorityClass]]

local function covers(row, edit, path, old)
  if row.kinds and not list.set_of(row.kinds)[edit.kind] then return false end
  for field in row[1]:gmatch("%S+") do
    local is_below = value.starts_with(path, field) and path:find("^[.[]", #field + 1)
    if path == field or is_below and not row.exact then
      return not row.when or row.when(edit, old)
    end
  end
  return false
end

--- Returns true if a new object can take away what the old ones provided: a Secret's content, the requests for a host,
--- or a client's access. A further NetworkPolicy for the same pods and direction only allows more.
local function can_displace(edit, old)
  local function has_old(is_alike)
    return list.filter(old.objects, function(each) return each.use and is_alike(each) end)[1] ~= nil
  end
  if edit.kind:find("Secret$") then
    return has_old(function(each)
      return each.value.kind:find("Secret$") and each.provides == edit.object.provides
    end)
  elseif value.contains(edit.kind, "Ingress", "Route") then
    local hosts = ties.of_kind(old.objects, edit.kind)
    for host in pairs(ties.of_kind({ edit.object }, edit.kind)) do
      if hosts[host] then return true end
    end
  elseif edit.kind == "NetworkPolicy" then
    return not has_old(function(each)
      return not list.filter({ "metadata.namespace", "spec.podSelector", "spec.policyTypes" },
        function(path)
          return not patch.are_equal(value.at(each.value, path), value.at(edit.object.value, path))
        end)[1]
    end)
  end
  return value.contains(edit.kind, "Policy", "Authentication")
end

local function is_in_sidecar(edit, model)
  local _, workload = patch.find(model.workloads, "name", edit.name)
  if not workload or workload.kind ~= edit.kind then return false end
  local field, name = edit.path:match("(%a+)%[(.-)%]")
  local members = field == "volumes" and workload.sidecar_volumes or workload.sidecars
  return name ~= nil and patch.find(members, "name", name) ~= nil
end

--- Returns the image's repository and the seed addresses of a container, which identify the cluster that it joins.
local function identify_cluster(container)
  local _, seeds = patch.find(value.list(container, "env"), "name", "ARC_CLUSTER_SEEDS")
  return repository_of(value.at(container, "image"))
    .. " " .. value.scalar(value.at(seeds, "value"))
end

--- Returns true if an edit is of a workload that --select leaves out, although it joins the cluster on either side.
local function is_of_unselected_member(edit, ...)
  for _, model in ipairs(list.set_of(WORKLOADS)[edit.kind] and { ... } or {}) do
    local is_own = {}
    for _, workload in ipairs(model.workloads) do
      local spec = model.objects[workload.object].value.spec.template.spec
      is_own[identify_cluster(spec.containers[workload.container_index])] = true
    end
    local object = edits.by_key(model)[edits.key(edit.object)] or {}
    for _, container in ipairs(value.list(object.value, "spec.template.spec.containers")) do
      if is_own[identify_cluster(container)] then return true end
    end
  end
  return false
end

--- Returns true if an edit of any application takes away what a route names, or a label that a NetworkPolicy selects.
local function may_cut_off_clients(edit, new)
  local label = edit.old and edit.path:match("template%.metadata%.labels%.(.*)")
  if label then
    local selected = ties.of_kind(new.objects, "NetworkPolicy")
    return selected[label .. "=" .. value.scalar(edit.old)]
  end
  return edit.kind == "Service" and edit.path == "" and edit.old and new.referenced[edit.name]
end

--- The old selector of a NetworkPolicy may have included other pods, which then lose what it allowed.
local function keeps_connections(edit)
  if not edit.object.blocks_nothing then return false end
  if edit.path == "" then return is_added(edit) end
  return edit.path:find("^spec%.") and not edit.path:find("^spec%.podSelector")
end

--- The timeouts in a pod's spec and in its settings are simulated, or limits.list_cuts compares them.
local function shortens_timeout(edit)
  local path = edit.path:lower()
  return path:find("timeout") and (path:find("metadata%.annotations%.")
    or path:find("^spec%.") and not path:find("^spec%.template%."))
    and limits.is_cut(edit.old, edit.new, "timeout")
end

--- Returns the name of the row that covers an edit, if any does.
---@param edit preflight.Edit
---@param old preflight.Model
---@param new preflight.Model
---@return string?
function harmless.find(edit, old, new)
  if may_cut_off_clients(edit, new) then return nil end
  if not edit.use then
    return (edit.path:find("^metadata") or not is_of_unselected_member(edit, old, new))
      and "other application" or nil
  end
  if shortens_timeout(edit) then return nil end
  if keeps_connections(edit) then return "checked" end
  if edit.path == "" and is_added(edit) then
    return not can_displace(edit, old) and "checked" or nil
  elseif edit.path == "" then
    local is_unused = REPLACEABLE[edit.kind] and not new.referenced[edit.object.provides]
    return (REMOVABLE[edit.kind] or is_unused) and "checked" or nil
  end
  if edit.is_frozen and not edit.path:find("^metadata") then return nil end
  local path = edit.path:gsub("%b[]", "[]"):gsub("^spec%.template%.spec", "POD")
  local function find_row(field)
    return (list.filter(ROWS, function(row) return covers(row, edit, field, old) end)[1] or {}).name
  end
  local is_sidecar = is_in_sidecar(edit, old) and is_in_sidecar(edit, new)
  return is_sidecar and find_row((path:gsub("^POD%.%a+%[%]", "SIDECAR")))
    or find_row((path:gsub("^POD%.containers%[%]", "CONTAINER")))
end

--- Returns true if the scenarios and findings that an edit changes show all of its effect. They do not show what
--- clients outside the input depend on, or what is deleted with an object.
---@param edit preflight.Edit
---@param old preflight.Model
---@return boolean
function harmless.is_simulated(edit, old)
  if edit.path == "" then return is_added(edit) and edit.is_reported or false end
  if edit.is_frozen then return false end
  if patch.find(old.workloads, "image", edit.old) and not is_version_bump(edit) then
    return false
  end
  local is_workload = list.set_of(WORKLOADS)[edit.kind]
  return edit.is_reported or is_workload and edit.is_read or false
end

return harmless

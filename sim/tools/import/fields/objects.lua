-- Decides whether an object that the importer has not used could affect the cluster's pods.
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local value = require "sim.tools.import.value"

local objects = {}

local contains = value.contains

-- These kinds grant access, observe, route requests to a Service, or record what other objects cause.
local HARMLESS_KINDS = value.set_of [[
  ConfigMap Secret ServiceAccount Role RoleBinding ClusterRole ClusterRoleBinding ServiceMonitor
  PodMonitor PrometheusRule PodMonitoring VMServiceScrape VMPodScrape GrafanaDashboard Ingress
  IngressClass IngressRoute Gateway HTTPRoute GRPCRoute Route Certificate Issuer ClusterIssuer
  ExternalSecret SealedSecret SecretStore ClusterSecretStore SecretProviderClass VolumeSnapshot
  VolumeSnapshotClass CustomResourceDefinition Event Node ControllerRevision Lease]]

-- These harmless kinds provide something that the pods or their clients may depend on.
local PROVIDING_KINDS = value.set_of [[
  ServiceAccount ExternalSecret SealedSecret Certificate Issuer ClusterIssuer SecretStore
  ClusterSecretStore SecretProviderClass IngressClass IngressRoute Gateway GRPCRoute Route
  CustomResourceDefinition]]

-- The API groups of the kinds in classes.lua. A custom resource can have the same kind.
local GROUPS = {
  StatefulSet = "apps", Deployment = "apps", PodDisruptionBudget = "policy", Service = "",
  NetworkPolicy = "networking.k8s.io", HorizontalPodAutoscaler = "autoscaling", ConfigMap = "",
  Secret = "", PersistentVolumeClaim = "",
}

-- These provisioners make network disks, which follow a pod to another Node as the simulated claims do.
local NETWORK_DISKS = value.set_of [[
  ebs.csi.aws.com ebs.csi.eks.amazonaws.com pd.csi.storage.gke.io disk.csi.azure.com
  kubernetes.io/aws-ebs kubernetes.io/gce-pd kubernetes.io/azure-disk cinder.csi.openstack.org]]

local DEPLOYERS = value.set_of "Application ApplicationSet Kustomization"
local FLUX_LABEL = "kustomize.toolkit.fluxcd.io/name"
local SHARED_NAMESPACES = value.set_of "kube-system istio-system"

local POD_PATHS = { "spec.jobTemplate.spec.template.spec", "spec.template.spec", "spec" }

--- The names by which other objects can refer to the cluster.
---@class import.Identity
---@field names table<string, boolean> of the workloads, their Services and their claims
---@field claim_prefixes table<string, boolean> the names of the claims of StatefulSets, without the ordinal
---@field labels table<string, boolean> of the pods, as KEY=VALUE
---@field namespaces table<string, boolean> "" stands for any
---@field deployer? string the Kustomization of Flux that the labels of the workloads name
---@field classes table<string, boolean> the storage and priority classes; "" is the default storage class

---@param controllers table[]
---@return import.Identity
function objects.describe_cluster(controllers)
  local cluster = { names = {}, claim_prefixes = {}, labels = {}, namespaces = {}, classes = {} }
  for _, controller in ipairs(controllers) do
    local pod = controller.setup.pod
    cluster.deployer = value.map(controller.document.value, "metadata.labels")[FLUX_LABEL]
    cluster.names[controller.name], cluster.namespaces[controller.namespace] = true, true
    for _, name in ipairs(controller.setup.services) do cluster.names[name] = true end
    for key, label in pairs(value.map(pod, "metadata.labels")) do
      cluster.labels[key .. "=" .. value.scalar(label)] = true
    end
    for _, claim in ipairs(controller.claims) do
      cluster.claim_prefixes[value.text(claim, "metadata.name") .. "-" .. controller.name] = true
      cluster.classes[value.text(claim, "spec.storageClassName")] = true
    end
    for _, volume in ipairs(value.list(pod, "spec.volumes")) do
      cluster.names[value.text(volume, "persistentVolumeClaim.claimName")] = true
    end
    if value.has(pod, "spec.priorityClassName") then
      cluster.classes[value.text(pod, "spec.priorityClassName")] = true
    end
  end
  cluster.names[""] = nil
  return cluster
end

local function is_named(text, cluster)
  local stem = text:match("^(.*)%-%d+$")
  return cluster.names[text] or stem and (cluster.names[stem] or cluster.claim_prefixes[stem])
end

--- Returns true if a value in `member` names an object of the cluster, or is a label of its pods.
local function mentions(member, cluster, key)
  if type(member) ~= "table" then
    local text = value.scalar(member)
    return is_named(text:match("^[^.:]*"), cluster) or cluster.labels[text]
      or cluster.labels[("%s=%s"):format(key, text)]
  end
  for own, child in pairs(member) do
    local label = own == "values" and member.key or json.is_array(member) and key or own
    if mentions(child, cluster, label) then return true end
  end
  return false
end

local function is_in_namespace(namespace, cluster)
  return namespace == "" or cluster.namespaces[namespace] or cluster.namespaces[""]
end

objects.is_in_namespace = is_in_namespace

local function find_pod(object)
  for _, path in ipairs(POD_PATHS) do
    if value.has(object, path .. ".containers") then return value.at(object, path) end
  end
end

local function effect_of_pod(pod, cluster)
  for _, volume in ipairs(value.list(pod, "volumes")) do
    if is_named(value.text(volume, "persistentVolumeClaim.claimName"), cluster) then
      return "It mounts a volume of the cluster, so it can change the files or keep a pod from \z
        starting."
    end
  end
  for _, key in ipairs { "initContainers", "containers" } do
    for _, spec in ipairs(value.list(pod, key)) do
      for _, words in ipairs { { value.text(spec, "image") }, value.list(spec, "command"),
        value.list(spec, "args") } do
        for _, word in ipairs(words) do
          if contains(value.string(word), "kubectl", "descheduler", "chaos") then
            return "It uses the Kubernetes API, so it can delete or change pods and volumes."
          end
        end
      end
    end
  end
end

local function always(effect) return function() return effect end end

local function effect_of_volume(object, cluster)
  return (cluster.classes[value.text(object, "spec.storageClassName")]
    or mentions(value.at(object, "spec.claimRef"), cluster))
    and "A pod may get this volume, which can be smaller than simulated or tie the pod to a Node."
end

local function is_class_used(object, cluster)
  local annotations = value.map(object, "metadata.annotations")
  return cluster.classes[value.text(object, "metadata.name")]
    or cluster.classes[""] and annotations["storageclass.kubernetes.io/is-default-class"] == "true"
end

local function effect_of_storage_class(object, cluster)
  local is_usual = NETWORK_DISKS[value.text(object, "provisioner")]
    and not value.has(object, "allowedTopologies")
  return is_class_used(object, cluster) and not is_usual
    and "Its volumes may be tied to a Node or zone, or be on a network file system."
end

local function effect_of_namespace(object, cluster)
  if not is_in_namespace(value.text(object, "metadata.name"), cluster) then return nil end
  for _, path in ipairs { "metadata.labels", "metadata.annotations" } do
    for key, member in pairs(value.map(object, path)) do
      if contains(key, "inject", "istio.io/", "node-selector", "defaultTolerations")
        and member ~= "disabled" then
        return "Its labels or annotations make Kubernetes change the pods."
      elseif key == "pod-security.kubernetes.io/enforce" and member ~= "privileged" then
        return "Pod Security can refuse the pods."
      end
    end
  end
end

--- Each function returns what an object of the kind could do, or a false value if it is harmless.
local EFFECTS = {
  Namespace = effect_of_namespace,
  StorageClass = effect_of_storage_class,
  PersistentVolume = effect_of_volume,
  ResourceQuota = always "It can keep pods or claims from being created, as during a rollout.",
  LimitRange = always "It can give the containers limits, or refuse them.",
  PriorityClass = function(object, cluster)
    return cluster.classes[value.text(object, "metadata.name")]
      and (tonumber(value.scalar(object.value)) or 0) < 0 and "Any other pod can preempt the pods."
  end,
  VerticalPodAutoscaler = function(object, cluster)
    return value.at(object, "spec.updatePolicy.updateMode") ~= "Off"
      and mentions(object.spec, cluster) and "It can evict the pods and change their resources."
  end,
}

--- Returns true unless the object is a custom resource, or of a kind that classes.lua lacks.
---@param document table
---@return boolean
function objects.is_built_in(document)
  local group = value.text(document.value, "apiVersion"):match("^(.*%..*)/")
  return GROUPS[document.kind] ~= nil and (not group or group == GROUPS[document.kind])
end

--- Returns the part of an object that decides what it does. Only a Namespace acts through its metadata.
---@param document table
---@return table
function objects.content(document)
  local content = list.copy(document.value or document.unread_value)
  if document.kind ~= "Namespace" then content.metadata = nil end
  return content
end

--- Returns true if the result depends on an object that the importer does not read.
---@param object table
---@return boolean
function objects.needs_value(object)
  local kind = value.text(object, "kind")
  return (not HARMLESS_KINDS[kind] or PROVIDING_KINDS[kind] == true)
    and not value.has(value.list(object, "metadata.ownerReferences")[1], "controller")
end

--- Returns true if an unused object of a built-in kind may be meant for the cluster, and be unused by mistake.
---@param document table
---@param cluster import.Identity
---@return boolean
function objects.may_belong(document, cluster)
  return not HARMLESS_KINDS[document.kind] and not find_pod(document.value)
    and is_in_namespace(document.namespace, cluster)
    and (is_named(document.name, cluster) or mentions(document.value.spec, cluster)) or false
end

--- Returns a sentence on what an unused object could do to the cluster, or a false value if it is harmless.
---@param document table
---@param cluster import.Identity
---@return string|false|nil
function objects.find_effect(document, cluster)
  local kind, object = document.kind, document.value or document.unread_value
  if not object or HARMLESS_KINDS[kind] or not is_in_namespace(document.namespace, cluster) then
    return nil
  elseif document.marks and next(document.marks) and GROUPS[kind] then
    return "It is a custom resource, but was read like the built-in kind."
  elseif EFFECTS[kind] then
    return EFFECTS[kind](object, cluster)
  elseif find_pod(object) then
    return effect_of_pod(find_pod(object), cluster)
  elseif objects.is_built_in(document) then
    return kind == "HorizontalPodAutoscaler" and mentions(object.spec, cluster)
      and "It can change the number of pods."
  elseif contains(kind, "Policy", "Webhook", "Authentication", "Sidecar", "Filter", "Chaos",
    "Sleep") then
    return "It can apply to all pods, and change them or block their traffic."
  end
  return mentions(object.spec, cluster) and "It names or selects the pods, and may change them."
end

--- Returns true if an object contains, deploys, stores, routes to or otherwise acts on the cluster.
---@param document table
---@param cluster import.Identity
---@return any
function objects.concerns(document, cluster)
  local kind, object = document.kind, document.value or document.unread_value
  local destination =
    value.text(object, "spec.destination.namespace") .. value.text(object, "spec.targetNamespace")
  if kind == "Namespace" then return is_in_namespace(document.name, cluster) end
  if kind == "StorageClass" then return is_class_used(object, cluster) end
  if kind == "Kustomization" and cluster.deployer then return document.name == cluster.deployer end
  if DEPLOYERS[kind] then return is_in_namespace(destination, cluster) end
  if SHARED_NAMESPACES[document.namespace]
    and (contains(kind, "Policy", "Authentication") or contains(document.name, "dns")) then
    return true
  end
  if not is_in_namespace(document.namespace, cluster) then return false end
  if kind == "PersistentVolumeClaim" or kind == "Service" then
    return is_named(document.name, cluster)
  end
  return objects.find_effect(document, cluster)
    or contains(kind, "Ingress", "Route") and mentions(object.spec, cluster)
end

return objects

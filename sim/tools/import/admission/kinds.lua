-- The rules (rule.lua) by which the API server of Kubernetes 1.34 validates each kind that the importer reads.
local POD = require "sim.tools.import.admission.pod"
local formats = require "sim.tools.import.admission.formats"
local json = require "sim.base.lua.json"
local rule = require "sim.tools.import.admission.rule"
local value = require "sim.tools.import.value"

local exclusive, forbidden, is, unique, when =
  rule.exclusive, rule.forbidden, rule.is, rule.unique, rule.when
local count, label, one_of, range, subdomain, text =
  formats.count, formats.label, formats.one_of, formats.range, formats.subdomain, formats.text

local ANY = {}
local SEGMENT = text("a name without / and %", function(name) return not name:find("[/%%]") end)

--- Returns a rule that the number in one field is at least that in another plus `margin`.
local function at_least(name, other, other_default, margin)
  return { [name] = function(at)
    local bound = at.parent:get(other) or other_default
    if type(at.value) == "number" and type(bound) == "number" and at.value < bound + margin then
      at:refuse("is too small for " .. other, ("Write at least %.0f."):format(bound + margin))
    end
  end }
end

-- Workloads

local function check_selector_has_terms(at)
  if #rule.find(at, "matchLabels|matchExpressions.*") == 0 and json.is_object(at.value) then
    at:refuse("has no matchLabels", "Put the labels of the pod template under matchLabels.")
  end
end

--- A label of each pod is the name with a hash of the template, which usually has 9 or 10 characters.
local function check_room_for_hash(at)
  local length = #value.string(at.value)
  if length > 52 then
    at:refuse("is too long for the pods' label controller-revision-hash",
      "Use at most 52 characters.").is_doubtful = length < 55
  end
end

local WORKLOAD = { ["replicas|minReadySeconds"] = count,
  ["selector!"] = { formats.selector, check_selector_has_terms },
  ["template!"] = { metadata = formats.metadata, ["spec!"] = POD } }

local STATEFUL_SET = { WORKLOAD, serviceName = label, ["ordinals.start"] = count,
  podManagementPolicy = one_of "OrderedReady|Parallel",
  updateStrategy = { type = one_of "RollingUpdate|OnDelete", ["rollingUpdate.partition"] = count,
    when(is("type", "OnDelete"), { rollingUpdate = forbidden "with OnDelete" }) },
  ["persistentVolumeClaimRetentionPolicy.whenDeleted|whenScaled"] = one_of "Retain|Delete",
  ["volumeClaimTemplates.*"] = { ["metadata!"] = { formats.metadata, ["name!"] = label },
    ["spec!"] = formats.claim } }

local DEPLOYMENT = { WORKLOAD, revisionHistoryLimit = count,
  ["template.spec.hostname|subdomain"] = label,
  at_least("progressDeadlineSeconds", "minReadySeconds", 0, 1),
  when(is("progressDeadlineSeconds", "-"), { minReadySeconds = function(at)
    if type(at.value) == "number" and at.value >= 600 then
      at:refuse("is not below progressDeadlineSeconds, which is 600 by default",
        "Set progressDeadlineSeconds above it.")
    end
  end }),
  strategy = { type = one_of "RollingUpdate|Recreate",
    when(is("type", "Recreate"), { rollingUpdate = forbidden "with Recreate" }),
    rollingUpdate = { ["maxSurge="] = formats.count_or_percent(),
      ["maxUnavailable="] = formats.count_or_percent(100),
      when(is("maxSurge", "0|0%"), when(is("maxUnavailable", "0|0%"),
        { maxUnavailable = forbidden "together with a maxSurge of 0" })) } } }

-- Networking

local SERVICE = { type = one_of "ClusterIP|NodePort|LoadBalancer|ExternalName",
  selector = formats.labels, sessionAffinity = one_of "None|ClientIP",
  externalTrafficPolicy = one_of "Cluster|Local",
  ["internalTrafficPolicy="] = one_of "Cluster|Local",
  ["ipFamilyPolicy="] = one_of "SingleStack|PreferDualStack|RequireDualStack",
  ["trafficDistribution="] = one_of "PreferClose|PreferSameZone|PreferSameNode",
  ["loadBalancerSourceRanges.*"] = formats.cidr,
  ["ports.*"] = { name = label, ["port!"] = formats.port, protocol = formats.protocol,
    targetPort = { range(0, 65535), formats.port_name }, nodePort = range(0, 65535) },
  unique "ports.*.name", unique("ports.*.port", function(at)
    return value.scalar(at.value) .. value.scalar(at.parent:get("protocol") or "TCP")
  end),
  when(function(at) return value.list(at.value, "ports")[2] end, { ["ports.*.name!"] = ANY }),
  when(function(at) return at:get("clusterIP") ~= "None" and at:get("type") ~= "ExternalName" end,
    { clusterIP = text("None, or an IP address", formats.is_address), ["ports!"] = ANY }),
  when(is("type", "ExternalName"), { ["externalName!"] = ANY,
    clusterIP = forbidden "in a Service of this type" }),
  when(is("type", "NodePort|LoadBalancer"),
    when(is("clusterIP", "None"), { type = forbidden "in a headless Service" })),
  when(is("type", "-|ClusterIP"), {
    ["ports.*.nodePort"] = when(function(at) return at.value ~= 0 end,
      forbidden "in a Service of type ClusterIP"),
    when(is("externalIPs", "-"),
      { externalTrafficPolicy = forbidden "in a Service of type ClusterIP" }) }),
  when(is("type", "-|ClusterIP|NodePort"), {
    ["loadBalancerSourceRanges|loadBalancerClass"] = forbidden "without the type LoadBalancer" }),
}

local PEER = { exclusive "ipBlock|podSelector", exclusive "ipBlock|namespaceSelector",
  ["podSelector|namespaceSelector"] = formats.selector,
  ipBlock = { ["cidr!"] = formats.cidr, ["except.*"] = formats.cidr },
  when(is("podSelector", "-"), when(is("namespaceSelector", "-"), { ["ipBlock!"] = ANY })) }
local NETWORK_POLICY = { podSelector = formats.selector,
  ["policyTypes.*"] = one_of "Ingress|Egress",
  ["ingress|egress.*"] = { ["from|to.*"] = PEER, ["ports.*"] = { ["protocol="] = formats.protocol,
    ["port="] = { formats.port, formats.port_name }, endPort = formats.port,
    at_least("endPort", "port", nil, 0),
    when(function(at) return type(at:get("port")) ~= "number" end,
      { endPort = forbidden "without a port number" }) } } }

-- Other kinds

local BUDGET = { exclusive "minAvailable|maxUnavailable", selector = formats.selector,
  ["minAvailable|maxUnavailable="] = formats.count_or_percent(100),
  ["unhealthyPodEvictionPolicy="] = one_of "IfHealthyBudget|AlwaysAllow" }

local TARGET = { ["type!"] = one_of "Utilization|Value|AverageValue", averageUtilization = range(1),
  ["value|averageValue"] = formats.quantity(1) }
local AUTOSCALER = { minReplicas = range(1), ["scaleTargetRef!"] = { ["kind|name!"] = SEGMENT,
    when(is("kind", "StatefulSet|Deployment"), { ["apiVersion!"] =
      text("apps/v1", function(version) return version:find("^[^/]+/[^/]*$") end) }) },
  ["maxReplicas!"] = ANY, at_least("maxReplicas", "minReplicas", 1, 0),
  targetCPUUtilizationPercentage = range(1),
  ["metrics.*"] = { ["type!"] = one_of "Resource|ContainerResource|Pods|Object|External",
    exclusive("resource|containerResource|pods|object|external", true), ["*.target"] = TARGET,
    when(is("type", "Resource"), { ["resource!"] = { ["name!"] = ANY,
      ["target!"] = exclusive("averageUtilization|averageValue", true) } }) },
  ["behavior.*"] = { stabilizationWindowSeconds = range(0, 3600),
    ["policies.*"] = { ["value!"] = range(1), ["periodSeconds!"] = range(1, 1800) } } }

local DATA = { ["data|stringData|binaryData"] = formats.keys(formats.data_key) }
local SERVICE_NAME = text("a name that begins with a letter",
  function(name) return not name:find("^%d") end)

--- Each row has the served values of `apiVersion`, the rule for the name, and that for the whole object.
---@type table<string, {versions: string, name: any, rules: table}>
return {
  StatefulSet = { versions = "apps/v1", name = { label, check_room_for_hash },
    rules = { ["spec!"] = STATEFUL_SET } },
  Deployment = { versions = "apps/v1", name = subdomain, rules = { ["spec!"] = DEPLOYMENT } },
  Service = { versions = "v1", name = { label, SERVICE_NAME }, rules = { ["spec!"] = SERVICE } },
  NetworkPolicy = { versions = "networking.k8s.io/v1", name = subdomain,
    rules = { spec = NETWORK_POLICY } },
  PodDisruptionBudget = { versions = "policy/v1", name = SEGMENT, rules = { spec = BUDGET } },
  HorizontalPodAutoscaler = { versions = "autoscaling/v2|autoscaling/v1", name = subdomain,
    rules = { ["spec!"] = AUTOSCALER } },
  PersistentVolumeClaim = { versions = "v1", name = subdomain,
    rules = { ["spec!"] = formats.claim } },
  ConfigMap = { versions = "v1", name = subdomain, rules = DATA },
  Secret = { versions = "v1", name = subdomain, rules = DATA },
  Namespace = { versions = "v1", name = label, rules = ANY },
  LimitRange = { versions = "v1", name = subdomain,
    rules = { ["spec.limits.*.min|max|default|defaultRequest.*"] = formats.quantity(0) } },
  ResourceQuota = { versions = "v1", name = subdomain,
    rules = { ["spec.hard.*"] = formats.quantity(0) } },
}

-- The rules (rule.lua) by which the API server of Kubernetes 1.34 validates the pods of a controller.
local formats = require "sim.tools.import.admission.formats"
local rule = require "sim.tools.import.admission.rule"
local value = require "sim.tools.import.value"

local exclusive, forbidden, is, unique, when =
  rule.exclusive, rule.forbidden, rule.is, rule.unique, rule.when
local count, label, one_of, range, subdomain, text =
  formats.count, formats.label, formats.one_of, formats.range, formats.subdomain, formats.text

local ANY = {}
local GRACE_S = 30

-- Containers

local ACTIONS = {
  exec = { ["command!"] = ANY },
  ["httpGet|tcpSocket"] = { ["port!"] = { formats.port, formats.port_name } },
  httpGet = { scheme = one_of "HTTP|HTTPS", ["httpHeaders.*.name!"] =
    text("letters, digits and -", function(name) return name:find("^[%w-]+$") end) },
}
local PROBE = { exclusive("exec|httpGet|tcpSocket|grpc", true), ACTIONS,
  ["grpc.port!"] = formats.port, terminationGracePeriodSeconds = range(1),
  ["initialDelaySeconds|timeoutSeconds|periodSeconds|successThreshold|failureThreshold"] = count }

local POD_FIELDS = value.set_of [[
  metadata.name metadata.namespace metadata.uid spec.nodeName spec.host spec.serviceAccountName
  status.hostIP status.hostIPs status.podIP status.podIPs]]
local VARIABLE = text("printable ASCII characters other than =",
  function(name) return not name:find("[^ -<>-~]") end)
local ENV = { ["name!"] = VARIABLE, exclusive "value|valueFrom", valueFrom = {
  exclusive("fieldRef|resourceFieldRef|configMapKeyRef|secretKeyRef|fileKeyRef", true),
  ["configMapKeyRef|secretKeyRef"] = { ["name!"] = subdomain, ["key!"] = formats.data_key },
  ["fieldRef.apiVersion"] = one_of "v1", ["resourceFieldRef.resource!"] =
    text("a resource such as limits.memory", function(name)
      local resource = name:match("^limits%.(.*)") or name:match("^requests%.(.*)") or ""
      return resource == "cpu" or resource == "memory" or resource == "ephemeral-storage"
        or resource:find("^hugepages%-")
    end),
  ["fieldRef.fieldPath!"] = text("a field such as metadata.name, status.podIP or "
    .. "metadata.labels['KEY']", function(path)
      return POD_FIELDS[path] or path:find("^metadata%.labels%['.+'%]$")
        or path:find("^metadata%.annotations%['.+'%]$")
    end) } }

local RESOURCES = {
  ["requests|limits"] = { ["*"] = formats.quantity(0), formats.keys(text("cpu, memory, "
    .. "ephemeral-storage, hugepages-SIZE, or a name with a domain", function(name)
      return name == "cpu" or name == "memory" or name == "ephemeral-storage"
        or name:find("^hugepages%-") or name:find("/")
    end)) },
  ["requests.*"] = function(at)
    local limit = formats.thousandths(at.parent.parent:child("limits", at.key).value)
    if limit and (formats.thousandths(at.value) or 0) > limit then
      at:refuse("is above the limit", "Lower the request, or raise the limit.")
    end
  end,
}

local ID = range(0, value.INT32_MAX)
local SECURITY = { ["runAsUser|runAsGroup|fsGroup"] = ID, ["supplementalGroups.*"] = ID,
  ["fsGroupChangePolicy="] = one_of "OnRootMismatch|Always",
  ["sysctls.*.name!"] = ANY, unique "sysctls.*.name",
  ["seccompProfile|appArmorProfile"] = { ["type!"] = one_of "RuntimeDefault|Localhost|Unconfined",
    when(is("type", "Localhost"), { ["localhostProfile!"] = ANY }) },
  when(is("privileged", "true"), when(is("allowPrivilegeEscalation", "false"),
    { privileged = forbidden "with allowPrivilegeEscalation: false" })) }

local CONTAINER = {
  ["name!"] = label, resources = RESOURCES, securityContext = SECURITY,
  ["image!"] = text("the image without spaces around it",
    function(image) return not image:find("^%s") and not image:find("%s$") end),
  imagePullPolicy = one_of "Always|IfNotPresent|Never",
  terminationMessagePolicy = one_of "File|FallbackToLogsOnError",
  ["ports.*"] = { name = formats.port_name, ["containerPort!"] = formats.port,
    hostPort = range(0, 65535), protocol = formats.protocol },
  when(is("securityContext.privileged", "-|false"),
    { ["volumeMounts.*.mountPropagation"] = one_of "None|HostToContainer" }),
  unique "ports.*.name", unique "volumeMounts.*.mountPath",
  ["env.*"] = ENV, ["envFrom.*"] = { exclusive("configMapRef|secretRef", true), prefix = VARIABLE,
    ["configMapRef|secretRef.name!"] = when(function(at)
      return not value.string(at.value):find("%-$") -- The server validates this name as a prefix.
    end, subdomain) },
  ["volumeMounts.*"] = { ["mountPath!"] = ANY, exclusive "subPath|subPathExpr",
    ["subPath|subPathExpr"] = formats.relative_path },
  ["livenessProbe|readinessProbe|startupProbe"] = PROBE,
  ["livenessProbe|startupProbe.successThreshold"] = range(0, 1),
  ["readinessProbe.terminationGracePeriodSeconds"] = forbidden "in a readinessProbe",
  ["lifecycle.postStart|preStop"] = { exclusive("exec|httpGet|tcpSocket|sleep", true), ACTIONS,
    ["sleep.seconds"] = count },
}

local function check_sleep(pod)
  local grace_s = math.tointeger(pod:get("terminationGracePeriodSeconds")) or GRACE_S
  for _, at in ipairs(rule.find(pod, "containers|initContainers.*.lifecycle.*.sleep.seconds")) do
    if type(at.value) == "number" and at.value > math.max(grace_s, 0) then
      at:refuse("is longer than terminationGracePeriodSeconds",
        "Shorten the sleep, or raise terminationGracePeriodSeconds above it.")
    end
  end
end

local function check_host_port(at)
  if at.value ~= 0 and at.value ~= at.parent:get("containerPort") then
    at:refuse("differs from containerPort, although hostNetwork is on", "Remove hostPort.")
  end
end

local function host_port_key(at)
  return at.value == 0 and "" or ("%s/%s/%s"):format(value.scalar(at.value),
    value.scalar(at.parent:get("protocol") or "TCP"), value.scalar(at.parent:get("hostIP")))
end

-- Volumes

local FILES = { defaultMode = range(0, 511), ["items.*"] = { ["key!"] = ANY,
  ["path!"] = formats.relative_path, mode = range(0, 511) } }
local VOLUME = { ["name!"] = label,
  exclusive "emptyDir|hostPath|persistentVolumeClaim|ephemeral|configMap|secret|projected|csi|nfs",
  ["emptyDir.sizeLimit"] = formats.quantity(0), ["persistentVolumeClaim.claimName!"] = ANY,
  hostPath = { ["path!"] = text("a path without ..",
      function(path) return not ("/" .. path .. "/"):find("/%.%./") end),
    type = one_of "DirectoryOrCreate|Directory|FileOrCreate|File|Socket|CharDevice|BlockDevice" },
  configMap = { ["name!"] = ANY, FILES }, secret = { ["secretName!"] = ANY, FILES },
  projected = { FILES, ["sources.*.configMap|secret"] = { ["name!"] = ANY, FILES } },
  ["ephemeral.volumeClaimTemplate!"] = { metadata = formats.metadata, ["spec!"] = formats.claim },
}

-- Scheduling

local TOLERATION = { key = formats.label_key, value = formats.label_value,
  operator = one_of "Equal|Exists", effect = one_of "NoSchedule|PreferNoSchedule|NoExecute",
  when(is("key", "-"), { ["operator!"] = one_of "Exists" }),
  when(is("operator", "Exists"), { value = forbidden "with the operator Exists" }),
  when(is("effect", "-|NoSchedule|PreferNoSchedule"),
    { tolerationSeconds = forbidden "without the effect NoExecute" }) }

local REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
local PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
local NODE_TERM = {
  ["matchExpressions.*"] = { formats.requirement,
    ["operator!"] = one_of "In|NotIn|Exists|DoesNotExist|Gt|Lt" },
  ["matchFields.*"] = { ["key!"] = one_of "metadata.name", ["operator!"] = one_of "In|NotIn",
    ["values!"] = ANY },
  ["matchExpressions|matchFields.*"] = function(at)
    if (at.parent.key == "matchFields" or at:get("operator") == "Gt" or at:get("operator") == "Lt")
      and #value.list(at.value, "values") > 1 then
      at:child("values"):refuse("has several values", "Keep only one of them.")
    end
  end }
local LABEL_KEYS = { ["matchLabelKeys|mismatchLabelKeys.*"] = formats.label_key,
  when(is("labelSelector", "-"),
    { ["matchLabelKeys|mismatchLabelKeys"] = forbidden "without a labelSelector" }) }
local POD_TERM = { ["topologyKey!"] = formats.label_key, ["namespaces.*"] = label, LABEL_KEYS,
  ["labelSelector|namespaceSelector"] = formats.selector }
local AFFINITY = {
  nodeAffinity = { [REQUIRED .. ".nodeSelectorTerms!.*"] =
      { NODE_TERM, ["matchExpressions.*.values.*"] = formats.label_value },
    [PREFERRED .. ".*"] = { ["weight!"] = range(1, 100), preference = NODE_TERM } },
  ["podAffinity|podAntiAffinity"] = { [REQUIRED .. ".*"] = POD_TERM,
    [PREFERRED .. ".*"] = { ["weight!"] = range(1, 100), ["podAffinityTerm!"] = POD_TERM } },
}
local SPREAD = { ["maxSkew!"] = range(1), ["topologyKey!"] = ANY, minDomains = range(1),
  ["whenUnsatisfiable!"] = one_of "DoNotSchedule|ScheduleAnyway", LABEL_KEYS,
  ["nodeAffinityPolicy|nodeTaintsPolicy="] = one_of "Honor|Ignore",
  labelSelector = formats.selector, when(is("whenUnsatisfiable", "ScheduleAnyway"),
    { minDomains = forbidden "with ScheduleAnyway" }) }

return {
  ["containers!.*"] = CONTAINER,
  ["initContainers.*"] = { CONTAINER,
    when(function(at) return at:get("restartPolicy") ~= "Always" end,
      { ["livenessProbe|readinessProbe|startupProbe|lifecycle"] =
        forbidden "in an init container without restartPolicy: Always" }) },
  unique "containers|initContainers.*.name", unique("containers.*.ports.*.hostPort", host_port_key),
  check_sleep,
  when(is("hostNetwork", "true"), { ["containers.*.ports.*.hostPort"] = check_host_port }),
  ["volumes.*"] = VOLUME, unique "volumes.*.name",
  restartPolicy = one_of "Always",
  ["activeDeadlineSeconds|ephemeralContainers"] = forbidden "in the pods of a controller",
  ["serviceAccountName|nodeName|priorityClassName|runtimeClassName"] = subdomain,
  securityContext = SECURITY, ["readinessGates.*.conditionType!"] = formats.label_key,
  when(is("hostPID", "true"), when(is("shareProcessNamespace", "true"),
    { shareProcessNamespace = forbidden "with hostPID" })),
  dnsPolicy = one_of "ClusterFirst|ClusterFirstWithHostNet|Default|None",
  when(is("dnsPolicy", "None"), { ["dnsConfig!.nameservers!"] = ANY }),
  dnsConfig = { ["nameservers.*"] = formats.address, ["options.*.name!"] = ANY },
  ["hostAliases.*"] = { ["ip!"] = formats.address, ["hostnames.*"] = subdomain },
  nodeSelector = formats.labels, ["tolerations.*"] = TOLERATION, affinity = AFFINITY,
  ["topologySpreadConstraints.*"] = SPREAD, unique("topologySpreadConstraints.*", function(at)
    return value.text(at.value, "topologyKey") .. value.text(at.value, "whenUnsatisfiable")
  end),
}

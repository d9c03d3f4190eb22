-- The fields of Kubernetes 1.34 in the kinds that replisim reads: the type of each, and how it bears on the verdict.
-- types.lua validates the input against this table, and coverage.lua finds what the simulation does not cover.
--
-- A field is written NAME:TYPE=VALUE|VALUE. The default type is string. [T] is a list, {T} a mapping, and `any` is not
-- validated. The values are harmless, as is an empty field. A class applies to each member of a list or mapping.
local containers = require "sim.tools.import.fields.containers"
local json = require "sim.base.lua.json"
local rules = require "sim.tools.import.fields.rules"

---@class import.FieldClass
---@field class "simulated"|"parts"|"harmless"|"unjudged"|"conditional"
---@field text? string why the field is harmless, or what it could do
---@field rule? import.Rule
---@field type string that of the members, if the field has a `shape`
---@field shape? "["|"{"
---@field harmless_values table<string, boolean>

--- The importer simulates these fields if it has marked them, or a field around them. Otherwise they are not judged.
local function simulated(fields, effect) return { fields, class = "simulated", text = effect } end
--- These fields are judged by their own fields.
local function parts(fields) return { fields, class = "parts" } end
local function harmless(fields, reason) return { fields, class = "harmless", text = reason } end
--- These fields are not judged, unless the importer has marked the field itself.
local function unjudged(fields, effect) return { fields, class = "unjudged", text = effect } end
--- The rule decides, whatever is marked.
local function conditional(fields, rule) return { fields, class = "conditional", rule = rule } end

local EXISTS = "The check assumes that the cluster has this object."
local SERVER = "The API server maintains this."
local CONFIGURATION = "The files are read where they configure the node."
local CONFINES = "The node needs no privileges."
local PLACES = "It can keep pods from being scheduled, or put them on one Node."
local RESOLVES = "It can keep the pods from resolving each other's names."
local DENIES = "It can deny the node access to its files or to the network."
local FILES = "items:[KeyToPath] optional:bool"

local function object(fields)
  return { parts("metadata:ObjectMeta " .. fields), harmless("apiVersion kind status:any", SERVER) }
end

local function security(fields, ...)
  return { harmless(fields .. " runAsGroup:int64 windowsOptions:any", CONFINES),
    conditional("runAsUser:int64 runAsNonRoot:bool", rules.user),
    parts "seccompProfile:Profile appArmorProfile:Profile",
    unjudged("seLinuxOptions:SELinuxOptions", DENIES), ... }
end

local TYPES = {
  -- Workloads
  StatefulSet = object "spec:StatefulSetSpec",
  Deployment = object "spec:DeploymentSpec",
  ObjectMeta = {
    harmless("name namespace generateName", "This identifies the object."),
    harmless("uid resourceVersion generation:int64 creationTimestamp selfLink managedFields:[any] \z
      finalizers:[string]", SERVER),
    conditional("labels:{string} annotations:{string}", rules.annotation),
    unjudged("ownerReferences:[Owner]", "The owner can change or delete the object at any time."),
    unjudged("deletionTimestamp deletionGracePeriodSeconds:int64", "The object is being deleted."),
  },
  Owner = "apiVersion kind name uid controller:bool blockOwnerDeletion:bool",
  StatefulSetSpec = {
    simulated "replicas:int32 selector:LabelSelector podManagementPolicy minReadySeconds:int32 \z
      updateStrategy:StatefulSetStrategy ordinals:Ordinals",
    parts "template:PodTemplate volumeClaimTemplates:[PersistentVolumeClaim] \z
      persistentVolumeClaimRetentionPolicy:Retention",
    harmless("serviceName", "The addresses of the pods are checked against this name."),
    harmless("revisionHistoryLimit:int32", "No operation rolls back."),
  },
  StatefulSetStrategy = "type rollingUpdate:StatefulSetUpdate",
  StatefulSetUpdate = "partition:int32 maxUnavailable:int_or_string",
  Ordinals = { conditional("start:int32=0", function()
    return rules.UNJUDGED, "The simulation numbers the pods from 0."
  end) },
  Retention = { simulated "whenScaled",
    unjudged("whenDeleted=Retain", "Deleting or replacing the StatefulSet deletes all its data.") },
  DeploymentSpec = {
    simulated "replicas:int32 selector:LabelSelector strategy:DeploymentStrategy paused:bool \z
      minReadySeconds:int32 progressDeadlineSeconds:int32",
    parts "template:PodTemplate",
    harmless("revisionHistoryLimit:int32", "No operation rolls back."),
  },
  DeploymentStrategy = "type rollingUpdate:DeploymentUpdate",
  DeploymentUpdate = "maxSurge:int_or_string maxUnavailable:int_or_string",
  LabelSelector = "matchLabels:{string} matchExpressions:[Requirement]",
  Requirement = "key operator values:[string]",

  -- Pods
  PodTemplate = { parts "metadata:ObjectMeta spec:PodSpec" },
  PodSpec = {
    simulated "terminationGracePeriodSeconds:int64 restartPolicy=Always",
    simulated("nodeName nodeSelector:{string} affinity:Affinity tolerations:[Toleration] \z
      topologySpreadConstraints:[Spread]", PLACES),
    parts "securityContext:PodSecurity resources:Resources os:OS dnsConfig:DNSConfig",
    conditional("volumes:[Volume]", rules.volume),
    conditional("containers:[Container] initContainers:[Container]", containers.judge),
    conditional("dnsPolicy hostNetwork:bool", rules.dns),
    conditional("serviceAccountName serviceAccount priorityClassName", rules.required_object),
    harmless("imagePullSecrets:[Name]", EXISTS),
    harmless("automountServiceAccountToken:bool", "The node does not use the Kubernetes API."),
    harmless("enableServiceLinks:bool", "The variables of Services are checked for conflicts."),
    harmless("priority:int32 preemptionPolicy overhead:{quantity}",
      "Nodes are assumed to have room."),
    harmless("hostIPC:bool hostPID:bool shareProcessNamespace:bool",
      "The node receives the same signals."),
    unjudged("hostname subdomain hostnameOverride setHostnameAsFQDN:bool=false",
      "It changes the host name, which is the default node id."),
    unjudged("hostAliases:[HostAlias]", RESOLVES),
    unjudged("readinessGates:[ReadinessGate]",
      "A pod is not ready, and a rollout waits, until another controller sets the condition."),
    unjudged("schedulingGates:[Name]",
      "Pods stay pending until another controller removes the gate."),
    unjudged("schedulerName=default-scheduler resourceClaims:[PodClaim]", PLACES),
    unjudged("runtimeClassName hostUsers:bool=true", DENIES),
    unjudged("activeDeadlineSeconds:int64 ephemeralContainers:[any]", "It can stop the node."),
  },
  Name = "name",
  OS = { unjudged("name=linux", PLACES) },
  HostAlias = "ip hostnames:[string]",
  ReadinessGate = "conditionType",
  PodClaim = "name resourceClaimName resourceClaimTemplateName",
  DNSConfig = { unjudged("nameservers:[string]", RESOLVES),
    harmless("searches:[string] options:[Pair]", "The cluster's domains are still searched.") },
  Pair = "name value",
  PodSecurity = security("fsGroup:int64 fsGroupChangePolicy supplementalGroups:[int64] \z
      supplementalGroupsPolicy seLinuxChangePolicy",
    unjudged("sysctls:[Pair]", "The kubelet rejects a pod with a sysctl that it does not allow.")),
  Profile = { unjudged("type=RuntimeDefault|Unconfined localhostProfile", DENIES) },
  SELinuxOptions = "user role type level",
  Toleration = "key operator value effect tolerationSeconds:int64",
  Spread = "maxSkew:int32 topologyKey whenUnsatisfiable labelSelector:LabelSelector \z
    minDomains:int32 nodeAffinityPolicy nodeTaintsPolicy matchLabelKeys:[string]",
  Affinity = "nodeAffinity:NodeAffinity podAffinity:PodAffinity podAntiAffinity:PodAffinity",
  NodeAffinity = { simulated "requiredDuringSchedulingIgnoredDuringExecution:NodeSelector",
    harmless("preferredDuringSchedulingIgnoredDuringExecution:[WeightedNodeTerm]",
      "A preference for Nodes excludes none.") },
  NodeSelector = "nodeSelectorTerms:[NodeTerm]",
  WeightedNodeTerm = "weight:int32 preference:NodeTerm",
  NodeTerm = "matchExpressions:[Requirement] matchFields:[Requirement]",
  PodAffinity = "requiredDuringSchedulingIgnoredDuringExecution:[PodTerm] \z
    preferredDuringSchedulingIgnoredDuringExecution:[WeightedPodTerm]",
  WeightedPodTerm = "weight:int32 podAffinityTerm:PodTerm",
  PodTerm = "labelSelector:LabelSelector topologyKey namespaces:[string] \z
    namespaceSelector:LabelSelector matchLabelKeys:[string] mismatchLabelKeys:[string]",

  -- The node's container. Only the types apply to other containers.
  Container = {
    simulated "name image workingDir env:[Variable] envFrom:[Variables] startupProbe:Probe \z
      readinessProbe:Probe livenessProbe:Probe",
    conditional("command:[string] args:[string]", function() return rules.JUDGED end), -- as a whole
    parts "ports:[ContainerPort] resources:Resources lifecycle:Lifecycle securityContext:Security \z
      volumeMounts:[Mount]",
    harmless("terminationMessagePath terminationMessagePolicy stdin:bool stdinOnce:bool tty:bool",
      "This affects only logs and debugging."),
    harmless("resizePolicy:[ResizePolicy]", "No operation resizes a pod."),
    unjudged("imagePullPolicy=Always|IfNotPresent",
      "A pod cannot start on a Node without the image."),
    unjudged("restartPolicy=Always restartPolicyRules:[any]",
      "A crashed node may not be restarted."),
    unjudged("volumeDevices:[Device]", "The node cannot store files on a raw block device."),
  },
  ResizePolicy = "resourceName restartPolicy",
  Device = "name devicePath",
  Variable = "name value valueFrom:VariableSource",
  VariableSource = { simulated "fieldRef:FieldRef resourceFieldRef:ResourceRef \z
      configMapKeyRef:KeyRef secretKeyRef:KeyRef",
    unjudged("fileKeyRef:FileKeyRef", "The value comes from a file that is not in the input.") },
  FieldRef = "apiVersion fieldPath",
  ResourceRef = "containerName resource divisor:quantity",
  KeyRef = "name key optional:bool",
  FileKeyRef = "volumeName path key optional:bool",
  Variables = "prefix configMapRef:SourceRef secretRef:SourceRef",
  SourceRef = "name optional:bool",
  ContainerPort = { simulated("hostPort:int32=0 hostIP", PLACES),
    harmless("name containerPort:int32 protocol", "Declaring a port does not open or close it.") },
  Resources = { conditional("limits:{quantity} requests:{quantity}", rules.resource),
    unjudged("claims:[ResourceClaim]", PLACES) },
  ResourceClaim = "name request",
  Security = security("allowPrivilegeEscalation:bool privileged:bool procMount \z
    capabilities:Capabilities", conditional("readOnlyRootFilesystem:bool", rules.read_only_root)),
  Capabilities = "add:[string] drop:[string]",
  Probe = {
    simulated "httpGet:HTTPGet tcpSocket:TCPSocket initialDelaySeconds:int32 periodSeconds:int32 \z
      timeoutSeconds:int32 successThreshold:int32 failureThreshold:int32 \z
      terminationGracePeriodSeconds:int64",
    conditional("exec:Exec grpc:GRPC", containers.probe),
  },
  HTTPGet = { simulated "path port:int_or_string scheme",
    harmless("httpHeaders:[Pair]", "The routes for probes ignore headers."),
    unjudged("host", "The kubelet probes that host, and not the pod.") },
  TCPSocket = { simulated "port:int_or_string",
    unjudged("host", "The kubelet probes that host, and not the pod.") },
  Exec = "command:[string]",
  GRPC = "port:int32 service",
  Lifecycle = { conditional("postStart:Hook preStop:Hook", containers.hook),
    unjudged("stopSignal=SIGTERM|SIGINT",
      "The node stops gracefully only on SIGTERM and SIGINT.") },
  Hook = "exec:Exec httpGet:HTTPGet tcpSocket:TCPSocket sleep:Sleep",
  Sleep = "seconds:int64",

  -- Volumes
  Mount = {
    conditional("mountPath", rules.mount_path),
    harmless("name readOnly:bool recursiveReadOnly subPath", "The data volume must be writable."),
    conditional("subPathExpr", rules.sub_path),
    unjudged("mountPropagation=None|HostToContainer", "It changes the mounts of the Node."),
  },
  Volume = {
    harmless("name configMap:ConfigMapVolume secret:SecretVolume projected:Projected \z
      downwardAPI:DownwardAPI", CONFIGURATION),
    conditional("emptyDir:EmptyDir", rules.empty_dir),
    conditional("hostPath:HostPath", rules.host_path),
    parts "ephemeral:Ephemeral",
    simulated("persistentVolumeClaim:ClaimRef",
      "Pods on different Nodes may be unable to share it."),
    unjudged("csi:CSI image:any nfs:any iscsi:any fc:any flexVolume:any gitRepo:any cephfs:any \z
      rbd:any glusterfs:any cinder:any flocker:any quobyte:any scaleIO:any storageos:any \z
      awsElasticBlockStore:any azureDisk:any azureFile:any gcePersistentDisk:any \z
      photonPersistentDisk:any portworxVolume:any vsphereVolume:any",
      "A pod does not start until this volume is mounted."),
  },
  ConfigMapVolume = "name defaultMode:int32 " .. FILES,
  SecretVolume = "secretName defaultMode:int32 " .. FILES,
  KeyToPath = "key path mode:int32",
  Projected = "defaultMode:int32 sources:[Projection]",
  Projection = "configMap:ProjectedFiles secret:ProjectedFiles downwardAPI:ProjectedFields \z
    serviceAccountToken:Token clusterTrustBundle:any podCertificate:any",
  ProjectedFiles = "name " .. FILES,
  ProjectedFields = "items:[FieldFile]",
  Token = "audience path expirationSeconds:int64",
  DownwardAPI = "defaultMode:int32 items:[FieldFile]",
  FieldFile = "path mode:int32 fieldRef:FieldRef resourceFieldRef:ResourceRef",
  EmptyDir = "medium sizeLimit:quantity",
  HostPath = "path type",
  CSI = "driver fsType readOnly:bool volumeAttributes:{string} nodePublishSecretRef:Name",
  ClaimRef =
    { simulated "claimName", unjudged("readOnly:bool=false", "The node cannot write to it.") },
  Ephemeral = { parts "volumeClaimTemplate:ClaimTemplate" },
  ClaimTemplate = { parts "metadata:ObjectMeta spec:ClaimSpec" },
  PersistentVolumeClaim = object "spec:ClaimSpec",
  ClaimSpec = {
    parts "resources:ClaimResources",
    conditional("storageClassName", rules.storage_class),
    harmless("volumeAttributesClassName", EXISTS),
    unjudged("accessModes:[string]=ReadWriteOnce|ReadWriteOncePod",
      "The storage may not offer this mode, or be read-only or a network file system."),
    unjudged("volumeMode=Filesystem", "The node cannot store files on a raw block device."),
    unjudged("selector:LabelSelector", "The claim stays pending unless a matching volume exists."),
    conditional("volumeName", rules.volume_name),
    unjudged("dataSource:DataSource dataSourceRef:DataSourceRef",
      "A new pod begins with the files and the consensus log of another."),
  },
  ClaimResources = { conditional("requests:{quantity}", rules.claim_size),
    harmless("limits:{quantity}", "The request determines the size.") },
  DataSource = "apiGroup kind name",
  DataSourceRef = "apiGroup kind name namespace",

  -- Other kinds
  Service = object "spec:ServiceSpec",
  ServiceSpec = {
    simulated "selector:{string} publishNotReadyAddresses:bool=false externalName \z
      type=ClusterIP|NodePort|LoadBalancer",
    conditional("ports:[ServicePort]", rules.service_port),
    harmless("clusterIP clusterIPs:[string] ipFamilies:[string] ipFamilyPolicy \z
      externalIPs:[string] \z
      loadBalancerIP loadBalancerClass loadBalancerSourceRanges:[string] \z
      healthCheckNodePort:int32 \z
      allocateLoadBalancerNodePorts:bool externalTrafficPolicy",
      "The check assumes that clients reach the Service."),
    harmless("sessionAffinity sessionAffinityConfig:SessionAffinity trafficDistribution",
      "Clients still reach a ready pod if there is one."),
    unjudged("internalTrafficPolicy=Cluster", "Clients reach only the pods on their own Node."),
  },
  ServicePort = { simulated "port:int32 targetPort:int_or_string protocol=TCP",
    harmless("name appProtocol nodePort:int32", "This does not change where requests go.") },
  SessionAffinity = "clientIP:ClientIP",
  ClientIP = "timeoutSeconds:int32",
  PodDisruptionBudget = object "spec:BudgetSpec",
  BudgetSpec = "selector:LabelSelector minAvailable:int_or_string maxUnavailable:int_or_string \z
    unhealthyPodEvictionPolicy",
  NetworkPolicy = object "spec:PolicySpec",
  PolicySpec = "podSelector:LabelSelector policyTypes:[string] ingress:[Ingress] egress:[Egress]",
  Ingress = "ports:[PolicyPort] from:[Peer]",
  Egress = "ports:[PolicyPort] to:[Peer]",
  PolicyPort = "protocol port:int_or_string endPort:int32",
  Peer = "podSelector:LabelSelector namespaceSelector:LabelSelector ipBlock:IPBlock",
  IPBlock = "cidr except:[string]",
  HorizontalPodAutoscaler = object "spec:AutoscalerSpec",
  AutoscalerSpec = { simulated "scaleTargetRef:Target minReplicas:int32",
    harmless("maxReplicas:int32 metrics:[Metric] behavior:Behavior \z
      targetCPUUtilizationPercentage:int32",
      "The check simulates the fewest replicas, and scaling by one.") },
  Target = { harmless("apiVersion kind name", "This identifies the workload.") },
  Metric = "type resource:ResourceMetric containerResource:ContainerMetric pods:NamedMetric \z
    external:NamedMetric object:ObjectMetric",
  ResourceMetric = "name target:MetricTarget",
  ContainerMetric = "name container target:MetricTarget",
  NamedMetric = "metric:MetricName target:MetricTarget",
  ObjectMetric = "metric:MetricName target:MetricTarget describedObject:Target",
  MetricName = "name selector:LabelSelector",
  MetricTarget = "type value:quantity averageValue:quantity averageUtilization:int32",
  Behavior = "scaleUp:Scaling scaleDown:Scaling",
  Scaling = "policies:[ScalingPolicy] selectPolicy stabilizationWindowSeconds:int32 \z
    tolerance:quantity",
  ScalingPolicy = "type value:int32 periodSeconds:int32",
  ConfigMap = { parts "metadata:ObjectMeta", harmless(
    "apiVersion kind immutable:bool data:{string} binaryData:{string}", CONFIGURATION) },
  Secret = { parts "metadata:ObjectMeta", harmless(
    "apiVersion kind immutable:bool type data:{string} stringData:{string}", CONFIGURATION) },
}

local function parse(groups)
  local fields = {}
  for _, group in ipairs(type(groups) == "string" and { simulated(groups) } or groups) do
    for word in group[1]:gmatch("%S+") do
      local name, shape, member, values = word:match("^(%w+):?([%[{]?)([%w_]*)[%]}]?=?(.*)")
      assert(not fields[name], name)
      fields[name] = { class = group.class, text = group.text, rule = group.rule,
        type = member == "" and "string" or member, shape = shape ~= "" and shape or nil,
        harmless_values = {} }
      for each in values:gmatch("[^|]+") do fields[name].harmless_values[each] = true end
    end
  end
  return fields
end

--- The fields of each type by name. A type that is not listed is a scalar or `any`. Manifests use few of the types, so
--- each is parsed when it is first needed. The metatable also lists the names, for `pairs`.
---@type table<string, table<string, import.FieldClass>>
local classes = setmetatable({}, json.keys(TYPES))
getmetatable(classes).__index = function(parsed, name)
  if TYPES[name] then parsed[name] = parse(TYPES[name]) end
  return rawget(parsed, name)
end

return classes

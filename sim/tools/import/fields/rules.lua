-- The rules for the fields of classes.lua whose effect depends on their value or on other fields.
local Setup = require "sim.tools.import.workload.setup"
local container = require "sim.tools.import.workload.container"
local image = require "sim.tools.import.workload.image"
local value = require "sim.tools.import.value"

local rules = {}

--- A rule returns an outcome, then the reason or the effect, and optionally the words of a name for --accept and
--- a certain failure. It gets no controller for a field outside a workload.
---@alias import.Rule fun(field: import.Field, controller: any): string, string?, string[]?, import.Failure?

rules.JUDGED = "judged" -- the field is simulated, or a problem reports it
rules.HARMLESS, rules.UNJUDGED = "harmless", "unjudged"
rules.PARTS = "parts" -- the field is judged by its own fields

local JUDGED, HARMLESS, UNJUDGED, PARTS = rules.JUDGED, rules.HARMLESS, rules.UNJUDGED, rules.PARTS
local contains, starts_with = value.contains, value.starts_with

local MIB, GIB = 1 << 20, 1 << 30
local ARC_USER = 1000 -- owns /app in Arc's image

--- Reports a problem at the field.
---@param field import.Field
---@param controller table
---@param code string
---@param problem import.Problem
---@return string outcome
function rules.report(field, controller, code, problem)
  local place = field:place()
  problem.file, problem.line = place.file, place.line
  controller.setup:problem(code, problem)
  return JUDGED
end

-- Labels and annotations

-- Labels and annotations do nothing unless a program reads them. Each row has an effect, and parts of the keys that
-- cause it.
local ANNOTATIONS = {
  { "A webhook may add containers, which can delay the start or intercept the peers' traffic.",
    "inject", "istio.io/dataplane-mode", "dapr.io/enabled", "k8s.v1.cni.cncf.io/networks" },
  { "Helm or Argo CD runs the object as a hook, and can delete and recreate it in each release.",
    "helm.sh/hook", "argocd.argoproj.io/hook" },
  { "It lets a tool delete or replace the object, which can stop all pods at once.",
    "kapp.k14s.io/update-strategy", "fluxcd.io/force", "janitor/", "downscaler/", "chaos" },
  { "It limits the pod's network or system calls.", "gress-bandwidth", "apparmor.security" },
  { "A backup runs this command in the pod.", "hook.backup.velero.io/command" },
}
local INACTIVE = value.set_of "false disabled none runtime/default"

---@type import.Rule
function rules.annotation(field)
  local text = value.scalar(field.value)
  if field.key == "argocd.argoproj.io/sync-options" and contains(text, "Replace=true", "Force=true")
  then
    return UNJUDGED, ANNOTATIONS[3][1]
  end
  -- The other keys of an injector only configure what its main key turns on.
  local is_option = field.key:find("inject%-") or field.key:find("/hook%-")
  for _, row in ipairs((INACTIVE[text] or is_option) and {} or ANNOTATIONS) do
    if contains(field.key, table.unpack(row, 2)) then return UNJUDGED, row[1] end
  end
  if field.parent:usage() then return JUDGED end
  return HARMLESS, "No known tool changes the pods because of this."
end

-- The node's process

-- The bounds within which a resource is harmless, and the effect outside them. These bounds are estimates, since
-- neither memory nor CPU time is simulated. Arc needs more than replisim's node, because it embeds a query engine.
local RESOURCES = {
  ["limits.memory"] =
    { arc = GIB, least = 256 * MIB, "The node may be killed for lack of memory." },
  ["limits.cpu"] = { arc = 500, least = 200, "A throttled node can miss heartbeats and probes." },
  ["limits.ephemeral-storage"] = { least = GIB, "The kubelet evicts a pod that exceeds it." },
  ["requests.memory"] = { most = 256 * GIB, "Few Nodes have this much, so pods may stay pending." },
  ["requests.cpu"] = { most = 64000, "Few Nodes have this much, so pods may stay pending." },
  ["requests.ephemeral-storage"] = { most = 256 * GIB, "Pods may stay pending." },
}
local ARC_MEMORY_MIN = 64 * MIB
local ARC_UNITS = { B = 1, KB = 1e3, MB = 1e6, GB = 1e9, TB = 1e12 }

local function read_amount(field) return value.parse_amount(field.key, field.value) end

local function query_memory_bytes(setup)
  local number, unit = setup:value("ARC_DATABASE_MEMORY_LIMIT", ""):match("^([%d.]+) *(%u+)$")
  return (tonumber(number or "") or 0) * (ARC_UNITS[unit] or 0)
end

---@type import.Rule
function rules.resource(field, controller)
  local setup, amount, name = controller.setup, read_amount(field), field.parent.key .. "."
    .. field.key
  local bounds, is_arc = RESOURCES[name], setup.program == "arc"
  if not bounds then return UNJUDGED, "Pods stay pending unless a Node offers this resource." end
  if not amount or amount == 0 then return JUDGED end
  if name == "limits.memory" and is_arc and amount <= ARC_MEMORY_MIN then
    return rules.report(field, controller, "too_little_memory", {})
  elseif name == "limits.memory" and is_arc and amount < query_memory_bytes(setup) then
    return UNJUDGED, "It is below database.memory_limit, so a query can get the node killed."
  end
  if amount < (is_arc and bounds.arc or bounds.least or 0) then return UNJUDGED, bounds[1] end
  -- A limit without a request is also the request.
  local request = RESOURCES["requests." .. field.key]
  local is_request = bounds == request
    or not value.map(field.parent.parent.value, "requests")[field.key]
  if is_request and amount > request.most then return UNJUDGED, request[1] end
  if name == "limits.ephemeral-storage" and controller.volume.limited_by == field.key then
    return JUDGED
  end
  return HARMLESS, "This is a usual amount."
end

--- Returns a field of a container's securityContext, or else that of the pod.
---@param setup import.Setup
---@param spec table
---@param key string
---@return any
function rules.security(setup, spec, key)
  local own = value.map(spec, "securityContext")[key]
  if own == nil then return value.map(setup.pod, "spec.securityContext")[key] end
  return own
end

--- Returns the user of a container, if the manifests name it or the image is Arc's.
---@param setup import.Setup
---@param spec table
---@return any
function rules.user_of(setup, spec)
  return rules.security(setup, spec, "runAsUser")
    or image.program(value.text(spec, "image")) == "arc" and ARC_USER or nil
end

-- Arc's main function creates these directories, and exits if it cannot.
local ARC_DIRECTORIES =
  { ARC_DATABASE_TEMP_DIRECTORY = "./.tmp", ARC_STORAGE_LOCAL_PATH = "./data/arc",
  ARC_COMPACTION_TEMP_DIRECTORY = "./data/compaction" }

--- Reports a directory that Arc would create in `parent` on the root file system, where the field denies that.
local function check_root_is_not_written(field, controller, parent)
  local setup = controller.setup
  for variable, default in pairs(setup.program == "arc" and ARC_DIRECTORIES or {}) do
    local path = setup:absolute_path(setup:value(variable, default))
    -- The container runtime may mount a volume of its own at /app/data, as the image asks.
    if starts_with(path, parent) and not container.find_mount(setup, path) then
      return rules.report(field, controller, "unwritable_directory", { key = field.key,
        setting = variable, is_doubtful = setup:may_differ(variable)
          or starts_with(path, "/app/data/") or setup:nonempty(variable)
          and not setup:value(variable) })
    end
  end
  return HARMLESS, "The node can write to its directories."
end

---@type import.Rule
function rules.read_only_root(field, controller)
  if field.value ~= true then return JUDGED end
  return check_root_is_not_written(field, controller, "/")
end

--- Returns true if an init container may give the data volume to the node's user.
local function may_change_owner(controller)
  for _, spec in ipairs(value.list(controller.setup.pod, "spec.initContainers")) do
    local mount = value.find(value.list(spec, "volumeMounts"), "name", controller.volume.name or "")
    if mount and contains(container.command_line(spec), "chown", "chmod") then return true end
  end
  return false
end

---@type import.Rule
function rules.user(field, controller)
  local setup = controller.setup
  local user = rules.security(setup, setup.container, "runAsUser")
  local is_deciding = field.key == "runAsUser" and field.value == user
    or user == nil and field.value == true
  if not is_deciding or user == 0 then return JUDGED end
  local is_arc_image = image.program(value.text(setup.container, "image")) == "arc"
  if is_arc_image and (user or ARC_USER) ~= ARC_USER
    and check_root_is_not_written(field, controller, Setup.ARC_DIRECTORY .. "/") == JUDGED then
    return JUDGED
  end
  local kind = controller.volume.kind
  local is_given = value.has(setup.pod, "spec.securityContext.fsGroup") and kind ~= "hostPath"
  if is_given or kind == "emptyDir" or kind == "none" or may_change_owner(controller) then
    return HARMLESS, "This user can write to the data volume."
  end
  return UNJUDGED,
    "A new volume usually belongs to root, so the node may be unable to write to it. "
    .. "Set fsGroup, which applies to claims.", { "volume-owner", controller.name }
end

-- DNS and Services

--- Returns true if the pods advertise a name that only the cluster's DNS knows.
local function needs_cluster_dns(setup)
  local setting = setup:nonempty("ARC_CLUSTER_ADVERTISE_ADDR")
  local service = setting and setting.text:match("^" .. Setup.POD .. "%.([^.:]+)")
  return service ~= nil and service == setup.services[1] and not setup.is_standalone
end

---@type import.Rule
function rules.dns(field, controller)
  local pod = controller.pod_spec.value
  local policy, is_on_host = value.text(pod, "dnsPolicy"), pod.hostNetwork == true
  local is_cause = field.key == "dnsPolicy" and policy == "Default"
    or field.value == true and (policy == "" or policy == "ClusterFirst")
  if is_cause and needs_cluster_dns(controller.setup) then
    return rules.report(field, controller, "no_cluster_dns", { key = field.key,
      value = is_on_host and "ClusterFirstWithHostNet" or "ClusterFirst",
      is_doubtful = value.has(pod, "dnsConfig.nameservers") or value.has(pod, "hostAliases") })
  elseif field.value == true then
    return UNJUDGED, "The pods use the ports and the name of their Node, so two cannot share one."
  elseif is_cause or field.value == "None" then
    return UNJUDGED, "It can keep the pods from resolving each other's names."
  end
  return JUDGED
end

---@type import.Rule
function rules.service_port(field)
  if field.parent.parent.value.clusterIP ~= "None" then return PARTS end
  return HARMLESS, "The clients of a headless Service connect to the pods directly."
end

-- Volumes

local indexes = {}

--- Returns the element of a list that has the name of a volume at the path.
local function find_named(elements, path, volume)
  if not indexes[elements] then
    indexes[elements] = {}
    for _, element in ipairs(elements) do indexes[elements][value.text(element, path)] = element end
  end
  return indexes[elements][value.text(volume.value, "name")]
end

local function is_data_volume(field, controller)
  return value.shown(field.value, "name") == controller.volume.name
end

---@type import.Rule
function rules.volume(field, controller)
  if not find_named(controller.claims, "metadata.name", field) then return PARTS end
  return HARMLESS, "The claim template of this name replaces it."
end

---@type import.Rule
function rules.empty_dir(field, controller)
  if not is_data_volume(field.parent, controller) then
    return HARMLESS, "It holds no data files."
  end
  if value.text(field.value, "medium") == "" then return JUDGED end
  return UNJUDGED, "The files share the memory limit with the node, whose own use is not simulated."
end

---@type import.Rule
function rules.host_path(field, controller)
  if is_data_volume(field.parent, controller) then
    return UNJUDGED,
      "Pods on one Node share the directory, and a pod that moves leaves its files behind."
  end
  local mount =
    find_named(value.list(controller.container.value, "volumeMounts"), "name", field.parent)
  if mount and mount.readOnly ~= true then
    return UNJUDGED, "Pods on one Node share the directory."
  end
  return HARMLESS, "The node does not write to it."
end

local SYSTEM_PATHS =
  value.set_of "/etc /etc/hosts /etc/resolv.conf /bin /lib /usr /usr/bin /usr/lib"

---@type import.Rule
function rules.mount_path(field, controller)
  local setup, path = controller.setup, Setup.clean_path(value.string(field.value))
  if path == Setup.ARC_DIRECTORY and image.program(value.text(setup.container, "image")) == "arc"
  then
    return rules.report(field, controller, "program_is_hidden",
      { is_doubtful = value.has(setup.pod, "spec.initContainers") or not setup.start.is_followed })
  elseif SYSTEM_PATHS[path] then
    return UNJUDGED, "The mount hides files that the node needs."
  elseif setup:knows_data_directory() and starts_with(path, setup:data_directory() .. "/") then
    return UNJUDGED, "A part of the node's files is on another volume than the rest."
  end
  if field.parent:usage() then return JUDGED end
  return HARMLESS, "It holds no data files."
end

---@type import.Rule
function rules.sub_path(field, controller)
  local setup = controller.setup
  if field.value == "" then return JUDGED end
  for name in value.string(field.value):gmatch("%$%((.-)%)") do
    local entry = value.find(value.list(setup.container, "env"), "name", name)
    local source = value.at(entry, "valueFrom.fieldRef.fieldPath")
    if field.parent:usage() and controller.volume.kind:find("Claim") and (source == "metadata.uid"
      or source == "status.podIP" or source == "metadata.name" and controller.kind == "Deployment")
    then
      return UNJUDGED, "Each new pod gets another directory, and starts empty.", nil,
        setup:failure("Remove subPathExpr, or use a value that outlives the pod.")
    end
  end
  return UNJUDGED, "A new pod may get another directory, without the files of the old one."
end

--- The API server creates no pod that names a ServiceAccount or PriorityClass that does not exist.
---@type import.Rule
function rules.required_object(field, controller)
  local kind = field.key == "priorityClassName" and "PriorityClass" or "ServiceAccount"
  local name = value.shown(field.parent.value, field.key)
  local exists = name == "" or name == "default" and kind == "ServiceAccount"
    or starts_with(name, "system-") and kind == "PriorityClass"
  for _, document in ipairs(controller.documents) do
    exists = exists or document.kind == kind and document.name == name
  end
  if exists then return HARMLESS, "The object exists." end
  return UNJUDGED, "The input lacks this object, without which no pod is created.",
    { "absent", kind, name }
end

---@type import.Rule
function rules.storage_class(field)
  if field.value == "" then
    return UNJUDGED, "An empty class turns provisioning off, so the claim may stay pending."
  elseif contains(value.string(field.value), "nfs", "efs", "azurefile", "filestore", "hostpath")
  then
    return UNJUDGED, "The name suggests a shared or host file system, which is not simulated."
  end
  return field:usage() and JUDGED or HARMLESS, "The check assumes that the cluster has this object."
end

---@type import.Rule
function rules.volume_name(field, controller)
  if not controller or field.value == "" then return JUDGED end
  return UNJUDGED, "Only one pod's claim can be bound to that volume.", nil,
    controller.replicas > 1 and controller.setup:failure("Remove volumeName.") or nil
end

---@type import.Rule
function rules.claim_size(field)
  if field:usage() then return JUDGED end
  if (read_amount(field) or GIB) < GIB then return UNJUDGED, "This volume may fill up." end
  return HARMLESS, "It holds no data files."
end

return rules

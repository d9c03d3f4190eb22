-- A simulated node has one volume. This module reads the one that is the most likely to hold its files.
local Field = require "sim.tools.import.manifest.field"
local container = require "sim.tools.import.workload.container"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local problems = require "sim.tools.import.problems"
local related = require "sim.tools.import.manifest.related"
local scenario = require "sim.tools.import.workload.scenario"
local value = require "sim.tools.import.value"

local volume = {}

local add = scenario.add

local STORAGE = "ephemeral-storage"

local function add_claim(controller, size, is_pinned)
  local arguments = {}
  if is_pinned and controller.kind ~= "StatefulSet" then
    is_pinned = false
    controller.setup:leave_unjudged("local-claim", nil,
      "The claim of Deployment %s is simulated as outliving its Node.", controller.name)
  end
  controller.volume.is_pinned = is_pinned
  add(arguments, "storage", size)
  add(arguments, "pinned", is_pinned or nil)
  add(controller.arguments,
    controller.kind == "StatefulSet" and "volumeClaimTemplates" or "persistentVolumeClaim",
    scenario.table(arguments) or "{}")
end

local function is_local(class) return value.contains(value.string(class), "local") end

--- Returns the smallest claim of a StatefulSet's pods. A claim in the input overrides the template.
local function find_smallest_claim(controller, template)
  local declared, smallest, least = {}, template, math.huge
  for _, document in ipairs(related.find(controller, "PersistentVolumeClaim")) do
    declared[document.name] = document
  end
  for ordinal = 0, controller.replicas - 1 do
    local document = declared[("%s-%s-%d"):format(controller.volume.name, controller.name, ordinal)]
    -- The copy takes the marks, since the other fields of a bound claim need no verdict.
    local claim = document and Field.root(list.copy(document, { marks = {} })) or template
    local bytes = claim:at("spec.resources.requests.storage"):size() or math.huge
    if bytes < least then smallest, least = claim, bytes end
  end
  return smallest
end

--- Any local claim ties the pod to its Node, such as one for the write-ahead log.
local function has_local_template(controller)
  for _, template in ipairs(controller.claims) do
    if is_local(value.text(template, "spec.storageClassName")) then return true end
  end
  return false
end

--- `claim` is a PersistentVolumeClaim or a template of one. `actual` overrides its size and class.
local function read_claim(controller, claim, actual)
  local modes, class = claim:at("spec.accessModes"), claim:at("spec.storageClassName")
  local is_pinned = controller.kind == "StatefulSet"
    and is_local(value.at(actual.value, "spec.storageClassName") or class.value)
  if native.options.volumes then
    local stated = (is_pinned or has_local_template(controller)) and "local" or "network"
    controller.setup:record_override("volume", stated, "--volumes")
    is_pinned = native.options.volumes == "local"
  elseif is_pinned then
    class:use()
    job.note("assumed", "%s: the name of the storage class suggests local volumes, which tie pods "
      .. "to Nodes", controller.name)
  elseif has_local_template(controller) then
    is_pinned = true
    job.note("assumed", "%s: another claim seems to be a local volume, which ties the pod to its "
      .. "Node. All its volumes are simulated as lost with the Node", controller.name)
  end
  if #modes:list() == 1 and value.string(modes.value[1]):find("^ReadWriteOnce") then modes:use() end
  if #modes:list() == 1 and modes.value[1] == "ReadOnlyMany" then
    controller.setup:note("warning", "the data volume is ReadOnlyMany, so it may be mounted "
      .. "read-only. The simulation assumes that the node can write.")
  end
  for _, path in ipairs { "apiVersion", "kind", "metadata.name" } do claim:at(path):use() end
  claim:at("spec.resources.requests.storage"):size()
  local bytes, size = actual:at("spec.resources.requests.storage"):size()
  controller.volume.bytes = bytes
  add_claim(controller, size, is_pinned)
end

local function read_named_claim(controller, field)
  local name = native.printable(value.string(field:use()))
  local document = related.find(controller, "PersistentVolumeClaim", name)[1]
  if document then return read_claim(controller, Field.root(document), Field.root(document)) end
  job.note("assumed", "%s: the claim %s is not among the manifests, and has the default size",
    controller.name, name)
  add_claim(controller, nil, native.options.volumes == "local")
end

--- The files on a volume that is deleted with its pod survive only if replication copies them in time.
local function warn_of_ephemeral_volume(controller)
  -- A strict import is simulated with the user's amount of data.
  if native.options.is_strict then return end
  job.note("warning", "%s: the files are deleted with each pod, so the verdict holds only for this "
    .. "amount of data. Give yours with --set files=, bytes= and every=.", controller.name)
end

--- Returns the limit of a container or pod on a resource, or nil.
local function limit_of(spec, resource)
  local bytes = value.parse_quantity(value.scalar(value.map(spec, "resources.limits")[resource]))
  return bytes ~= 0 and bytes or nil
end

--- Returns the pod's limit on ephemeral storage, or nil. It is the largest sum over containers that run concurrently.
local function find_storage_limit(pod)
  local running_bytes, most_bytes = 0, 0
  for _, key in ipairs { "initContainers", "containers" } do
    for _, spec in ipairs(value.list(pod, "spec." .. key)) do
      local bytes = running_bytes + (limit_of(spec, STORAGE) or 0)
      local keeps_running = key == "containers" or value.at(spec, "restartPolicy") == "Always"
      most_bytes = math.max(most_bytes, bytes)
      if keeps_running then running_bytes = bytes end
    end
  end
  return most_bytes > 0 and most_bytes or nil
end

--- Reads a volume that is deleted with its pod. `field` is its size, or nil if the files are on no volume. If
--- they count against a smaller limit on `resource`, that is simulated as the sizeLimit.
local function read_empty_dir(controller, field, resource, limit_bytes)
  local arguments, bytes, size = {}, nil, nil
  if field then bytes, size = field:size() end
  if limit_bytes and limit_bytes < (bytes or math.huge) then
    bytes, size, controller.volume.limited_by = limit_bytes, limit_bytes, resource
  end
  warn_of_ephemeral_volume(controller)
  controller.volume.bytes = bytes
  add(arguments, "sizeLimit", size)
  add(arguments, "medium", resource == "memory" and '"Memory"' or nil)
  add(arguments, "in_container", not field and "true" or nil)
  add(controller.arguments, "emptyDir", scenario.table(arguments) or "{}")
end

--- Returns the kind of an entry of `volumes`, or nil if it cannot be simulated. One with only a name is an emptyDir.
local function read_entry(controller, entry)
  local setup, claim = controller.setup, entry:at("persistentVolumeClaim.claimName")
  if claim.value ~= nil and controller.replicas == 1 then
    read_named_claim(controller, claim)
    return "persistentVolumeClaim"
  elseif value.has(entry.value, "hostPath") and controller.kind == "StatefulSet" then
    entry:at("hostPath"):use()
    job.note("assumed", "%s: the hostPath is a local volume", controller.name)
    add_claim(controller, nil, true)
    return "hostPath"
  elseif value.has(entry.value, "ephemeral") then
    local spec = entry:at("ephemeral.volumeClaimTemplate.spec")
    read_empty_dir(controller, spec:at("resources.requests.storage"))
    return "ephemeral"
  elseif value.text(entry.value, "emptyDir.medium") == "Memory" then
    read_empty_dir(controller, entry:at("emptyDir.sizeLimit"), "memory",
      limit_of(setup.container, "memory") or limit_of(setup.pod.spec, "memory"))
    return "emptyDir"
  elseif value.has_key(entry.value, "emptyDir") or #json.keys(entry.value or {}) == 1 then
    read_empty_dir(controller, entry:at("emptyDir.sizeLimit"), STORAGE,
      find_storage_limit(setup.pod))
    return "emptyDir"
  end
end

--- Returns false if the volume is replaced by an emptyDir.
local function read_pod_volume(controller, index)
  local entry = controller.pod_spec:at("volumes"):element(index)
  local kind = read_entry(controller, entry)
  if kind then
    controller.volume.kind, controller.volume.name = kind, value.shown(entry.value, "name")
    entry:at("name"):use()
  elseif native.options.is_strict and controller.replicas > 0 then
    entry:refuse("holds the files, and is shared between pods or of a type that is not simulated. "
      .. "Replication needs a volume for each pod, such as one of volumeClaimTemplates")
  else
    problems.report("shared_volume", { name = controller.name })
  end
  return kind ~= nil
end

--- Sets `controller.claims` to the volumeClaimTemplates, and `controller.volume` to a preflight.Volume.
---@param controller table
function volume.read(controller)
  local setup, templates = controller.setup, controller.spec:at("volumeClaimTemplates")
  local claims = templates:list()
  if controller.kind ~= "StatefulSet" then claims = {} end
  controller.claims, controller.volume = claims, { kind = "none", is_pinned = false }
  local mount, mount_index = container.find_data_mount(setup, claims)
  local _, claim_index, volume_index
  if mount and setup:may_use_default_directory()
    and mount ~= container.find_mount(setup, setup:data_directory()) then
    setup:note("warning", "the simulation assumes that %s sets ARC_STORAGE_LOCAL_PATH to a "
      .. "directory on the data volume. Otherwise Arc writes to %s, which is not on that volume.",
      setup.unread_source, native.printable(setup:data_directory()))
  end
  if mount then
    _, claim_index = value.find(claims, "metadata.name", value.text(mount, "name"))
    _, volume_index = container.find_volume(setup, mount)
  end
  local may_use_any_claim = setup.program ~= "arc" and not setup:knows_data_directory()
  if claim_index or #claims > 0 and not volume_index and may_use_any_claim then
    local claim = templates:element(claim_index or 1)
    controller.volume.kind = "volumeClaimTemplate"
    controller.volume.name = value.shown(claim.value, "metadata.name")
    read_claim(controller, claim, find_smallest_claim(controller, claim))
  elseif not volume_index then
    job.note("assumed",
      "%s: it mounts no volume for files, so they are deleted with the container", controller.name)
    read_empty_dir(controller, nil, STORAGE,
      limit_of(setup.container, STORAGE) or find_storage_limit(setup.pod))
  elseif not read_pod_volume(controller, volume_index) then
    return
  end
  if mount then controller.container:at("volumeMounts"):element(mount_index):use() end
end

return volume

-- Reads the one volume that a simulated node has: the one that most likely holds its files.
local Field = require "sim.import.manifest.field"
local list = require "sim.import.list"
local related = require "sim.import.manifest.related"
local value = require "sim.import.value"

local function new_volume(field, kind, size, is_pinned)
  local place = field:place()
  return { kind = kind, size = size, is_pinned = is_pinned, file = place.file, line = place.line }
end

local function note(reading, section, text)
  reading.job:note(section, "%s: %s", reading.controller.name, text)
end

-- Whether such files survive depends on how long it takes to copy them.
local function warn_of_load(reading)
  note(reading, "warning", "the files are deleted with each pod, so the verdict holds only for \z
    this amount of data. Give yours with --set files=, bytes= and every=.")
end

-- `claim` is a PersistentVolumeClaim or a template of one.
local function read_claim(reading, claim)
  local class, modes = claim:at("spec.storageClassName"), claim:at("spec.accessModes")
  local is_pinned = reading.controller.kind == "StatefulSet"
    and value.contains(value.string(class.value) or "", "local")
  if is_pinned then
    class:take()
    note(reading, "assumed",
      "by its name the storage class has local volumes, which tie pods to machines")
  end
  if #modes:values() == 1 and value.begins(value.string(modes.value[1]) or "", "ReadWriteOnce") then
    modes:take()
  end
  for _, path in ipairs { "apiVersion", "kind", "metadata.name" } do claim:at(path):take() end
  return new_volume(claim, "claim", claim:at("spec.resources.requests.storage"):size(), is_pinned)
end

local function read_named_claim(reading, claim_name)
  local name = value.name(claim_name.parent.value, "claimName")
  local document = list.find(related.documents(reading, "PersistentVolumeClaim"),
    function(claim) return claim.name == name end)
  claim_name:take()
  if document then return read_claim(reading, Field.root(document)) end
  note(reading, "assumed",
    ("the claim %s is not among the manifests, and has the default size"):format(name))
  return new_volume(claim_name, "claim")
end

-- Reads an entry of `volumes`, or returns nil if it cannot be simulated. An entry with only a name is an emptyDir.
local function read_entry(reading, entry)
  local claim_name, host_path = entry:at("persistentVolumeClaim.claimName"), entry:at("hostPath")
  if claim_name.value ~= nil and reading.controller.replica_count == 1 then
    return read_named_claim(reading, claim_name)
  end
  if host_path.value ~= nil and reading.controller.kind == "StatefulSet" then
    host_path:take()
    note(reading, "assumed", "the hostPath is a local volume")
    return new_volume(host_path, "claim", nil, true)
  end
  local size
  if value.has(entry.value, "ephemeral") then
    size = entry:at("ephemeral.volumeClaimTemplate.spec.resources.requests.storage")
  elseif value.member(entry.value, "emptyDir") ~= nil or #value.keys(entry.value) == 1 then
    size = entry:at("emptyDir.sizeLimit")
  else
    return nil
  end
  warn_of_load(reading)
  return new_volume(size, "emptyDir", size:size())
end

local volume = {}

---@param reading import.Reading
---@return import.Volume
function volume.read(reading)
  local controller, claims = reading.controller, reading.spec:at("volumeClaimTemplates")
  local has_claims = #claims:values() > 0 and controller.kind == "StatefulSet"
  local found, mount = controller.setup:files_volume(has_claims and claims.value or {})
  local result
  if has_claims and claims:find(found).value ~= nil then
    result = read_claim(reading, claims:find(found))
  elseif has_claims and found == nil and controller.setup.program ~= "arc" then
    result = read_claim(reading, claims:element(1))
  elseif found == nil then
    note(reading, "assumed", "it mounts no volume for files, so they go with the pod")
    warn_of_load(reading)
    result = new_volume(reading.container:at("volumeMounts"), "none")
  else
    local entry = reading.spec:at("template.spec.volumes"):find(found)
    result = read_entry(reading, entry)
    if not result then
      note(reading, "severe", "the volume of the files is shared or of a type that is not \z
        simulated. Each pod gets an emptyDir instead, which may lose files that the volume keeps.")
      return new_volume(entry, "unsupported")
    end
    entry:at("name"):take()
  end
  if mount ~= nil then reading.container:at("volumeMounts"):find(mount):take() end
  return result
end

return volume

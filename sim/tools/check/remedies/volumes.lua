-- Remedies for the volume that holds the files.
local edit = require "sim.tools.check.remedies.edit"
local format = require "sim.base.lua.format"
local patch = require "sim.tools.check.model.patch"

local volumes = {}

local function claim_size(site)
  return ("%dGi"):format(math.max(10, math.ceil(3 * site.load.data_bytes / 2 ^ 30)))
end

-- Returns the directory that has both the files and the Raft log, if the settings show one.
local function data_root(site)
  local directory = site.workload.volume.directory or ""
  return directory:match("^(/app/data)/")
    or not site.model.is_arc and directory:match("^(.+)/files$")
end

--- Corrects a volumeMount that is read-only, has a wrong name, or does not contain the files.
function volumes.volume_mount(site)
  local problem, index, key = edit.problem_at(site, "^volumeMounts%.(%d+)%.(%a+)$")
  if not problem then
    problem, index, key = edit.problem_at(site, "^" .. site.at .. "%.volumeMounts%.(%d+)%.(name)$")
  end
  if not problem then return end
  local mounts, text, fields = site.container.volumeMounts, nil, nil
  local old, claims = mounts[tonumber(index)], site.spec.volumeClaimTemplates or {}
  local claim = #claims == 1 and (claims[1].metadata or {}).name
  if key == "readOnly" then
    text = "Remove readOnly from the volumeMount of @."
    fields = { volumeMounts = { { mountPath = old.mountPath, readOnly = patch.NULL } } }
  elseif key == "name" and claim and not patch.find(mounts, "name", claim) then
    text = ("Give the volumeMount of @ the name of its claim, %s."):format(claim)
    fields = { volumeMounts = { { mountPath = old.mountPath, name = claim } } }
  elseif key == "mountPath" and data_root(site) then
    text = ("Mount the claim %s of @ at %s."):format(old.name, data_root(site))
    fields = { volumeMounts = { { mountPath = old.mountPath, ["$patch"] = "delete" },
      patch.merge(old, { mountPath = data_root(site) }) } }
  elseif key == "mountPath" and tostring(old.mountPath):find("^/[%w/._-]+$") then
    text = ("Set ARC_STORAGE_LOCAL_PATH=%s/arc in @."):format(old.mountPath)
    fields = edit.assignment(site, "ARC_STORAGE_LOCAL_PATH", old.mountPath .. "/arc")
  end
  return text and { cause = problem.text, text = text, spec = edit.container_patch(site, fields),
    at = ("%s.volumeMounts.%s.%s"):format(site.at, index, key) }
end

local function add_claim(site)
  local volume, size = site.workload.volume, claim_size(site)
  local name, index = volume.name or "files", patch.find(site.pod.volumes, "name", volume.name)
  local directory, spec = data_root(site) or volume.directory, nil
  if volume.kind == "emptyDir" or volume.kind == "ephemeral" then
    spec = edit.pod_patch { volumes = { { name = name, ["$patch"] = "delete" } } }
  elseif volume.kind == "none" and directory and not index then
    spec = edit.container_patch(site, { volumeMounts = { { name = name, mountPath = directory } } })
  end
  if not spec then return end
  spec.volumeClaimTemplates = { table.unpack(site.spec.volumeClaimTemplates or {}) }
  table.insert(spec.volumeClaimTemplates, { metadata = { name = name },
    spec = { accessModes = { "ReadWriteOnce" }, resources = { requests = { storage = size } } } })
  return { cause = "The files of @ are not on a volume claim, so each new pod starts without them.",
    at = index and "spec.template.spec.volumes." .. index or site.at .. ".volumeMounts",
    text = ("Give @ a volume claim of %s."):format(size), spec = spec, must_recreate = true,
    caution = "After the change, delete the pods of @ one at a time, and let each new one copy \z
      all files. Begin with ordinal 0, because a pod without a claim can block those with higher \z
      ordinals." }
end

function volumes.volume_claim(site)
  return site.workload.kind == "StatefulSet" and not volumes.volume_mount(site) and add_claim(site)
    or nil
end

--- Turns a Deployment into a StatefulSet with a claim. No patch can do that, so the result is only advice.
function volumes.stateful_set(site)
  local claim = site.workload.kind == "Deployment" and add_claim(site)
  if not claim then return end
  local objects = site.model.objects
  local service = objects[site.workload.headless_service]
  local spec = patch.merge(claim.spec, { podManagementPolicy = "Parallel",
    serviceName = service and service.value.metadata.name,
    strategy = patch.NULL, progressDeadlineSeconds = patch.NULL, paused = patch.NULL }, true)
  return { at = "kind",
    cause = "@ is a Deployment, so each new pod has a new name, and starts without files.",
    text = ("Run @ as a StatefulSet with podManagementPolicy: Parallel and a volume claim of %s.")
      :format(claim_size(site)),
    replacement = patch.merge(objects[site.workload.object].value,
      { kind = "StatefulSet", spec = spec }) }
end

function volumes.volume_size(site)
  local volume, size = site.workload.volume, claim_size(site)
  if not volume.bytes or volume.bytes >= 2 * site.load.data_bytes then return end
  local request, field = { resources = { requests = { storage = size } } }, "resources.requests"
  local index, entry = patch.find(site.pod.volumes, "name", volume.name)
  local found = { text = ("Enlarge the volume of @ to %s."):format(size),
    cause = ("The volume of @ holds only %s."):format(format.bytes(volume.bytes)) }
  if volume.limited_by then
    found.at = site.at .. ".resources"
    found.text = ("Set the limit on %s of @ to %s."):format(volume.limited_by, size)
    found.cause = ("The files of @ count against the limit on %s."):format(volume.limited_by)
    found.spec =
      edit.container_patch(site, { resources = { limits = { [volume.limited_by] = size } } })
  elseif volume.kind == "emptyDir" then
    found.at = ("spec.template.spec.volumes.%d.emptyDir"):format(index)
    found.spec =
      edit.pod_patch { volumes = { { name = volume.name, emptyDir = { sizeLimit = size } } } }
  elseif volume.kind == "volumeClaimTemplate" then
    local claims = { table.unpack(site.spec.volumeClaimTemplates) }
    for number, claim in ipairs(claims) do
      if (claim.metadata or {}).name == volume.name then
        claims[number] = patch.merge(claim, { spec = request })
        found.at = ("spec.volumeClaimTemplates.%d.spec.%s.storage"):format(number, field)
      end
    end
    found.spec, found.must_recreate = { volumeClaimTemplates = claims }, true
    found.caution = "Existing claims keep their size, so expand each of them too."
  elseif entry and entry.persistentVolumeClaim then
    for number, object in ipairs(site.model.objects) do
      if object.value.kind == "PersistentVolumeClaim"
        and object.value.metadata.name == entry.persistentVolumeClaim.claimName then
        found.object, found.at, found.spec = number, ("spec.%s.storage"):format(field), request
      end
    end
  end
  return found.at and found
end

return volumes

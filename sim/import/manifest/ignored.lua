-- Lists the objects and fields that were not imported, by key and name but without values. Those that cannot change
-- the verdict are details. Any other is always shown, including a field that replisim does not know.
local Field = require "sim.import.manifest.field"
local list = require "sim.import.list"
local value = require "sim.import.value"

local OBJECTS_SHOWN_MAX = 200
local IDENTITY = { "apiVersion", "kind", "metadata.name", "metadata.namespace" }
local HARMLESS_KEYS = list.set [[
  metadata labels annotations creationTimestamp status ports imagePullPolicy imagePullSecrets
  securityContext serviceAccount serviceAccountName automountServiceAccountToken
  enableServiceLinks terminationMessagePath terminationMessagePolicy dnsPolicy restartPolicy
  schedulerName revisionHistoryLimit serviceName volumes volumeMounts volumeMode
  storageClassName type clusterIPs ipFamilies ipFamilyPolicy internalTrafficPolicy
  sessionAffinity whenDeleted persistentVolumeClaimRetentionPolicy]]
local HARMLESS_KINDS = list.set [[
  Namespace Service Ingress ConfigMap Secret ServiceAccount Role RoleBinding ClusterRole
  ClusterRoleBinding ServiceMonitor PodMonitor PrometheusRule]]

local function is_empty(content)
  return content == nil or content == "" or (type(content) == "table" and next(content) == nil)
end

local function section_of(field)
  if not field then return "ignored" end
  return HARMLESS_KEYS[field.key] and "detail" or section_of(field.parent)
end

-- Appends a line for the children of which nothing was imported, and descends into those that were partly imported.
local function list_fields(lines, field, section)
  local names, opened = {}, {}
  local function visit(child)
    if child:mark() == "opened" then
      list.add(opened, child)
    elseif not child:mark() and not is_empty(child.value) and section_of(child) == section then
      list.add(names, child.key or child.path:sub(#field.path + 1))
    end
  end
  for _, key in ipairs(value.keys(field.value)) do visit(field:member(key)) end
  for index = 1, value.is_array(field.value) and #field.value or 0 do
    visit(field:element(index))
  end
  if #names > 0 then
    list.add(lines, (field.parent and field.path .. ": " or "") .. table.concat(names, ", "))
  end
  for _, child in ipairs(opened) do list_fields(lines, child, section) end
end

local function note_fields(job, document, section)
  local root, lines = Field.root(document), {}
  for _, path in ipairs(IDENTITY) do root:at(path):take() end
  list_fields(lines, root, section)
  if #lines > 0 then job:note(section, "of %s %s", document.kind, document.name) end
  for _, line in ipairs(lines) do job:note(section, "  %s", line) end
end

local function describe(document)
  return ("%s/%s%s"):format(document.kind, document.name,
    document.is_replaced and " (a later one replaces it)" or "")
end

local ignored = {}

---@param job import.Job
---@param documents import.Document[]
function ignored.note(job, documents)
  for _, section in ipairs { "ignored", "detail" } do
    local unused = {}
    for _, document in ipairs(documents) do
      if document.marks and next(document.marks) then
        note_fields(job, document, section)
      elseif section == (HARMLESS_KINDS[document.kind] and "detail" or "ignored")
        and not job.used_sources[document.kind .. "/" .. document.name] then
        list.add(unused, document)
      end
    end
    if #unused > 0 then
      job:note(section, "whole objects: %s", list.join(unused, OBJECTS_SHOWN_MAX, describe))
    end
  end
end

return ignored

-- Lists the objects and fields that were not imported, by key and name but without values. Those that cannot change
-- the verdict are details; any other, including a field that replisim does not know, is always shown.
local Field = require "sim.import.manifest.field"
local container = require "sim.import.workload.container"
local job = require "sim.import.job"
local json = require "sim.base.lua.json"
local value = require "sim.import.value"

local ignored = {}

local OBJECTS_SHOWN_MAX = 200

-- These keys and kinds cannot change the verdict.
local HARMLESS_KEYS = value.set_of [[
  metadata labels annotations creationTimestamp status ports imagePullPolicy imagePullSecrets
  securityContext serviceAccount serviceAccountName automountServiceAccountToken enableServiceLinks
  terminationMessagePath terminationMessagePolicy dnsPolicy restartPolicy schedulerName
  revisionHistoryLimit serviceName volumes volumeMounts volumeMode storageClassName type clusterIPs
  ipFamilies ipFamilyPolicy internalTrafficPolicy sessionAffinity whenDeleted
  persistentVolumeClaimRetentionPolicy]]
local HARMLESS_KINDS = value.set_of [[
  Namespace Service Ingress ConfigMap Secret ServiceAccount Role RoleBinding ClusterRole
  ClusterRoleBinding ServiceMonitor PodMonitor PrometheusRule]]

local function is_empty(member)
  return member == nil or member == ""
    or type(member) == "table" and #(getmetatable(member) or member) == 0
end

local function section_of(field)
  while field and not HARMLESS_KEYS[field.key] do field = field.parent end
  return field and "detail" or "ignored"
end

--- Appends one line with the field's unused children, and then descends into the partly used children.
local function list_unused(field, section, lines)
  local unused, partly_used = {}, {}
  for _, key in ipairs(json.keys(field.value)) do
    local child = json.is_object(field.value) and field:child(key) or field:element(key)
    if child:usage() == "partly_used" and type(child.value) == "table" then
      table.insert(partly_used, child)
    elseif not child:usage() and not is_empty(child.value) and section_of(child) == section then
      table.insert(unused, child.key or child.path:sub(#field.path + 1))
    end
  end
  if #unused > 0 then
    table.insert(lines, (field.parent and field.path .. ": " or "") .. table.concat(unused, ", "))
  end
  for _, child in ipairs(partly_used) do list_unused(child, section, lines) end
end

local function report_fields(document, section)
  local root, lines = Field.root(document), {}
  for _, path in ipairs { "apiVersion", "kind", "metadata.name", "metadata.namespace" } do
    root:at(path):use()
  end
  list_unused(root, section, lines)
  if #lines > 0 then job.note(section, "of %s %s", document.kind, document.name).items = lines end
end

---@param documents table[]
---@param section "ignored"|"detail"
function ignored.report(documents, section)
  local objects = {}
  for _, document in ipairs(documents) do
    local kind, name = document.kind, document.name
    if document.marks and next(document.marks) then
      report_fields(document, section)
    elseif not container.is_source_used(kind, name)
      and section == (HARMLESS_KINDS[kind] and "detail" or "ignored") then
      local remark = document.is_replaced and " (a later one replaces it)" or ""
      table.insert(objects, kind .. "/" .. name .. remark)
    end
  end
  if #objects > 0 then
    job.note(section, "whole objects: %s", job.join(objects, OBJECTS_SHOWN_MAX))
  end
end

return ignored

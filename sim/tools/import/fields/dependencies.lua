-- Finds the objects on which the cluster or its clients may depend. All others belong to other applications.
local list = require "sim.base.lua.list"
local objects = require "sim.tools.import.fields.objects"
local sidecars = require "sim.tools.import.fields.sidecars"
local ties = require "sim.tools.import.fields.ties"
local value = require "sim.tools.import.value"

local dependencies = {}

--- How the cluster uses an object: only a sidecar mounts it, single variables come from it, any variable may, or it is
--- used in another way.
---@alias import.Use "sidecar"|"variables"|"environment"|"other"

--- Other objects refer to these kinds by name, as they do to any kind that ends in "Secret".
local SUPPLIERS = value.set_of [[
  ConfigMap ServiceAccount Certificate Issuer ClusterIssuer SecretStore ClusterSecretStore
  SecretProviderClass PersistentVolumeClaim PersistentVolume StorageClass PriorityClass
  RuntimeClass IngressClass Middleware]]
local SHARED_SUPPLIERS = value.set_of "Gateway GitRepository OCIRepository" -- from any namespace
--- The elements of these lists have names of their own.
local DECLARATIONS =
  value.set_of "containers initContainers env ports volumes volumeMounts metadata"
local USES = { secretKeyRef = "variables", configMapKeyRef = "variables",
  secretRef = "environment", configMapRef = "environment" }
local RANKS = { sidecar = 1, variables = 2, environment = 3, other = 4 }
--- Any other reference has the name of its kind, as in `secretKeyRef` or `serviceAccountName`.
local KINDS = { claim = "persistentvolumeclaim", imagePullSecrets = "secret", backend = "service" }

local function value_of(document) return document.value or document.unread_value end

--- Calls `visit` for each name to which a part of an object refers, with the keys that lead to it and its mapping.
local function each_reference(member, holder, visit)
  for key, child in next, type(member) == "table" and member or {} do
    local is_name = key == "name" and not DECLARATIONS[holder] or tostring(key):find("Name$")
      or key == "secretProviderClass" or key == "key" and USES[holder]
    if is_name and type(child) == "string" then visit(child, holder, key, member) end
    each_reference(child, type(key) == "string" and key or holder, visit)
  end
end

--- Returns the name by which pods refer to what an object provides, such as the Secret of an ExternalSecret.
---@param document table
---@return string
function dependencies.provided_name(document)
  local spec = value.at(document.unread_value, "spec")
  local name = value.text(spec, "target.name") .. value.text(spec, "secretName")
  return name ~= "" and name or document.name
end

--- Objects of several kinds often have one name. Returns false if the keys of a reference rule this kind out.
local function may_mean(keys, kind)
  if keys:find("^annotation") then return true end
  if kind == "ConfigMap" then return keys:find("onfigMap") end
  if kind:find("Secret$") or kind == "Certificate" then
    return keys:find("ecret") and not keys:find("Store")
  end
  return true
end

local function index_suppliers(documents, cluster)
  local by_name = {}
  for _, document in ipairs(documents) do
    local is_supplier = SUPPLIERS[document.kind] or document.kind:find("Secret$")
    if is_supplier and objects.is_in_namespace(document.namespace, cluster)
      or SHARED_SUPPLIERS[document.kind] then
      local name = dependencies.provided_name(document)
      by_name[name] = list.extend(by_name[name] or {}, { document })
    end
  end
  return by_name
end

--- Marks the definitions of the kinds in use, the Namespaces that those objects select, and routes with their hosts.
local function mark_tied(found, documents)
  local used = {}
  for _, document in ipairs(found) do
    ties.add(value_of(document), "", used)["kind " .. document.kind] = true
  end
  for _, document in ipairs(documents) do
    local object = value_of(document)
    local own = { ["kind " .. value.text(object, "spec.names.kind")] = true }
    if document.kind == "Namespace" then
      ties.add(value.at(object, "metadata.labels"), "matchLabels", own)
    elseif value.contains(document.kind, "Ingress", "Route") then
      ties.add(value.at(object, "spec"), "", own)
    end
    for tie in next, own do document.use = document.use or used[tie] and "other" end
  end
end

--- Returns the set of the references in the volumes that only detached sidecars mount.
local function find_sidecar_references(controllers)
  local found = {}
  for _, controller in ipairs(controllers) do
    each_reference(select(2, sidecars.list_detached(controller)), "volumes",
      function(_, _, _, reference) found[reference] = true end)
  end
  return found
end

local function referred_kind(holder, key)
  local word = (key == "name" and holder or key):gsub("Name$", ""):gsub("Refs?$", "")
  return KINDS[word] or word:gsub("Key$", ""):lower()
end

--- Returns the parts of an object that can refer to others. The annotations of an Ingress have no schema, so each of
--- their words counts as an optional reference. Traefik puts the namespace before a name.
local function list_referring_parts(document)
  local object, words = value_of(document), {}
  local annotations = document.kind == "Ingress" and value.map(object, "metadata.annotations")
  local prefix = "^" .. value.text(object, "metadata.namespace"):gsub("%p", "%%%0") .. "%-(.*)@"
  for key, text in pairs(annotations or {}) do
    local is_setting = value.contains(key, "ingress.", "cert-manager.")
    for word in (is_setting and value.scalar(text) or ""):gmatch("[%w-]+@?") do
      words[#words + 1] = { name = word:match(prefix) or word, optional = true }
    end
  end
  return { spec = value.at(object, "spec"), imagePullSecrets = value.at(object, "imagePullSecrets"),
    annotation = words }
end

--- Sets the `use` of each document that the cluster may depend on. Returns the set of all names that those refer to,
--- and for each required "kind/name" an object that needs it.
---@param controllers table[]
---@param documents table[]
---@return table<string, true>, table<string, {title: string, file: string, line: integer}>
function dependencies.mark(controllers, documents)
  local cluster, names = objects.describe_cluster(controllers), {}
  local suppliers, needed = index_suppliers(documents, cluster), {}
  local is_of_sidecar = find_sidecar_references(controllers)
  local found = list.filter(documents, function(document)
    document.use = nil
    return value_of(document)
      and (next(document.marks or {}) or objects.concerns(document, cluster))
  end)
  for _, document in ipairs(found) do document.use = "other" end
  for _, document in ipairs(found) do -- The list grows in this loop.
    local has_pods = value.has(value_of(document), "spec.template.spec")
    each_reference(list_referring_parts(document), "", function(name, holder, key, parent)
      names[name] = true
      if parent.optional ~= true then
        needed[referred_kind(holder, key) .. "/" .. name] = { file = document.file,
          line = document.line, title = document.kind .. " " .. document.name }
      end
      for _, supplier in ipairs(suppliers[name] or {}) do
        local use = has_pods and USES[holder] or is_of_sidecar[parent] and "sidecar" or "other"
        if holder ~= "target" and key ~= "key" and may_mean(holder .. key, supplier.kind) then
          found[#found + 1] = not supplier.use and supplier or nil
          supplier.use = RANKS[use] > (RANKS[supplier.use] or 0) and use or supplier.use
        end
      end
    end)
  end
  mark_tied(found, documents)
  return names, needed
end

return dependencies

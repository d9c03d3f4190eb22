-- Replaces the text in `env` and in Secrets that stands where a name belongs, but is not a valid one. A slip of syntax
-- can put a password there, as in `name: TOKEN=password`, and messages print names.
local json = require "sim.base.lua.json"
local spelling = require "sim.tools.import.spelling"

local redact = {}

local HIDDEN = "(hidden)"
local ENTRY_FIELDS = { "name", "value", "valueFrom", "secretKeyRef", "configMapKeyRef", "fieldRef",
  "resourceFieldRef", "fileKeyRef", "key", "optional", "apiVersion", "fieldPath", "containerName",
  "resource", "divisor", "volumeName", "path", "secretRef", "configMapRef", "secretName" }
local SECRET_FIELDS =
  { "apiVersion", "kind", "metadata", "type", "immutable", "data", "stringData", "sops" }

local function is_name(text) return text:find("^%s*[%w_.-]*%s*$") ~= nil end

local function hide_keys(map, is_shown)
  local keys = json.is_object(map) and getmetatable(map) or {}
  for index, key in ipairs(keys) do
    if not is_shown(key) then
      local hidden, member, lines = HIDDEN .. index, map[key], keys.lines or {}
      map[key] = nil
      map[hidden], keys[index], lines[hidden] = member, hidden, lines[key]
    end
  end
end

--- The replacement of a name keeps what decides whether Kubernetes refuses it, and whether it is meant for Arc.
local function hide_in_entry(entry)
  if not json.is_object(entry) then return end
  hide_keys(entry, function(key) return spelling.nearest(key, ENTRY_FIELDS) end)
  for key, member in pairs(entry) do
    if (key == "name" or key == "key") and type(member) == "string" and not is_name(member) then
      entry[key] = (member:match("^ARC_") or "") .. HIDDEN
        .. (member:find("[^ -<>-~]") and "=" or "")
    end
    hide_in_entry(member)
  end
end

--- Changes a container in place.
---@param container any
function redact.container(container)
  local entries = json.is_object(container) and container.env
  for _, entry in ipairs(json.is_array(entries) and entries or { entries }) do
    hide_in_entry(entry)
  end
end

local function hide_in_containers(member, is_container)
  if is_container then redact.container(member) end
  for key, child in next, type(member) == "table" and member or {} do
    hide_in_containers(child, key == "containers" or key == "initContainers"
      or is_container and math.type(key) ~= nil)
  end
end

--- Changes a Kubernetes object in place.
---@param object table
function redact.object(object)
  hide_in_containers(object.spec, false)
  if object.kind ~= "Secret" then return end
  hide_keys(object, function(key) return spelling.nearest(key, SECRET_FIELDS) end)
  hide_keys(object.data, is_name)
  hide_keys(object.stringData, is_name)
end

return redact

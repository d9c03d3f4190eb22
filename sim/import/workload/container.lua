-- Resolves the environment and the mounted files of a container as the kubelet does, from the ConfigMaps and Secrets
-- of the input.
local list = require "sim.import.list"
local native = require "sim.import.native"
local pod = require "sim.import.workload.pod"
local value = require "sim.import.value"

local get, text = value.get, value.text

local KEEP_ALL_BYTES_MAX = 16 << 20
local EXPANDED_BYTES_MAX = 65535
local ENTRY_BYTES = 128 -- the memory that a key takes in addition to its texts
local NOTE_BYTES_MAX = 799

-- Marks within a value stand for the parts that the input does not spell out.
local POD = "\1" -- the name or index of the pod
local UNKNOWN = "\2" -- a non-empty text that only the cluster knows
local SECRET = "\3" -- no text; the value comes from a Secret and must not be shown

---@class import.Source: import.Place A ConfigMap or a Secret.
---@field entries table an ordered map from key to text

---@class import.Variable
---@field text string may contain marks
---@field place import.Place

---@class import.Container
---@field job import.Job
---@field workload import.Workload
---@field pod table? a pod or a pod template; nil if the input has neither
---@field spec any the container in `pod`
---@field place import.Place
---@field mounts { directory: string, spec: any }[]
---@field has_unread_source boolean the configuration may hold more than the input shows
local Container = { POD = POD, UNKNOWN = UNKNOWN, SECRET = SECRET }
Container.__index = Container

--- Joins a path to a directory unless it is absolute, and resolves ".", ".." and repeated slashes. The root is "".
---@param path string
---@param directory string?
---@return string
function Container.clean_path(path, directory)
  local parts = {}
  if directory and path:sub(1, 1) ~= "/" then path = directory .. "/" .. path end
  for part in path:gmatch("[^/]+") do
    if part == ".." then
      table.remove(parts)
    elseif part ~= "." then
      list.add(parts, part)
    end
  end
  return #parts > 0 and "/" .. table.concat(parts, "/") or ""
end

---@param job import.Job
---@param workload import.Workload
---@param object table? a pod or a pod template
---@param spec any
---@param place import.Place
---@return import.Container
function Container.new(job, workload, object, spec, place)
  local mounts = list.first(value.array(spec, "volumeMounts"), pod.MOUNTS_MAX)
  return setmetatable({
    job = job, workload = workload, pod = object, spec = spec, place = place,
    has_unread_source = object == nil,
    mounts = list.map(mounts, function(mount)
      return { directory = Container.clean_path(value.name(mount, "mountPath")), spec = mount }
    end),
  }, Container)
end

--- Adds a note that begins with the name of the workload.
---@param section import.Section
---@param format string
---@param ... any
function Container:note(section, format, ...)
  self.job:note_about(section, self.workload.name, format:format(...):sub(1, NOTE_BYTES_MAX))
end

---- ConfigMaps and Secrets ----

-- Accepts an unquoted number or boolean too. Returns "" for anything else.
local function scalar_text(scalar)
  if type(scalar) == "number" then return ("%.15g"):format(scalar) end
  return type(scalar) == "boolean" and tostring(scalar) or value.string(scalar) or ""
end

-- Invalid base64, such as an encrypted or redacted value, is unknown.
local function decode(encoded)
  local decoded = native.decode_base64(encoded)
  return decoded and decoded:byte() ~= 0 and value.string(decoded) or UNKNOWN
end

local function keep_entries(source, entries, is_base64)
  for _, key in ipairs(value.keys(entries)) do
    local entry = scalar_text(entries[key])
    list.put(source.entries, key, is_base64 and decode(entry) or entry)
    native.charge(source, ENTRY_BYTES + #key + #source.entries[key])
  end
end

-- The dump of a whole cluster would fill the memory. Beyond a limit, an object is kept only if it looks like Arc's,
-- and otherwise counts as absent.
local function is_worth_keeping(item)
  return native.charge(item, 0) < KEEP_ALL_BYTES_MAX
    or list.find(value.keys(item.value.data), function(key)
      return value.begins(key, "ARC_") or key == "arc.toml"
    end)
end

--- Keeps the data of a ConfigMap or Secret, replacing an earlier one of its name. Returns false for other kinds.
---@param job import.Job
---@param item import.Item
---@return boolean
function Container.keep_source(job, item)
  local is_secret = item.kind == "Secret"
  if not is_secret and item.kind ~= "ConfigMap" then return false end
  local name = item.kind .. "/" .. value.name(item.value, "metadata.name")
  if job.sources[name] or is_worth_keeping(item) then
    local source = { file = item.file, line = item.line, entries = {} }
    job.sources[name] = job.sources[name] or {}
    list.put(job.sources[name], value.name(item.value, "metadata.namespace"), source)
    native.charge(item, 4 * ENTRY_BYTES)
    keep_entries(source, item.value.data, is_secret)
    keep_entries(source, item.value[is_secret and "stringData" or "binaryData"], not is_secret)
  end
  return true
end

---@class import.Reference One use of a ConfigMap or Secret by a pod.
---@field spec any
---@field name string such as "ConfigMap settings"
---@field mark string precedes each value
---@field source import.Source? nil if the input lacks the object

local function follow(container, holder, config_map_key, secret_key)
  local is_secret = value.has(holder, secret_key)
  local spec = get(holder, is_secret and secret_key or config_map_key)
  if spec == nil then return nil end
  local kind = is_secret and "Secret" or "ConfigMap"
  local name = value.name(spec, value.has(spec, "secretName") and "secretName" or "name")
  local by_namespace = container.job.sources[kind .. "/" .. name] or {}
  local namespace = container.workload.namespace
  local source = by_namespace[namespace] or by_namespace[namespace == "" and by_namespace[1] or ""]
  container.job.used_sources[kind .. "/" .. name] = true
  if not source then
    container:note("assumed", "the pods start, although %s %s is not in the input", kind, name)
  end
  return {
    spec = spec, name = kind .. " " .. name, mark = is_secret and SECRET or "", source = source,
  }
end

-- Returns nil if the object is in the input and lacks the key.
local function entry_of(container, reference, key, is_required)
  local entry = not reference.source and UNKNOWN or reference.source.entries[key]
  if not entry and is_required and get(reference.spec, "optional") ~= true then
    container:note("severe", "the pods would not start, because %s has no key %s.", reference.name,
      native.escape(key))
  end
  return entry and reference.mark .. entry
end

---- Variables ----

-- As in the kubelet, "$$" is "$", and a reference to a variable that is not yet defined stays as it is.
local function expand(template, variables)
  if not value.contains(template, "$") then return template end
  local parts, size, at = {}, 0, 1
  while at <= #template do
    local name, after = template:match("^%$%(([^$)]+)%)()", at)
    local part = variables[name] and variables[name].text
    if not part then part, after = template:match("^(%$)%$?()", at) end
    if not part then part, after = template:match("^([^$]+)()", at) end
    size, at = size + #part, after
    if size > EXPANDED_BYTES_MAX then return UNKNOWN end
    list.add(parts, part)
  end
  return table.concat(parts)
end

-- Resolves a fieldPath of the downward API.
local function field_text(container, path)
  if path == "metadata.name" or value.contains(path, "kubernetes.io/pod-") then return POD end
  if path == "metadata.namespace" then
    return container.workload.namespace == "" and "default" or container.workload.namespace
  end
  local map = path:match("^metadata%.labels") or path:match("^metadata%.annotations")
  local key = path:match("'([^']*)")
  if not (map and key) then return UNKNOWN end
  local member = value.member(get(container.pod, map), key)
  return member == nil and UNKNOWN or scalar_text(member)
end

-- Returns the text of an entry of `env`, or nil if it sets nothing, and any object that the text comes from.
local function variable_text(container, entry, variables)
  local from = get(entry, "valueFrom")
  if from == nil then return expand(scalar_text(get(entry, "value")), variables) end
  local reference = follow(container, from, "configMapKeyRef", "secretKeyRef")
  if not reference then return field_text(container, text(from, "fieldRef.fieldPath")) end
  return entry_of(container, reference, text(reference.spec, "key"), true), reference.source
end

--- Returns the variables of `envFrom` and `env`, with $(NAME) expanded.
---@return table variables an ordered map from name to import.Variable
function Container:variables()
  local variables = {}
  local function define(name, definition, place)
    native.charge(self.place, ENTRY_BYTES + #name + #definition)
    list.put(variables, name, { text = definition, place = place })
  end
  for _, entry in ipairs(value.array(self.spec, "envFrom")) do
    local reference = follow(self, entry, "configMapRef", "secretRef")
    if reference and reference.source then
      for _, key in ipairs(reference.source.entries) do
        define(text(entry, "prefix") .. key, entry_of(self, reference, key), reference.source)
      end
    elseif reference then
      self.has_unread_source = true
      self:note("warning", "the variables of %s are unknown, and may change the verdict. Add it \z
        to the input.", reference.name)
    end
  end
  for _, entry in ipairs(value.array(self.spec, "env")) do
    local definition, source = variable_text(self, entry, variables)
    if definition then
      define(text(entry, "name"), definition, source or value.place(entry, "name", self.place))
    end
  end
  return variables
end

--- Returns `command` and `args`, joined into one text for searching.
function Container:command()
  local words = {}
  for _, key in ipairs { "command", "args" } do
    for _, word in ipairs(value.array(self.spec, key)) do
      list.add(words, scalar_text(word) .. "\n")
    end
  end
  return table.concat(words, ", ")
end

---- Files ----

--- Returns the entry of `volumeMounts` that holds an absolute path, and the directory at which it is mounted.
---@param path string
---@return table?
---@return string
function Container:mount(path)
  local deepest, directory = nil, ""
  for _, mount in ipairs(self.mounts) do
    local holds_path = path == mount.directory or value.begins(path, mount.directory .. "/")
    if holds_path and #mount.directory > #directory then
      deepest, directory = mount.spec, mount.directory
    end
  end
  return deepest, directory
end

-- `holder` is a volume, or one source of a projected volume. `path` is absolute within it.
local function volume_file(container, holder, path)
  local reference = follow(container, holder, "configMap", "secret")
  if not reference then return nil end
  local items = value.array(reference.spec, "items")
  for _, item in ipairs(list.first(items, pod.MOUNTS_MAX)) do
    if Container.clean_path(text(item, "path")) == path then
      return entry_of(container, reference, text(item, "key"), true), reference.source
    end
  end
  if #items > 0 or path == "" then return nil end
  return entry_of(container, reference, path:sub(2)), reference.source
end

--- Returns the text of a mounted file, which may be UNKNOWN, or nil if no mount provides the file.
---@param path string
---@return string?
---@return import.Source?
function Container:file(path)
  local mount, directory = self:mount(path)
  if not mount then return nil end
  local volume = value.named(self.pod, "spec.volumes", text(mount, "name"))
  if not (value.has(volume, "projected.sources") or value.has(volume, "configMap")
    or value.has(volume, "secret")) then
    return UNKNOWN
  end
  local inner = Container.clean_path(text(mount, "subPath") .. "/" .. path:sub(#directory + 1))
  local content, source = volume_file(self, volume, inner)
  for _, holder in ipairs(list.first(value.array(volume, "projected.sources"), pod.MOUNTS_MAX)) do
    -- A source that is in the input wins over one that only might have the file.
    local other, other_source = volume_file(self, holder, inner)
    if other and not (content and value.contains(other, UNKNOWN)) then
      content, source = other, other_source
    end
  end
  return value.has(mount, "subPathExpr") and UNKNOWN or content, source
end

return Container

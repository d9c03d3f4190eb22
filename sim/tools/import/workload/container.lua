-- Finds the container that is the node, and resolves its environment and its mounted files as the kubelet does, from
-- the ConfigMaps and Secrets of the input.
local Setup = require "sim.tools.import.workload.setup"
local image = require "sim.tools.import.workload.image"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local redact = require "sim.tools.import.redact"
local value = require "sim.tools.import.value"

local container = {}

local MOUNTS_MAX = 200 -- bounds the time that matching mounts with volumes takes

local KEEP_ALL_BYTES_MAX = 16 << 20
local ENTRY_BYTES = 128 -- the cost of a key in a mapping, besides its text
local EXPANDED_BYTES_MAX = 65536

local options = native.options
local contains, text_at = value.contains, value.text

local function bounded_list(object, path)
  return (list.head(value.list(object, path), MOUNTS_MAX))
end

-- The node's container

--- Rates how likely a container of this name is to be the node. A sidecar has a negative score.
---@param name string
---@param workload_name string
---@return integer
function container.likelihood(name, workload_name)
  if options.container then return name == options.container and 1 or -1 end
  if name ~= "" and contains(workload_name, name) then return 2 end
  return contains(name, "sidecar", "proxy", "envoy", "exporter", "metrics", "reloader", "fluent",
    "agent") and -1 or 1
end

local function has_cluster_variable(candidate)
  for _, entry in ipairs(value.list(candidate, "env")) do
    if text_at(entry, "name"):find("^ARC_CLUSTER_") then return true end
  end
  return false
end

--- Returns the database container and its index, or nil if the pod has none, or none that matches --container.
---@param pod any
---@param workload_name string
---@return any, integer?
function container.choose(pod, workload_name)
  local candidates = value.list(pod, "spec.containers")
  if options.container then return value.find(candidates, "name", options.container) end
  local default = value.map(pod, "metadata.annotations")["kubectl.kubernetes.io/default-container"]
  local best, best_score = nil, math.mininteger
  for index, candidate in ipairs(candidates) do
    local name = text_at(candidate, "name")
    local score = container.likelihood(name, workload_name) + (name == default and 4 or 0)
      + (has_cluster_variable(candidate) and 8 or 0)
      + (image.program(text_at(candidate, "image")) and 16 or 0)
    if json.is_object(candidate) and score > best_score then best, best_score = index, score end
  end
  return candidates[best], best
end

-- ConfigMaps and Secrets

-- Both tables are indexed by "KIND NAME". `sources` maps that to a namespace, and that to the entries of the object.
local sources, used_sources, kept_bytes = {}, {}, 0

local source_of_key = {} -- maps "KIND KEY" to the "KIND NAME" of an object that has the key

local BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

--- Returns nil for invalid base64, such as plain text or an encrypted or redacted value.
local function decode_base64(encoded)
  local digits = encoded:match("^[^=]*"):gsub("\n", "")
  if digits:find("[^%w+/]") then return nil end
  local bits, bit_count = 0, 0
  local decoded = digits:gsub(".", function(digit)
    bits, bit_count = bits << 6 | BASE64:find(digit, 1, true) - 1, bit_count + 6
    if bit_count < 8 then return "" end
    bit_count = bit_count - 8
    return string.char(bits >> bit_count & 0xff)
  end)
  return decoded:find("^\0") and Setup.UNKNOWN or value.string(decoded)
end

--- Returns true if a key of the mapping begins with ARC_.
---@param map table
---@return boolean
function container.has_arc_variable(map)
  for key in pairs(map) do
    if key:find("^ARC_") then return true end
  end
  return false
end

local function copy_entries(entries, data, is_base64)
  for key, member in pairs(data) do
    local is_encrypted = value.is_ciphertext(member)
    value.put(entries, key, { text = is_encrypted and Setup.UNKNOWN or value.scalar(member),
      is_base64 = is_base64 and not is_encrypted,
      needs_quotes = type(member) == "number" or type(member) == "boolean" })
    kept_bytes = kept_bytes + ENTRY_BYTES + #key + #entries[key].text
  end
end

--- Keeps the data of a ConfigMap or Secret, replacing an earlier one of its name.
---@param object table
---@return boolean is_source, boolean? is_kept
function container.keep_source(object)
  local kind, data = text_at(object, "kind"), value.map(object, "data")
  local is_secret = kind == "Secret"
  if not is_secret and kind ~= "ConfigMap" then return false end
  local name = kind .. " " .. value.shown(object, "metadata.name")
  -- The dump of a whole cluster would fill the memory. Above a limit, an object is kept only if it looks like Arc's,
  -- and otherwise counts as absent.
  if not sources[name] and kept_bytes >= KEEP_ALL_BYTES_MAX
    and not container.has_arc_variable(data) and not data["arc.toml"] then
    return true, false
  end
  local entries = value.new_map()
  sources[name] = sources[name] or value.new_map()
  value.put(sources[name], value.shown(object, "metadata.namespace"), entries)
  kept_bytes = kept_bytes + 4 * ENTRY_BYTES
  copy_entries(entries, data, is_secret)
  copy_entries(entries, value.map(object, is_secret and "stringData" or "binaryData"),
    not is_secret)
  for key in pairs(entries) do source_of_key[kind .. " " .. key] = name end
  return true, true
end

--- Returns true if a container has referred to the ConfigMap or Secret.
---@param kind string
---@param name string
---@return boolean
function container.is_source_used(kind, name) return used_sources[kind .. " " .. name] == true end

--- A Secret is often created apart from the manifests. Its absence is doubtful only if the reference is optional, or if
--- the input has an object that it may be meant for.
local function doubt_absent_source(setup, name, spec)
  local other = source_of_key[name:match("^%a+") .. " " .. text_at(spec, "key")]
  if other then
    setup:doubt("absent-source", name, "%s is not in the input, but %s has the same key. Check \z
      the name.", name, other)
  elseif value.at(spec, "optional") == true and text_at(spec, "key") ~= "" then
    setup:doubt("absent-source", name, "%s is optional and not in the input. The simulation \z
      assumes that it exists.", name)
  end
end

--- Looks up the ConfigMap or Secret that `holder` refers to under one of the keys. Returns nil if it has neither key.
--- The result lacks `entries` if the input lacks the object.
local function resolve_reference(setup, holder, config_map_key, secret_key)
  local is_secret = value.has(holder, secret_key)
  local spec = value.at(holder, is_secret and secret_key or config_map_key)
  if spec == nil then return nil end
  local name = (is_secret and "Secret " or "ConfigMap ")
    .. value.shown(spec, value.has(spec, "secretName") and "secretName" or "name")
  local by_namespace, namespace = sources[name] or {}, setup.workload.namespace
  local entries = by_namespace[namespace]
    or by_namespace[namespace ~= "" and "" or json.keys(by_namespace)[1]]
  used_sources[name] = true
  if sources[name] and not (by_namespace[namespace] or by_namespace[""]) then
    setup:doubt("other-namespace", name,
      "%s %s. The pods start only if their own namespace has it too.", name,
      entries and "names a namespace, and the pods do not" or "is in another namespace")
  elseif not entries then
    setup:note("assumed", "the pods start, although %s is not in the input", name)
    doubt_absent_source(setup, name, spec)
  end
  return { spec = spec, name = name, entries = entries, mark = is_secret and Setup.SECRET or "" }
end

--- A key such as ARC_CLUSTER_ROLE probably sets the variable of that name.
local function report_key(setup, code, reference, key)
  setup:problem(code, { name = reference.name, key = native.printable(key),
    variable = key:match("^%u[%u%d]*_[%u%d_]+$") })
end

--- Returns nil if the input has the ConfigMap or Secret but that lacks an optional key.
local function source_value(setup, reference, key, is_required)
  if not reference.entries then return reference.mark .. Setup.UNKNOWN end
  local entry = reference.entries[key]
  if entry and entry.is_base64 then
    local decoded = decode_base64(entry.text)
    entry.text, entry.is_base64, entry.is_invalid = decoded or Setup.UNKNOWN, false, not decoded
  end
  if entry and entry.is_invalid then
    report_key(setup, "not_base64", reference, key)
  elseif entry and entry.needs_quotes then
    report_key(setup, "unquoted_key", reference, key)
  end
  if not entry and is_required and value.at(reference.spec, "optional") ~= true then
    report_key(setup, "missing_key", reference, key)
    return reference.mark .. Setup.UNKNOWN
  end
  return entry and reference.mark .. entry.text
end

-- Variables

--- Expands $(NAME) as the kubelet does: "$$" is "$", and a reference to a variable not yet defined stays as it is.
local function expand(text, variables)
  if not contains(text, "$") then return text end
  local added_bytes = 0
  local expanded = text:gsub("%$(%$?)(%(?[^$)]*%)?)", function(escaped, rest)
    if escaped == "$" then return "$" .. rest end
    local found = variables[rest:match("^%((.+)%)$")]
    added_bytes = added_bytes + #(found or "")
    return added_bytes < EXPANDED_BYTES_MAX and found
  end)
  return math.max(added_bytes, #expanded) < EXPANDED_BYTES_MAX and expanded or Setup.UNKNOWN
end

--- Resolves a `fieldPath` of the downward API.
local function resolve_field(setup, path)
  if path == "metadata.name" or contains(path, "kubernetes.io/pod-") then return Setup.POD end
  if path == "metadata.namespace" then
    return setup.workload.namespace == "" and "default" or setup.workload.namespace
  end
  local map_path = path:match("^metadata%.labels") or path:match("^metadata%.annotations")
  local map, key = map_path and value.map(setup.pod, map_path), path:match("'([^']*)")
  return key and value.has_key(map, key) and value.scalar(map[key]) or Setup.UNKNOWN
end

--- Returns nil if the entry of `env` sets nothing. The second result names the value's source.
local function resolve_entry(setup, entry, variables)
  local from, text = value.at(entry, "valueFrom"), value.scalar(value.at(entry, "value"))
  if from == nil then
    local source
    for name in text:gmatch("%$%(([^$)]+)%)") do source = source or setup.absent_sources[name] end
    return expand(text, variables), source
  end
  local reference = resolve_reference(setup, from, "configMapKeyRef", "secretKeyRef")
  if not reference then return resolve_field(setup, text_at(from, "fieldRef.fieldPath")) end
  return source_value(setup, reference, text_at(reference.spec, "key"), true), reference.name
end

--- Returns the variables of `envFrom` and `env`, with $(NAME) expanded.
---@param setup import.Setup
---@return table<string, string>
function container.resolve_variables(setup)
  local variables = value.new_map()
  redact.container(setup.container)
  local function set(name, text, source)
    if not text then return end
    value.put(variables, name, text)
    setup.absent_sources[name] = contains(text, Setup.UNKNOWN) and source or nil
  end
  for _, entry in ipairs(value.list(setup.container, "envFrom")) do
    local reference = resolve_reference(setup, entry, "configMapRef", "secretRef")
    if reference and reference.entries then
      for key in pairs(reference.entries) do
        set(text_at(entry, "prefix") .. key, source_value(setup, reference, key), reference.name)
      end
    elseif reference then
      setup:add_unread_source(reference.name)
      setup:doubt("absent-source", reference.name,
        "the variables of %s are unknown, and may change the verdict. "
        .. "Add it to the input.", reference.name)
    end
  end
  for _, entry in ipairs(value.list(setup.container, "env")) do
    local lines = json.is_object(entry) and getmetatable(entry).lines
    setup.variable_lines[text_at(entry, "name")] = lines and lines.name or nil
    set(text_at(entry, "name"), resolve_entry(setup, entry, variables))
  end
  return variables
end

--- Returns `command` and `args` as one text. Each word ends with a line break, and a comma precedes the next one.
---@param spec? table
---@return string
function container.command_line(spec)
  local words = {}
  for _, key in ipairs { "command", "args" } do
    for _, word in ipairs(value.list(spec, key)) do
      table.insert(words, value.scalar(word) .. "\n")
    end
  end
  return table.concat(words, ", ")
end

--- Returns `command` followed by `args`, with $(NAME) expanded.
---@param spec table
---@param variables table<string, string>
---@return string[]
function container.command_words(spec, variables)
  local words = {}
  for _, key in ipairs { "command", "args" } do
    for _, word in ipairs(value.list(spec, key)) do
      table.insert(words, expand(value.scalar(word), variables))
    end
  end
  return words
end

-- Files

local function mount_path(mount) return Setup.clean_path(value.shown(mount, "mountPath")) end

--- Returns the entry of `volumeMounts` that holds an absolute path, and its index.
---@param setup import.Setup
---@param path string
---@return any, integer?
function container.find_mount(setup, path)
  local mounts, deepest, deepest_length = bounded_list(setup.container, "volumeMounts"), nil, 0
  for index, mount in ipairs(mounts) do
    local directory = mount_path(mount)
    if #directory > deepest_length and value.starts_with(path .. "/", directory .. "/") then
      deepest, deepest_length = index, #directory
    end
  end
  return mounts[deepest], deepest
end

--- Returns the name of the volume that holds a path, the path within that volume, and the mount.
---@param setup import.Setup
---@param path string
---@return string?, string?, any
function container.locate(setup, path)
  local mount = path:find("^/") and container.find_mount(setup, Setup.clean_path(path))
  if not mount or value.has(mount, "subPathExpr") then return nil end
  local inner = Setup.clean_path(path):sub(#Setup.clean_path(text_at(mount, "mountPath")) + 2)
  return text_at(mount, "name"), Setup.clean_path(inner, text_at(mount, "subPath")), mount
end

--- Returns the entry of `volumes` that a mount names, and its index.
---@param setup import.Setup
---@param mount any
---@return any, integer?
function container.find_volume(setup, mount)
  return value.find(value.list(setup.pod, "spec.volumes"), "name", text_at(mount, "name"))
end

--- Reads a file from `source`, a volume or one source of a projected volume. `path` is absolute within the volume.
local function read_source_file(setup, source, path)
  local reference = resolve_reference(setup, source, "configMap", "secret")
  if not reference then return nil end
  local items = bounded_list(reference.spec, "items")
  for _, item in ipairs(items) do
    if Setup.clean_path(text_at(item, "path")) == path then
      return source_value(setup, reference, text_at(item, "key"), true)
    end
  end
  return #items == 0 and path ~= "" and source_value(setup, reference, path:sub(2)) or nil
end

--- Returns the text of a mounted file, which may be Setup.UNKNOWN, or nil if no mount provides the file.
---@param setup import.Setup
---@param path string
---@return string?
function container.read_file(setup, path)
  local mount = container.find_mount(setup, path)
  if not mount then return nil end
  local volume = container.find_volume(setup, mount)
  if not (value.has(volume, "projected.sources") or value.has(volume, "configMap")
    or value.has(volume, "secret")) then
    return Setup.UNKNOWN
  end
  local inner = Setup.clean_path(path:sub(#mount_path(mount) + 2), text_at(mount, "subPath"))
  local text = read_source_file(setup, volume, inner)
  for _, source in ipairs(bounded_list(volume, "projected.sources")) do
    -- Prefer a ConfigMap or Secret that is in the input over a missing one that might hold the file.
    local other = read_source_file(setup, source, inner)
    if other and not (text and contains(other, Setup.UNKNOWN)) then text = other end
  end
  return value.has(mount, "subPathExpr") and Setup.UNKNOWN or text
end

--- Returns true if a mount leads to a PersistentVolumeClaim or to one of the `claims` (volumeClaimTemplates).
---@param setup import.Setup
---@param claims table[]
---@param mount any
---@return boolean
function container.mounts_claim(setup, claims, mount)
  return value.find(claims, "metadata.name", text_at(mount, "name")) ~= nil
    or value.has(container.find_volume(setup, mount), "persistentVolumeClaim")
end

--- Scores how likely a mount is the data volume. Claims score highest, "data" in the name adds 1, and 0 rules it out.
local function data_likelihood(setup, claims, mount)
  local volume = container.find_volume(setup, mount)
  local is_named = contains(text_at(mount, "name"), "data", "storage")
    or contains(text_at(mount, "mountPath"), "/data")
  local bonus = is_named and 1 or 0
  if value.at(mount, "readOnly") == true then return 0 end
  if container.mounts_claim(setup, claims, mount) then return 3 + bonus end
  -- Other host paths are sockets, logs or the time zone.
  if value.has(volume, "hostPath") then return 2 * bonus end
  return (value.has_key(volume, "emptyDir") or value.has(volume, "ephemeral")) and 1 + bonus or 0
end

--- Returns the mount that is the most likely to hold the node's files, and its index.
---@param setup import.Setup
---@param claims table[]
---@return any, integer?
function container.guess_data_mount(setup, claims)
  local mounts, best, best_score = bounded_list(setup.container, "volumeMounts"), nil, 0
  for index, mount in ipairs(mounts) do
    local score = data_likelihood(setup, claims, mount)
    if score > best_score then best, best_score = index, score end
  end
  return mounts[best], best
end

--- Returns the mount that holds the node's files, and its index. It is a guess if their directory is unknown.
---@param setup import.Setup
---@param claims table[]
---@return any, integer?
function container.find_data_mount(setup, claims)
  if not setup:knows_data_directory() then return container.guess_data_mount(setup, claims) end
  return container.find_mount(setup, setup:data_directory())
end

return container

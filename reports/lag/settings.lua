-- The settings of a group's runs: parameters, configuration, release, program, and the text of the scenario.
local native = require "reports.lag.native"

local settings = {}

---@class lag.Setting
--- An origin is the release, the program, the kind of nodes, or skipped checkers. Fields, mistakes and the digest
--- come from --manifests. An unchecked setting names a property that the runs skipped.
---@field kind "param"|"config"|"field"|"mistake"|"digest"|"origin"|"file"|"unchecked"
---@field name string the path, for the scenario file
---@field value string a digest of the text, for the scenario file

-- The parameters repeat the keys of --config.
local SQL = ([[
  WITH own AS MATERIALIZED (SELECT converted(result) AS result FROM document WHERE run = ?1)
  SELECT 'param', key, $TEXT FROM own, json_each(result, '$.params') WHERE key NOT LIKE 'config.%'
  UNION ALL SELECT 'config', key, $TEXT FROM own, json_each(result, '$.config')
  UNION ALL SELECT 'field', key, value FROM own, json_each(result, '$.manifests.fields')
  UNION ALL SELECT 'field', value, 'not simulated'
    FROM own, json_each(result, '$.manifests.not_simulated')
  UNION ALL SELECT 'mistake', value, 'a mistake' FROM own, json_each(result, '$.manifests.mistakes')
  UNION ALL SELECT 'digest', 'manifests', json_extract(result, '$.manifests.digest') FROM own
  UNION ALL SELECT 'origin', 'release', json_extract(result, '$.release') FROM own
  UNION ALL SELECT 'origin', 'nodes', coalesce(json_extract(result, '$.traced'),
      CASE json_type(result, '$.live.driver') WHEN 'text' THEN 'real' ELSE 'simulated' END) FROM own
  UNION ALL SELECT 'origin', 'checkers', 'lean' FROM own WHERE json_extract(result, '$.lean')
  UNION ALL SELECT 'unchecked', value, '' FROM own, json_each(result, '$.without')
  UNION ALL SELECT 'unchecked', value, '' FROM own, json_each(result, '$.not_judged')
  UNION ALL SELECT 'origin', 'replisim', nullif(program, '')
    FROM sweep JOIN run ON run.sweep = sweep.id WHERE run.id = ?1
]]):gsub("$TEXT", "CASE type WHEN 'true' THEN 'true' WHEN 'false' THEN 'false' ELSE value END")

--- Reads the settings of a run from the current database.
---@param run_id string
---@param path string
---@param digest string?
---@return lag.Setting[]
function settings.read(run_id, path, digest)
  local found = {}
  local function add(kind, name, value)
    if not value then return end
    name, value = native.printable(name), native.printable(value)
    found[#found + 1] = { kind = kind, name = name, value = value }
  end
  for kind, name, value in native.rows("tts", SQL, run_id) do add(kind, name, value) end
  add("file", path, digest)
  return found
end

local function find(group, kind, name)
  for _, setting in ipairs(group.settings) do
    -- The path of the scenario file is ignored, because the file may have moved.
    if setting.kind == kind and (setting.name == name or kind == "file") then
      return setting.value
    end
  end
end

-- A real node has these off by default.
local SIMULATED_DEFAULTS = { enabled = "true", replication_enabled = "true" }

--- Results without a release do not record the keys that the scenario set, so no default applies to them.
--- With manifests, a key that the nodes do not share may still be set for some of them.
local function find_or_default(group, kind, name)
  local default = not find(group, "digest", "manifests")
    and (SIMULATED_DEFAULTS[name] or native.config_defaults[name])
  return find(group, kind, name)
    or kind == "config" and find(group, "origin", "release") and default or nil
end

--- Returns the configuration keys that differ from their defaults. If the workloads of manifests have several such
--- values of a key, these are joined by commas.
---@param group lag.Group
---@return table<string, string>
function settings.changed_config(group)
  local config, is_listed = {}, {}
  for _, setting in ipairs(group.settings) do
    local key = setting.kind == "config" and setting.name
      or setting.kind == "field" and not setting.name:find(" role$") and setting.name:match(" (.*)")
    local default = SIMULATED_DEFAULTS[key] or native.image_config[key]
      or native.config_defaults[key]
    local is_key = default or setting.kind == "config"
    if is_key and setting.value ~= default and not is_listed[key .. "=" .. setting.value] then
      is_listed[key .. "=" .. setting.value] = true
      config[key] = (config[key] and config[key] .. "," or "") .. setting.value
    end
  end
  return config
end

--- Returns true if the group's manifests have a mistake that those of its baseline lack.
---@param group lag.Group
---@return boolean
function settings.has_new_mistake(group)
  for _, own in ipairs(group.baseline and group.settings or {}) do
    if own.kind == "mistake" and not find(group.baseline, "mistake", own.name) then return true end
  end
  return false
end

--- Returns false if the group's runs may have skipped the checker of a property.
---@param group lag.Group
---@param property string
---@return boolean
function settings.checks(group, property)
  return not (group.is_traced or find(group, "origin", "checkers")
    or find(group, "unchecked", property))
end

--- Returns true if both groups ran the same text of a scenario and its modules.
---@param old lag.Group
---@param new lag.Group
---@return boolean
function settings.is_same_file(old, new) return find(old, "file") == find(new, "file") end

--- Returns the value of a parameter, of a configuration key, or of "release", "nodes", "replisim" or "manifests".
---@param group lag.Group
---@param name string
---@return string?
function settings.value(group, name)
  return find(group, "param", name) or find_or_default(group, "config", name)
    or find(group, "origin", name) or find(group, "digest", name)
end

---@param path string
---@return string
function settings.file_name(path)
  return path:match("^.*/(.*)") or path
end

--- At most this many differing settings are listed.
settings.DIFFERENCES_MAX = 32

--- Only for these kinds does an absent value mean that the setting is unset, and not that it is unknown.
local UNSET = { param = "as in the scenario", config = "as in the scenario", field = "not set",
  mistake = "not set", digest = "none" }

--- Lists the settings in which two groups of one scenario differ, with a `text` such as "files: 4 -> 8".
---@param old lag.Group
---@param new lag.Group
---@return { kind: string, name: string, before: string?, now: string?, text: string }[]
function settings.differences(old, new)
  local differences = {}
  local old_digest = find(old, "digest", "manifests")
  local has_manifests = old_digest and find(new, "digest", "manifests")
  local function compare(kind, name)
    -- The fields of manifests include their settings, and can be compared only if both sides have them.
    if kind == (has_manifests and "config" or "field") then return end
    local before, now = find_or_default(old, kind, name), find_or_default(new, kind, name)
    -- Traces of real nodes record neither parameters nor configuration.
    local is_known = before and now or UNSET[kind] and not old.is_traced and not new.is_traced
    if before == now or not is_known or #differences == settings.DIFFERENCES_MAX then return end
    local text = kind == "file" and settings.file_name(name) .. " has changed"
      or ("%.99s: %.80s -> %.80s"):format(name, before or UNSET[kind], now or UNSET[kind])
    table.insert(differences, { kind = kind, name = name, before = before, now = now, text = text })
  end
  for _, setting in ipairs(new.settings) do
    if setting.kind ~= "digest" then compare(setting.kind, setting.name) end
  end
  for _, setting in ipairs(old.settings) do
    if not find(new, setting.kind, setting.name) then compare(setting.kind, setting.name) end
  end
  if not (differences[1] and old_digest) then compare("digest", "manifests") end
  return differences
end

return settings

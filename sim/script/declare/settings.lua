-- Applies `--set` and `--config` to a scenario. This module is a helper (sandbox/helper.h).
--
-- A setting such as "storage.write=300MiB/s" changes the table `cluster`, `network` or `storage`. It overrides the
-- scenario, so that the measurements of `replisim calibrate` fit any scenario without an edit.
local native = ...
local find, match = string.find, string.match

local settings = {}

local SECTIONS = { cluster = true, network = true, storage = true }
local FLAGS = { ["cluster.tls"] = true, ["cluster.license.clustering"] = true }
local LISTS = { ["cluster.seeds"] = true, ["cluster.bootstrap"] = true, ["cluster.without"] = true }
-- These values stay strings even if they look like numbers.
local TEXTS = { "name$", "release$", "releases%..", "zones%..", "seeds$", "bootstrap$" }
-- The levels of tables below these keys of a section. Further dots belong to the last key, as in a configuration.
local DEPTHS = {
  capacities = 1, config = 1, configs = 2, consensus = 1, env = 1, files = 1, license = 1,
  limits = 1, releases = 1, zone_bandwidth = 1, zones = 1,
}

local DURATION = 'a duration such as "90s" or "10m"'
local SIZE, COUNT = 'a size such as "64KiB"', 'a number such as "12"'
local RATE = 'a rate such as "100MiB/s" or "1Gbit/s"'
-- The scenarios that use replisim.operations declare these parameters as plain numbers, which do not show their kind.
local OPERATION_PARAMETERS = {
  every = { DURATION, is_positive = true, takes_range = true }, patience = { DURATION },
  bytes = { SIZE, takes_range = true }, data = { SIZE }, file_size = { SIZE, is_positive = true },
  disk = { RATE, is_positive = true }, network = { RATE, is_positive = true },
  files = { COUNT }, merge = { COUNT }, pieces = { COUNT, is_positive = true },
  buffer_age = { DURATION }, measurements = { COUNT, is_positive = true },
  merge_steps = { COUNT },
}

---@class script.Settings
---@field sections table<string, any>? by full key, such as "storage.write"
---@field config table<string, string>?
---@field release string?
---@field fault_at string?
---@field is_judged_from_outside boolean?

local function refuse(set, problem)
  error("--set " .. set .. ": " .. problem)
end

local function to_integer_if_exact(number)
  return math.abs(number) <= 2 ^ 53 and math.tointeger(number) or number
end

--- Returns the number for a row of OPERATION_PARAMETERS. A range stays a string, which the operations read.
local function read_kind(set, text, kind)
  local upper_end = kind.takes_range and match(text, "%.%.(.*)")
  local quantity, is_duration = native.quantity(upper_end or text)
  local number = tonumber(upper_end or text) or is_duration == (kind[1] == DURATION) and quantity
  if not number or number < 0 or number == math.huge or number == 0 and kind.is_positive then
    refuse(set, "expected " .. kind[1] .. (kind.is_positive and ", above 0" or ", 0 or more"))
  end
  return upper_end and text or to_integer_if_exact(number)
end

--- Returns the text as a value of the type of the parameter's default.
local function read_parameter(set, text, default)
  if type(default) == "string" then return text end
  if type(default) == "boolean" then
    local flag = native.flag(text)
    if flag == nil then refuse(set, "the parameter is a boolean: true or false") end
    return flag
  end
  local number = tonumber(text)
  if number and math.abs(number) == math.huge then refuse(set, "not a finite number") end
  if number then return number end
  -- The meaning of "1m" depends on what the parameter counts, which is not known here.
  local is_ambiguous = find(text, "^[%d. ]+m *$")
  if not is_ambiguous then number = native.quantity(text) end
  if number then return to_integer_if_exact(number) end
  refuse(set, 'the parameter is a number: "12", "64Ki" (bytes), "90s" or "1m30s" (seconds), "25%"'
    .. (is_ambiguous and "; 'm' alone may be minutes (write min), thousandths or millions" or ""))
end

local function read_section_value(key, text)
  if FLAGS[key] and native.flag(text) ~= nil then return native.flag(text) end
  for _, pattern in ipairs(TEXTS) do
    if find(key, "^cluster%." .. pattern) then return text end
  end
  return tonumber(text) or text
end

local function add_set(kept, params, kinds, set)
  local key, text = match(set, "^([^=]+)=(.*)")
  if not key then refuse(set, "expected key=value") end
  if kinds[key] then
    params[key] = read_kind(set, text, kinds[key])
  elseif params[key] ~= nil then
    params[key] = read_parameter(set, text, params[key])
  elseif key == "release" then
    local problem = native.release_problem(text)
    if problem then refuse(set, problem) end
    kept.release = text
  elseif key == "fault_at" then
    kept.fault_at = text
  elseif set == "judge=outside" then
    kept.is_judged_from_outside = true
  elseif key == "shortcuts" or key == "closing" then
    kept.sections = kept.sections or {}
    kept.sections[key] = key == "closing" and text or read_parameter(set, text, false)
  elseif SECTIONS[match(key, "^(%a+)%..")] then
    kept.sections = kept.sections or {}
    kept.sections[key] = read_section_value(key, text)
  else
    local names = { "release" }
    for name in pairs(params) do names[#names + 1] = name end
    refuse(set, "the scenario has no parameter '" .. key .. "'" .. native.known_text(key, names))
  end
end

local function add_config(kept, set)
  local key, text = match(set, "^%-%-config ([^=]+)=(.*)")
  if not key then error(set .. ": expected key=value") end
  key = match(key, "^cluster%.(.+)") or key
  local name, is_secret = native.config_key(key)
  -- The secret would appear in results, databases and logs.
  if is_secret then error("--config " .. name .. ": a secret can be set only in the scenario") end
  kept.config = kept.config or {}
  -- The last setting wins, under whichever alias.
  for other in pairs(kept.config) do
    if name and native.config_key(other) == name then kept.config[other] = nil end
  end
  kept.config[key] = text
end

--- Changes the parameters. Returns the other settings, and all values that the result shows as parameters.
---@param params table<string, any>
---@param sets string[]
---@param uses_operations boolean the scenario has loaded replisim.operations
---@param overrides table<string, true>|false the sets that the import of the manifests has applied; they are only shown
---@return script.Settings, table<string, any>
function settings.apply(params, sets, uses_operations, overrides)
  local kept, imported, kinds = {}, {}, {}
  for key, kind in pairs(uses_operations and OPERATION_PARAMETERS or {}) do
    kinds[key] = type(params[key]) == "number" and kind or nil
  end
  for _, set in ipairs(sets) do
    local target = overrides and overrides[set] and imported or kept
    if find(set, "^%-%-config ") then
      add_config(target, set)
    elseif not find(set, "^%-%-at%-most ") then
      add_set(target, params, kinds, set)
    end
  end
  local shown = native.merged(params, native.merged(kept.sections, imported.sections))
  for key, text in pairs(kept.config or imported.config or {}) do
    shown["config." .. key] = tonumber(text) or text
  end
  return kept, shown
end

--- Returns a copy of `target` with the value at `path`, since the scenario may use its table elsewhere. Any value but
--- a table is returned as it is, and is refused where it is read.
local function assign(target, path, value, depth, ...)
  if target ~= nil and type(target) ~= "table" then return target end
  local copy = native.merged(target)
  local name, rest = match(path, "^([^.]*)%.(.*)")
  if depth == 0 or not name then
    copy[path] = value
    return copy
  end
  local inner = copy[name]
  if type(inner) == "function" then inner = inner(...) end
  if name == "consensus" and type(inner) == "string" then inner = { kind = inner } end
  copy[name] = assign(inner, rest, value, depth - 1, ...)
  return copy
end

--- Returns a section of the scenario with its settings applied.
---@param section any
---@param name string
---@param sections table<string, any>
---@param ... table the arguments for functions in place of inner tables
---@return any
function settings.join(section, name, sections, ...)
  if sections[name] ~= nil then return sections[name] end
  -- The setting of a table comes before those of its keys.
  for key, value in pairs(sections) do
    if LISTS[key] then
      local list = {}
      for item in string.gmatch(value, "[^, ]+") do list[#list + 1] = item end
      value = list
    end
    local path = match(key, "^" .. name .. "%.(.*)")
    local depth = DEPTHS[match(key, "^%a+%.([%a_]+)%..")] or 0
    if path then section = assign(section, path, value, depth, ...) end
  end
  return section
end

return settings

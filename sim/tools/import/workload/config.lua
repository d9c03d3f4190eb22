-- Reads the configuration of a container: a mounted file, then variables, then assignments in its command.
local Setup = require "sim.tools.import.workload.setup"
local checks = require "sim.tools.import.workload.checks"
local container = require "sim.tools.import.workload.container"
local failover = require "sim.tools.import.workload.failover"
local image = require "sim.tools.import.workload.image"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local public = require "sim.tools.import.public"
local roles = require "sim.tools.import.workload.roles"
local start = require "sim.tools.import.workload.start"
local unsimulated = require "sim.tools.import.workload.unsimulated"
local value = require "sim.tools.import.value"
local versions = require "sim.tools.import.workload.versions"

local config = {}

local FILES_MAX = 32 -- the most mounts that are searched for a configuration file
local IGNORED_SHOWN_MAX = 20
local IMAGE_CONFIG = Setup.ARC_DIRECTORY .. "/arc.toml"

local contains, printable = value.contains, native.printable

-- The keys of protocol/config.h and their aliases, by variable.
local KEYS = {}
for index = 0, math.maxinteger do
  local name, is_bool, is_of_one_node = native.config_key_at(index)
  if not name then break end
  local variable = native.config_variable(name)
  KEYS[variable] = KEYS[variable] or {
    name = name, is_bool = is_bool, is_simulated = name ~= "cluster_name" and not is_of_one_node,
  }
end

-- These variables are not in protocol/config.h, but checks.lua, ingest.lua, probe.lua or `check` needs them.
local CHECKED = value.set_of [[
  ARC_LICENSE_KEY ARC_LICENSE_FILE_PATH ARC_SERVER_PORT ARC_SERVER_TLS_ENABLED
  ARC_SERVER_TLS_CERT_FILE ARC_SERVER_TLS_KEY_FILE ARC_DATABASE_MEMORY_LIMIT ARC_EDGE_SYNC_ENABLED
  ARC_EDGE_SYNC_HUB_ID ARC_ENCRYPTION_KEY ARC_SERVER_HOST ARC_WAL_DIRECTORY ARC_COMPACTION_ENABLED
  ARC_COMPACTION_HOURLY_ENABLED ARC_COMPACTION_HOURLY_MIN_AGE_HOURS ARC_COMPACTION_DAILY_ENABLED]]

-- More variables that the importer needs. If the value of one is unknown, a warning states the assumed value.
local ASSUMPTIONS = {
  ARC_STORAGE_BACKEND = "local storage",
  ARC_CLUSTER_SHARED_STORAGE_MODE = "local storage",
  ARC_STORAGE_LOCAL_PATH = "a directory on the data volume",
  ARC_CLUSTER_RAFT_DATA_DIR = "the default",
  ARC_CLUSTER_ROLE = "the role from --role, a label or the name",
}

-- All these variables as a list, with the index of each.
local KNOWN = {}
for _, set in ipairs { KEYS, CHECKED, ASSUMPTIONS } do
  for variable in pairs(set) do KNOWN[#KNOWN + 1], KNOWN[variable] = variable, #KNOWN + 1 end
end

-- Parts of the names of variables that only have to be set. No check reads their values.
local OPAQUE = { "_SECRET", "_KEY", "_FILE", "_HUB_ID" }

-- Settings

--- For --manifests, this reports each value that the command line overrides, or loses to a pod's variable.
local function store(setup, setting)
  local former = setup.settings[setting.variable] or {}
  local has_file = setting.option_file or former.option_file
  local is_contested = setting.is_option or former.text and has_file
  if native.options.sets and is_contested and former.text ~= setting.text then
    setup:note("severe", "%s overrides %s%s: %s -> %s.",
      setting.is_option and "--config" or setting.option_file or setting.variable,
      setting.key or setting.variable, former.option_file and " in " .. former.option_file or "",
      former.text and public.text(former) or "the default", public.text(setting))
  end
  value.put(setup.settings, setting.variable, setting)
end

local function convert_like_arc(setting, warning, key, text)
  if not warning then return end
  local is_short_flag = key and setting.is_bool and setting.text:find("^[tTfF]$")
  if warning ~= "" and not is_short_flag then
    local is_hidden = key and setting.text ~= "" and not public.may_show(setting)
    setting.warning = is_hidden and key .. ": Arc misreads its value" or printable(warning)
  end
  if key then
    setting.text = value.string(text)
  else
    setting.key = nil -- Arc has no such key.
  end
end

--- Handles a setting whose value is not in the input. `enabled` and any boolean from a Secret are assumed to be true;
--- other settings stay unchanged.
local function apply_unresolved(setup, setting)
  local is_on = setting.key == "enabled" or setting.is_from_secret and setting.is_bool
  setup:doubt("unknown-value", setting.variable,
    "the value of %s is not in the input. It is assumed to be %s.",
    setting.variable, is_on and "true" or "unset")
  if is_on then
    setting.text = "true"
    store(setup, setting)
  end
end

--- A file of --config stands for the one in the image, so a variable that overrides it is simulated as it is.
local function record_source(setup, setting)
  local variable, file = setting.variable, setting.option_file
  local stated = setup.stated[variable]
  if setting.is_option then
    setup:record_override(variable, stated, setting.option)
  elseif file then
    setup:record_override(variable, stated, stated and "--config " .. file)
  else
    setup:record_override(variable, setting.text)
  end
end

--- Validates and stores a setting. `entry` holds the arguments of native.read_like_arc if a file sets it.
local function apply(setup, setting, entry)
  local variable = setting.variable
  local key, assumed = KEYS[variable], ASSUMPTIONS[variable]
  if versions.ignores(setup, variable) then return end
  record_source(setup, setting)
  if variable == "ARC_CLUSTER_FAILOVER_ENABLED" and failover.is_ignored(setup, variable)
    and native.options.is_strict and setup.program == "arc" then
    return store(setup, setting) -- It still decides whether a writer merges.
  elseif not KNOWN[variable] or failover.is_ignored(setup, variable) then
    table.insert(setup.ignored, setting)
    return
  end
  if key and key.is_simulated then setting.key, setting.is_bool = key.name, key.is_bool end
  local is_unknown = contains(setting.text, Setup.POD, Setup.UNKNOWN)
  if is_unknown and setting.key then
    return apply_unresolved(setup, setting)
  end
  if is_unknown and assumed and setup.program == "arc" and not setup.start.by_pod[variable] then
    setup:doubt("unknown-value", variable,
      "the value of %s is not in the input. The simulation assumes %s.",
      variable, assumed)
  elseif is_unknown and setup.absent_sources[variable]
    and not contains(variable, table.unpack(OPAQUE)) then
    setup:doubt("unknown-value", variable,
      "%s is not checked, because its value in %s is not in the input.",
      variable, setup.absent_sources[variable])
  end
  if setting.is_in_command and setting.key and not setup.start.is_followed then
    setup:note("warning", "the command sets %s. The assignment is assumed to apply to every pod.",
      variable)
  end
  if not is_unknown and versions.refuses(setup, setting) then
    setting.key = nil -- The simulation uses the default.
  elseif setup.program == "arc" and not is_unknown and not setting.is_option
    and not versions.reads_array(setup, variable) then
    convert_like_arc(setting,
      native.read_like_arc(table.unpack(entry or { variable, setting.text })))
  end
  if setting.key and not native.is_config_value(key.name, setting.text) then
    setup:refuse("%s is not a value of %s; see replisim describe %s", variable, key.name, key.name)
  end
  store(setup, setting)
end

--- Returns the text without Setup.SECRET, and whether it had that mark.
local function strip_secret_marks(text)
  local plain, count = text:gsub(Setup.SECRET, "")
  return plain, count > 0
end

-- The file

local function read_toml(setup, path, marked_text, option_file)
  local plain, is_secret = strip_secret_marks(marked_text)
  local line, cause = native.read_toml(plain, function(key, text, kind)
    -- Skip top-level keys: `cluster_enabled` would map to the same variable as `enabled` in [cluster].
    if not contains(key, ".") then return end
    local variable = printable("ARC_" .. key:upper():gsub("%.", "_"))
    apply(setup, { variable = variable, name = printable(key), text = value.string(text),
      is_from_secret = is_secret, option_file = option_file }, { key, text, kind })
  end)
  if cause then
    setup:problem("invalid_toml", { path = printable(path), line = line, cause = printable(cause) })
  end
end

--- Returns the paths of the mounted files that look like a configuration and whose text is in the input.
local function mounted_config_paths(setup)
  return list.map(list.head(value.list(setup.container, "volumeMounts"), FILES_MAX), function(mount)
    local directory = value.shown(mount, "mountPath")
    local path = Setup.clean_path(contains(directory, ".toml") and "" or "arc.toml", directory)
    local text = container.read_file(setup, path)
    return text and not contains(text, Setup.UNKNOWN) and path
  end)
end

--- Arc reads the first arc.toml in its working directory, /etc/arc and ~/.arc. Returns its path if it is mounted.
local function find_arc_toml(setup)
  local is_official = image.program(value.text(setup.container, "image")) == "arc"
  local paths = { setup:absolute_path("arc.toml"), "/etc/arc/arc.toml", "/home/arc/.arc/arc.toml" }
  for _, path in ipairs(paths) do
    if container.read_file(setup, path) then return path end
    if is_official and path == IMAGE_CONFIG then return nil end
  end
end

--- A command that mentions the directory of a file is assumed to copy the file, to run in that directory or to pass it
--- to the program.
local function may_read(setup, path)
  if not setup.program then return contains(path, "/arc.toml") end
  local directory = path:match("^(.*)/") or ""
  return contains(setup.command, path)
    or directory ~= "" and directory ~= Setup.ARC_DIRECTORY and contains(setup.command, directory)
end

local function read_config_file(setup, mounted)
  local path = setup.program == "arc" and find_arc_toml(setup) or nil
  for _, other in ipairs(mounted) do
    if not path and may_read(setup, other) then
      path = other
      setup:note("assumed", "the node reads %s", path)
    elseif setup.program == "arc" and other ~= path then
      setup:doubt("unread-file", nil,
        "Arc does not read the mounted %s. It reads only %s%s.", other,
        printable(path or setup:absolute_path("arc.toml")),
        path and "" or ", so mount the file there")
    end
  end
  -- Any other image that is simulated as Arc is assumed to have the arc.toml of the official image.
  setup.reads_image_config = not path and setup.release ~= "current"
    and (setup.program ~= "arc" or setup:absolute_path("arc.toml") == IMAGE_CONFIG)
  if not path then return end
  local text = container.read_file(setup, path) or ""
  if contains(text, Setup.UNKNOWN) then
    setup:add_unread_source(printable(path))
    setup:doubt("absent-source", path,
      "the text of %s is not in the input, and may change the verdict.",
      printable(path))
  else
    read_toml(setup, path, text)
  end
end

-- Variables and the command

local function read_variable(setup, name, marked_text, is_in_command)
  local text, is_secret = strip_secret_marks(marked_text)
  -- An empty variable counts as unset.
  if text == "" then return end
  apply(setup, { variable = printable(name), text = text, is_variable = true,
    is_from_secret = is_secret, is_in_command = is_in_command })
end

local function word_at(command, position) return command:match("^[^ \t\n;&\"']*", position) end

--- A value is unknown if it is computed or assigned twice.
local function assign_in_command(setup, variable, word, suffix)
  local earlier = setup.settings[variable]
  local is_unknown = word == "" or word:find("[$`]") or earlier and earlier.is_in_command
  apply(setup, { variable = variable, text = is_unknown and Setup.UNKNOWN or word .. (suffix or ""),
    is_variable = true, is_in_command = true })
end

--- Finds NAME=VALUE, and the options of `replisim node`, in a command that cannot be followed.
local function search_command(setup)
  local command = setup.command
  for _, row in ipairs(setup:runs_replisim_node() and start.NODE_OPTIONS or {}) do
    local _, last = command:find(row.option, 1, true)
    local position = last and command:match("^[= \t\n,\\\"']+()", last + 1)
    if position then
      assign_in_command(setup, row.variable, row.word or word_at(command, position), row.suffix)
    end
  end
  for begin, name, position in command:gmatch("()%f[%w_.]([%w_.]+)=[\"']*()") do
    local is_option = name == "role" and command:sub(begin - 1, begin - 1) == "-"
    if name:find("^ARC_") then
      assign_in_command(setup, printable(name), word_at(command, position))
    elseif setup.program == "replisim" and not is_option then
      local key = name:gsub("^cluster%.", "")
      local variable = native.config_variable(key)
      if KNOWN[variable] then assign_in_command(setup, variable, word_at(command, position)) end
    end
  end
end

local function read_command(setup)
  if not setup.start.is_followed then return search_command(setup) end
  for name, text in pairs(setup.start.settings) do read_variable(setup, name, text, true) end
end

local function judge_ignored(setup)
  unsimulated.judge(setup, KNOWN)
  local names = list.map(setup.ignored, function(setting)
    local name = setting.name or setting.variable
    return (name:find("^ARC_") or setting.variable:find("^ARC_CLUSTER_")) and name
  end)
  if #names > 0 then setup:note("ignored", "settings %s", job.join(names, IGNORED_SHOWN_MAX)) end
end

-- The setup

--- Clustering and replication are on by default in the simulator and `replisim node`, but off in Arc.
local function apply_defaults(setup)
  local is_arc, enabled = setup.program == "arc", setup:nonempty("ARC_CLUSTER_ENABLED")
  local replication = { variable = "ARC_CLUSTER_REPLICATION_ENABLED", key = "replication_enabled",
    text = "false", is_bool = true }
  setup.is_standalone = enabled and not setup:is_on(enabled.variable)
    or not enabled and is_arc and not setup.unread_source
  if setup.is_standalone and enabled then
    -- Only files in the file manifest can count as lost, so simulate standalone nodes as cluster members with
    -- replication off.
    enabled.key, replication.is_variable = nil, enabled.is_variable
  end
  if setup.is_standalone or is_arc and not setup:nonempty(replication.variable) then
    store(setup, replication)
  end
  failover.note_license(setup)
end

--- Arc's default role, standalone, accepts writes and votes, whatever labels and names say.
local function configured_role(setup)
  local text = setup:value("ARC_CLUSTER_ROLE")
  if roles.ALL[text] then return text end
  return setup.program == "arc" and (text or setup:is_unset("ARC_CLUSTER_ROLE")) and "writer" or nil
end

--- Returns the setup of a workload. Call container.keep_source for every object of the input first.
---@param workload table
---@param pod? table if it is nil, the simulator's defaults apply
---@param spec? table the container that is the node
---@param place table
---@return import.Setup
function config.read(workload, pod, spec, place)
  local setup = setmetatable({
    workload = workload, pod = pod, container = spec, place = place,
    unread_source = not pod and "the pod" or nil, absent_sources = {}, expected = {},
    command = container.command_line(spec), settings = value.new_map(), ignored = {}, nodes = {},
    services = {}, variable_lines = {}, stated = {}, overriders = {},
  }, Setup)
  setup.variables = container.resolve_variables(setup)
  local mounted = mounted_config_paths(setup)
  image.read(setup, container.has_arc_variable(setup.variables) or #mounted > 0)
  setup.start = start.follow(setup)
  if setup.start.may_set_variables then setup:add_unread_source("the container's command") end
  read_config_file(setup, mounted)
  local source = setup.reads_image_config and "image" or "other"
  for _, option in ipairs(native.options.configs) do
    if option.file then
      if native.options.sets and setup.reads_image_config then
        setup:note("severe", "--config replaces the arc.toml of Arc's image, and its buffer age.")
      end
      setup:record_override("arc.toml", source, "--config " .. printable(option.file))
      setup.reads_image_config = nil -- The file stands for the image's.
      read_toml(setup, option.file, option.text, printable(option.file))
    end
  end
  for name, text in pairs(setup.variables) do read_variable(setup, name, text) end
  read_command(setup)
  for _, option in ipairs(native.options.configs) do
    if option.key then
      apply(setup, { variable = native.config_variable(option.key), text = option.text,
        is_variable = true, is_option = true, option = "--config " .. printable(option.key) })
    end
  end
  for key, text in pairs(native.image_settings(source == "image")) do
    local variable = native.config_variable(key)
    setup.stated[variable] = setup.stated[variable] or text
  end
  if not pod then return setup end
  apply_defaults(setup)
  setup.role = configured_role(setup)
  versions.check(setup)
  checks.run(setup)
  local role = failover.role_setting(setup)
  if role then store(setup, role) end
  judge_ignored(setup)
  return setup
end

return config

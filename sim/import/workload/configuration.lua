-- Reads the configuration of a container as its program does: a mounted file, then variables, then assignments in the
-- command.
local Container = require "sim.import.workload.container"
local Job = require "sim.import.job"
local Setup = require "sim.import.workload.setup"
local checks = require "sim.import.workload.checks"
local image = require "sim.import.workload.image"
local list = require "sim.import.list"
local native = require "sim.import.native"
local value = require "sim.import.value"

local begins, contains = value.begins, value.contains

local FILES_MAX = 32 -- the number of mounts that are searched for a configuration file
local NAMES_SHOWN_MAX = 20
local ROLES = list.set "writer reader compactor"

---@type table<string, import.ConfigKey>
local KEY_OF_VARIABLE = {}
for _, key in ipairs(native.config_keys()) do
  local variable = native.config_variable(key.name)
  KEY_OF_VARIABLE[variable] = KEY_OF_VARIABLE[variable] or key
end

-- The simulation has no keys for these variables, but checks.lua or probe.lua needs them. A text says what is assumed
-- if the value is unknown; false means that any value will do.
local CHECKED = {
  ARC_STORAGE_BACKEND = "local storage",
  ARC_CLUSTER_SHARED_STORAGE_MODE = "local storage",
  ARC_STORAGE_LOCAL_PATH = "a directory on the data volume",
  ARC_CLUSTER_RAFT_DATA_DIR = "the default",
  ARC_CLUSTER_ROLE = "the role that --role, a label or the name gives",
  ARC_LICENSE_KEY = false,
  ARC_LICENSE_FILE_PATH = false,
  ARC_SERVER_PORT = false,
  ARC_SERVER_TLS_ENABLED = false,
  ARC_SERVER_TLS_CERT_FILE = false,
  ARC_SERVER_TLS_KEY_FILE = false,
  ARC_DATABASE_MEMORY_LIMIT = false,
  ARC_EDGE_SYNC_ENABLED = false,
  ARC_EDGE_SYNC_HUB_ID = false,
  ARC_ENCRYPTION_KEY = false,
}

---- Assignments ----

-- Converts the value as Arc does, and drops the key if Arc does not have it.
local function convert_as_arc(setting, is_secret, toml_entry)
  local read = native.read_as_arc(table.unpack(toml_entry or { setting.variable, setting.text }))
  if not read then return end
  if read.warning then
    setting.warning = is_secret and read.key
      and read.key .. ": Arc misreads the value in the Secret"
      or native.escape(read.warning)
  end
  if read.key then setting.text = value.string(read.text) else setting.key = nil end
end

-- Clustering, and any switch from a Secret, count as on. Any other unknown value leaves the key as it was.
local function assign_unknown(setup, setting, is_secret)
  local is_on = setting.key.name == "enabled" or (is_secret and setting.key.is_flag)
  setup.container:note("warning", "the value of %s is not in the input. It is assumed to be %s.",
    setting.variable, is_on and "true" or "unset")
  if is_on then
    setting.text = "true"
    list.put(setup.settings, setting.variable, setting)
  end
end

-- Returns false if the key concerns neither the simulation nor a check.
local function assign(setup, setting, is_secret, toml_entry)
  local container, variable = setup.container, setting.variable
  local key, is_unknown = KEY_OF_VARIABLE[variable], Setup.is_unknown(setting.text)
  if not key and CHECKED[variable] == nil then return false end
  setting.key = key and key.name ~= "cluster_name" and not key.is_of_one_node and key or nil
  if is_unknown and setting.key then
    assign_unknown(setup, setting, is_secret)
    return true
  end
  if is_unknown and CHECKED[variable] and setup.program == "arc" then
    container:note("warning", "the value of %s is not in the input. The simulation assumes %s.",
      variable, CHECKED[variable])
  end
  if setting.is_in_command and setting.key then
    container:note("warning",
      "the command sets %s. The assignment is assumed to apply to every pod.", variable)
  end
  if setup.program == "arc" and not is_unknown then
    convert_as_arc(setting, is_secret, toml_entry)
  end
  if setting.key and not native.is_config_value(key.name, setting.text) then
    Job.fail(container.place, "%s: %s is not a value of %s; see replisim describe %s",
      container.workload.name, variable, key.name, key.name)
  end
  list.put(setup.settings, variable, setting)
  return true
end

-- Returns the text without the mark of a Secret, and whether it had one.
local function unmark(text)
  local plain, count = text:gsub(Container.SECRET, "")
  return plain, count > 0
end

---- The file ----

local function read_toml(setup, path, marked_text, place, ignored)
  local text, is_secret = unmark(marked_text)
  local problem, line = native.read_toml(text, function(key, entry_text, kind)
    -- `cluster_enabled` at the top level has the same variable as `enabled` in [cluster].
    if not contains(key, ".") then return end
    native.charge(setup.container.place, #key)
    local setting = {
      variable = native.escape("ARC_" .. key:upper():gsub("%.", "_")),
      text = value.string(entry_text), is_variable = false, place = place,
    }
    if not assign(setup, setting, is_secret, { key, entry_text, kind })
      and begins(setting.variable, "ARC_CLUSTER_") then
      list.add(ignored, native.escape(key))
    end
  end)
  if problem then
    setup.container:note("severe",
      "Arc would not start, because %s is not valid TOML: line %d: %s.",
      path, line, native.escape(problem))
  end
end

-- Returns the paths of the mounted files that look like a configuration and whose text is in the input.
local function mounted_files(container)
  local mounts = list.first(value.array(container.spec, "volumeMounts"), FILES_MAX)
  return list.map(mounts, function(mount)
    local directory = value.name(mount, "mountPath")
    local path = Container.clean_path(contains(directory, ".toml") and "" or "arc.toml", directory)
    local text = container:file(path)
    return text and not contains(text, Container.UNKNOWN) and path or nil
  end)
end

-- Arc reads the first arc.toml in its working directory, /etc/arc and ~/.arc. Returns nil if that one is not mounted.
local function find_arc_file(setup)
  local is_arc_image = image.program(value.text(setup.container.spec, "image")) == "arc"
  local paths = { setup:resolve("arc.toml"), "/etc/arc/arc.toml", "/home/arc/.arc/arc.toml" }
  for _, path in ipairs(paths) do
    if setup.container:file(path) then return path end
    if is_arc_image and path == Setup.ARC_DIRECTORY .. "/arc.toml" then return nil end
  end
end

-- A command that names the directory of a file is assumed to copy the file, to change there or to pass it on.
local function is_likely_read(setup, command, path)
  if not setup.program then return contains(path, "/arc.toml") end
  local directory = path:match("^(.*)/") or ""
  return contains(command, path)
    or (directory ~= "" and directory ~= Setup.ARC_DIRECTORY and contains(command, directory))
end

local function read_file(setup, mounted, command, ignored)
  local container = setup.container
  local path = setup.program == "arc" and find_arc_file(setup) or nil
  for _, other in ipairs(mounted) do
    if not path and is_likely_read(setup, command, other) then
      path = other
      container:note("assumed", "the node reads %s", path)
    elseif setup.program == "arc" and path ~= other then
      container:note("warning", "Arc does not read the mounted %s. It reads only %s%s.", other,
        native.escape(path or setup:resolve("arc.toml")),
        path and "" or ", so mount the file there")
    end
  end
  if not path then return end
  local text, source = container:file(path)
  if text and contains(text, Container.UNKNOWN) then
    container.has_unread_source = true
    container:note("warning", "the text of %s is not in the input, and may change the verdict.",
      native.escape(path))
  elseif text then
    read_toml(setup, native.escape(path), text, source, ignored)
  end
end

---- Variables and the command ----

local function read_variables(setup, variables, ignored)
  for _, name in ipairs(variables) do
    local text, is_secret = unmark(variables[name].text)
    local setting = {
      variable = native.escape(name), text = text, is_variable = true,
      place = variables[name].place,
    }
    -- An empty variable counts as unset.
    if begins(name, "ARC_") and text ~= "" and not assign(setup, setting, is_secret) then
      list.add(ignored, setting.variable)
    end
  end
end

-- Finds NAME=VALUE in a shell command, and KEY=VALUE in the arguments of `replisim node`. The shell is not
-- interpreted, so a value is unknown if it is computed or assigned twice.
local function read_command(setup, command)
  local container = setup.container
  local place = value.place(container.spec, "args",
    value.place(container.spec, "command", container.place))
  for name, after in command:gmatch("%f[%w_.]([%w_.]+)=()") do
    if begins(name, "ARC_") or setup.program == "replisim" then
      local variable = begins(name, "ARC_") and native.escape(name)
        or native.config_variable((name:gsub("^cluster%.", "")))
      local text = command:match("^[\"']*([^ \t\n;&\"']*)", after)
      local earlier = setup.settings[variable]
      native.charge(container.place, #text) -- Values may overlap, so this bounds the work.
      local is_known = text ~= "" and not (contains(text, "$") or contains(text, "`"))
        and not (earlier and earlier.is_in_command)
      assign(setup, {
        variable = variable, text = is_known and text or Container.UNKNOWN,
        is_variable = true, is_in_command = true, place = place,
      })
    end
  end
end

---- Defaults ----

-- The simulator and `replisim node` turn clustering and replication on by default, whereas Arc turns them off.
local function apply_defaults(setup)
  local variable, is_arc = "ARC_CLUSTER_REPLICATION_ENABLED", setup.program == "arc"
  local enabled = setup:get("ARC_CLUSTER_ENABLED")
  local off = {
    variable = variable, key = KEY_OF_VARIABLE[variable], text = "false", is_variable = false,
  }
  if not enabled then
    setup.is_standalone = is_arc and not setup.container.has_unread_source
  elseif not setup:is_on(enabled.variable) then
    -- Only registered files can count as lost, so the simulated nodes stay members and copy nothing.
    setup.is_standalone, enabled.key = true, nil
    off.is_variable, off.place = enabled.is_variable, enabled.place
  end
  if setup.is_standalone or (is_arc and not setup:get(variable)) then
    list.put(setup.settings, variable, off)
  end
end

-- Arc's default role, standalone, accepts writes and votes, whatever labels and names say.
local function configured_role(setup)
  local role = setup:text("ARC_CLUSTER_ROLE")
  if ROLES[role] then return role end
  return setup.program == "arc" and (role or setup:lacks("ARC_CLUSTER_ROLE")) and "writer" or nil
end

local configuration = {}

--- Reads the setup of a container, and notes its problems. Without a pod, the simulator's defaults apply.
---@param container import.Container
---@return import.Setup
function configuration.read(container)
  local setup, ignored = Setup.new(container), {}
  local variables = container:variables()
  local mounted, command = mounted_files(container), container:command()
  local has_arc_settings = #mounted > 0
    or list.find(variables, function(name) return begins(name, "ARC_") end) ~= nil
  setup.program, setup.release = image.identify(container, has_arc_settings)
  read_file(setup, mounted, command, ignored)
  read_variables(setup, variables, ignored)
  read_command(setup, command)
  if not container.pod then return setup end
  apply_defaults(setup)
  setup.role = configured_role(setup)
  checks.run(setup)
  if #ignored > 0 then
    container:note("ignored", "settings %s", list.join(ignored, NAMES_SHOWN_MAX))
  end
  return setup
end

return configuration

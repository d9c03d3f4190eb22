-- Checks the settings of Arc's write buffer and write-ahead log (WAL), and what follows from a loss. Replaces the
-- settings that are not simulated as they are written.
local Setup = require "sim.tools.import.workload.setup"
local container = require "sim.tools.import.workload.container"
local json = require "sim.base.lua.json"
local native = require "sim.tools.import.native"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"

local ingest = {}

local WAL = "ARC_WAL_ENABLED"
local WAL_DIRECTORY, SYNC_MODE = "ARC_WAL_DIRECTORY", "ARC_WAL_SYNC_MODE"
local SYNC_MODES = value.set_of "fsync fdatasync async"

--- The setting keeps its value for messages and fixes, but the scenario does not get it.
local function turn_wal_off(setup) setup.settings[WAL].key = nil end

--- A directory for the write-ahead log that may not last as long as the data.
---@class import.MisplacedLog
---@field directory string for messages
---@field deleted_with "container"|"pod" what the simulation assumes
---@field fate string for messages, such as "is deleted with the pod"
---@field is_known boolean the input determines the directory
---@field is_enabled boolean
---@field better_directory? string one on the data volume, if that lasts longer

--- Returns the absolute directory of the log, and whether the input determines it.
local function wal_directory(setup)
  local setting = setup:nonempty(WAL_DIRECTORY)
  if not setting or value.contains(setting.text, Setup.UNKNOWN) then
    return setup:absolute_path("./data/wal"), setup:is_unset(WAL_DIRECTORY)
  end
  return setup:absolute_path((setting.text:gsub(Setup.POD, "POD"))), true
end

--- Returns what happens to a log on another volume than the data when the pod is replaced. Returns nil if that volume
--- lasts as long as the data's. A claim template overrides a volume of the same name.
local function fate_of_volume(controller, mount)
  local entry = container.find_volume(controller.setup, mount)
  if not entry or value.find(controller.claims, "metadata.name", value.text(mount, "name")) then
    return nil -- A local claim pins the data volume too (manifest/volume.lua).
  elseif value.has_key(entry, "emptyDir") or value.has(entry, "ephemeral")
    or #json.keys(entry) == 1 then
    return "is deleted with the pod"
  elseif value.has(entry, "hostPath") then
    return not controller.volume.is_pinned and "stays behind when the pod moves to another Node"
      or nil
  elseif value.has(entry, "persistentVolumeClaim") and controller.kind ~= "StatefulSet" then
    return nil
  end
  return "may be deleted with the pod"
end

--- Returns a directory on the data volume and outside Arc's storage, or nil.
local function find_better_directory(setup, data_mount)
  local directory = Setup.clean_path("../wal", setup:data_directory())
  return data_mount and setup:knows_data_directory() and directory ~= setup:data_directory()
    and setup:may_show("ARC_STORAGE_LOCAL_PATH")
    and container.find_mount(setup, directory) == data_mount and directory or nil
end

--- This function also examines a log that is off, so that a fix which turns it on can move it too.
---@param controller table
---@return import.MisplacedLog?
local function find_misplaced_log(controller)
  local setup = controller.setup
  local directory, is_known = wal_directory(setup)
  local data_mount = container.find_mount(setup, setup:data_directory())
  local mount = container.find_mount(setup, directory)
  local keeps_data = controller.volume.kind:find("Claim") or controller.volume.kind == "hostPath"
  local is_apart = value.text(mount, "name") ~= value.text(data_mount, "name")
  local deleted_with, fate = "container", nil
  if is_known and not mount then
    fate = "is deleted with the container"
  elseif is_known then
    deleted_with, fate = "pod", keeps_data and is_apart and fate_of_volume(controller, mount)
  elseif setup:nonempty(WAL_DIRECTORY) then
    fate = "may be deleted with the container"
  end
  if fate then
    local is_hidden = not (is_known and setup:may_show(WAL_DIRECTORY))
    return { directory = is_hidden and "wal.directory" or native.printable(directory),
      deleted_with = deleted_with, fate = fate, is_known = is_known, is_enabled = setup:is_on(WAL),
      better_directory = find_better_directory(setup, data_mount) }
  end
  if setup:is_on(WAL) and data_mount and is_apart then
    setup:note("warning", "wal.directory may not be on the same volume as storage.local_path. The "
      .. "simulation loses the write-ahead log whenever it loses the files.")
  end
end

--- A simulated node has one volume, so a log that may be lost before that volume is simulated as off.
local function discount_log(setup, log)
  if log.deleted_with == "pod" then
    setup:note("warning", "the write-ahead log in %s is on a volume that %s. It is simulated as "
      .. "off%s.", log.directory, log.fate,
      native.options.sets and "" or " in operations that replace pods")
    setup.settings[WAL].text, setup.settings[WAL].is_own = "false", true
    return
  end
  setup:note("warning", "%s, so the write-ahead log in %s %s. It is simulated as off.",
    log.is_known and "no volume is mounted at wal.directory" or WAL_DIRECTORY .. " is unknown",
    log.directory, log.fate)
  turn_wal_off(setup)
end

--- Arc does not validate the mode. Its wal.Writer.sync does nothing for one that it does not know.
local function check_sync_mode(setup)
  local mode = setup:value(SYNC_MODE)
  if mode and not SYNC_MODES[mode] then
    setup:doubt("setting", SYNC_MODE,
      "%s is not fsync, fdatasync or async. Arc accepts it, and treats it as async, "
      .. "which has no periodic sync of the write-ahead log.", SYNC_MODE)
    setup.settings[SYNC_MODE].text = "async"
  end
end

--- A simulated node has the settings of Arc's image, so a pod that reads another arc.toml needs the defaults stated.
local function apply_image_settings(setup)
  for key, text in pairs(native.image_settings(setup.reads_image_config)) do
    local variable = native.config_variable(key)
    if not setup:nonempty(variable) then
      value.put(setup.settings, variable,
        { variable = variable, key = key, text = text, is_from_image = true })
    end
  end
end

local function is_logging(controller)
  local setup = controller.setup
  return setup.program == "arc" and setup:is_on(WAL) and controller.replicas > 0
end

local function streams(controller)
  local setup = controller.setup
  return is_logging(controller) and not setup:is_off("ARC_CLUSTER_REPLICATION_ENABLED")
    and not releases.ingest(setup.exact_release or setup.release).keeps_wal_local
end

--- Few runs lose a registered file, so this risk also needs a warning.
local function check_query_gate(controllers)
  local can_lose_files = false
  for _, controller in ipairs(controllers) do
    local volume = controller.volume
    can_lose_files = can_lose_files or controller.new_pod.role == "writer"
      and (volume.is_pinned or not volume.kind:find("Claim"))
  end
  for _, controller in ipairs(can_lose_files and controllers or {}) do
    local setup = controller.setup
    if setup.program == "arc" and setup:is_on("ARC_CLUSTER_QUERY_GATE_ON_CATCHUP") then
      setup:note("warning", "the query gate is on, and a writer can lose files with its Node. \z
        After such a loss, each pod that restarts refuses all queries until you delete the \z
        files' entries.")
    end
  end
end

--- Sets `wal` in the controllers. Call it once the pods have roles, and before the settings are combined.
---@param controllers table[]
function ingest.check(controllers)
  local has_sender = false
  for _, controller in ipairs(controllers) do
    has_sender = has_sender or controller.new_pod.role == "writer" and streams(controller)
  end
  for _, controller in ipairs(controllers) do
    local setup, role = controller.setup, controller.new_pod.role
    if role == "writer" and setup.release ~= "current" then apply_image_settings(setup) end
    if role == "writer" and setup.program == "arc" then
      if setup:is_on(WAL) then check_sync_mode(setup) end
      controller.wal = controller.replicas > 0 and find_misplaced_log(controller) or nil
      if controller.wal and controller.wal.is_enabled then discount_log(setup, controller.wal) end
    elseif role == "reader" and has_sender and streams(controller) then
      -- Arc's buildReplicationIngestHandler stores the rows that a writer with a WAL streams to the reader.
      setup:problem("wal_on_reader", { variable = WAL })
      turn_wal_off(setup)
    end
  end
  check_query_gate(controllers)
end

return ingest

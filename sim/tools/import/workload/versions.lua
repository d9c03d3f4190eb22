-- The settings whose meaning depends on the version of Arc: those that it added or removed, and the values with which
-- it no longer starts. The rules are those of Load in Arc's internal/config/config.go.
local Setup = require "sim.tools.import.workload.setup"
local image = require "sim.tools.import.workload.image"
local native = require "sim.tools.import.native"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"

local versions = {}

local SINCE = "27.01.1" -- the version that made the changes in the following tables

-- New settings that are harmless with any value are only in unsimulated.lua.
local ADDED = value.set_of [[
  ARC_CLUSTER_RAFT_PRE_VOTE ARC_CLUSTER_INGEST_FENCE_AFTER_MS ARC_CLUSTER_WRITE_FORWARD_TIMEOUT_MS
  ARC_CLUSTER_STALE_LOCAL_SWEEP ARC_CLUSTER_STALE_LOCAL_SWEEP_MAX_FRACTION ARC_CLUSTER_WAL_COVERAGE
  ARC_CLUSTER_STREAM_TAKEOVER ARC_CLUSTER_STREAM_TAKEOVER_GRACE
  ARC_CLUSTER_STREAM_TAKEOVER_DEPARTED_TTL ARC_CLUSTER_REPLICATION_PULL_BYTES_PER_SECOND
  ARC_WAL_ACK_MODE ARC_WAL_ACK_TIMEOUT_SECONDS ARC_WAL_DISK_MIN_FREE_MB ARC_WAL_MAX_DIRECTORY_MB
  ARC_INGEST_MAX_BUFFERED_BYTES ARC_INGEST_MAX_ROW_GROUP_ROWS]]
local REMOVED = value.set_of [[ARC_CLUSTER_REPLICATION_LAG_LIMIT
  ARC_CLUSTER_REPLICATION_BUFFER_SIZE ARC_CLUSTER_REPLICATION_ACK_INTERVAL]]

local ACK_MODES = value.set_of "auto queued durable"
local TOKEN_BYTES_MIN = 32

local function is_positive(text) return (tonumber(text) or 0) > 0 end

local function is_long_token(text)
  local first = text:find("%S")
  return text == "" or first ~= nil and text:find("%S", first + TOKEN_BYTES_MIN - 1) ~= nil
end

local function is_literal_path(text) return not text:find("[][*?{}]") end
local LITERAL_PATH = "a path without any of the characters * ? [ ] { }"

local function new_rule(variable, is_valid, expected, switch)
  return { variable = variable, is_valid = is_valid, expected = expected, switch = switch }
end

-- A rule with a switch applies only while that is on.
local RULES = {
  new_rule("ARC_WAL_ACK_MODE", function(text) return ACK_MODES[text] end,
    "auto, queued or durable"),
  new_rule("ARC_CLUSTER_STALE_LOCAL_SWEEP_MAX_FRACTION", is_positive, "a number above 0"),
  new_rule("ARC_WAL_RECOVERY_INTERVAL_SECONDS", is_positive, "a number above 0", "ARC_WAL_ENABLED"),
  new_rule("ARC_AUTH_BOOTSTRAP_TOKEN", is_long_token, "at least 32 bytes long", "ARC_AUTH_ENABLED"),
  -- checks.lua reports the units that no version accepts.
  new_rule("ARC_DATABASE_MEMORY_LIMIT", function(text) return not text:find("^[%d.]+ *%%?$") end,
    "an absolute size such as 4GB"),
  new_rule("ARC_STORAGE_LOCAL_PATH", is_literal_path, LITERAL_PATH),
  new_rule("ARC_COMPACTION_TEMP_DIRECTORY", is_literal_path, LITERAL_PATH,
    "ARC_COMPACTION_ENABLED"),
}

local function applies_to(setup)
  return setup.program == "arc" and image.is_at_least(setup, SINCE)
end

--- Returns true, after a warning, if the pods' version of Arc does not have the setting.
---@param setup import.Setup
---@param variable string
---@return boolean
function versions.ignores(setup, variable)
  if variable == "ARC_CLUSTER_QUERY_GATE_ON_CATCHUP" and releases.history(setup.version or "")
    and releases.ingest(setup.version).precedes_query_gate then
    setup:note("warning", "%s has no effect in Arc %s.", variable, setup.version)
    return true
  end
  local is_new = applies_to(setup)
  if setup.program ~= "arc" or not (is_new and REMOVED or ADDED)[variable] then return false end
  setup:note("warning", "%s has no effect %s Arc %s.", variable, is_new and "since" or "before",
    SINCE)
  return true
end

--- Returns true if Arc does not start with this value. versions.check reports it, unless another source overrides it.
---@param setup import.Setup
---@param setting import.Setting
---@return boolean
function versions.refuses(setup, setting)
  local rule = value.find(RULES, "variable", setting.variable)
  return rule and applies_to(setup) and not rule.is_valid(setting.text) or false
end

--- Returns true if Arc reads a TOML array of this setting as a list. It reads any other as an empty string.
---@param setup import.Setup
---@param variable string
---@return boolean
function versions.reads_array(setup, variable)
  return variable == "ARC_CLUSTER_SEEDS" and applies_to(setup)
end

--- Returns the effective text of a setting, simulated or not, or nil if it is unset. Also returns whether it is known.
local function find_text(setup, variable)
  local setting = setup.settings[variable]
  for _, other in ipairs(setup.ignored) do
    setting = other.variable == variable and other or setting
  end
  local text = setting and setting.text
  return text, not value.contains(text or "", Setup.POD, Setup.UNKNOWN)
end

--- Returns whether a switch is on, and whether that is known. A switch that is nil counts as on.
local function read_switch(setup, variable)
  local text, is_known = find_text(setup, variable)
  -- Of the switches in this file, only the write-ahead log is off by default.
  if not (text and is_known) then return variable ~= "ARC_WAL_ENABLED", is_known end
  return native.parse_flag(text) == true, true
end

--- Returns the port of the Flight SQL listener, or nil if that is off or its port is unknown.
---@param setup import.Setup
---@return integer?
function versions.flight_sql_port(setup)
  local is_on = native.parse_flag(find_text(setup, "ARC_FLIGHT_SQL_ENABLED") or "")
  local port = tonumber(find_text(setup, "ARC_FLIGHT_SQL_PORT") or "50051")
  return applies_to(setup) and is_on and port and math.tointeger(port) or nil
end

local function check_value(setup, rule)
  local variable = rule.variable
  local text, is_known = find_text(setup, variable)
  local applies, is_certain = read_switch(setup, rule.switch)
  if not (text and is_known and applies) or rule.is_valid(text) then return end
  setup:problem("invalid_setting", { variable = variable, expected = rule.expected,
    version = SINCE, is_doubtful = not is_certain or setup:may_differ(variable) })
end

--- Arc's checkBackupDestinationOverlap. Named targets replace backup.local_path, and are not examined.
local function check_backup_directory(setup)
  local variable = "ARC_BACKUP_LOCAL_PATH"
  local path, is_known = find_text(setup, variable)
  local applies, is_certain = read_switch(setup, "ARC_BACKUP_ENABLED")
  if not (is_known and applies and setup:knows_data_directory())
    or (find_text(setup, "ARC_BACKUP_DEFAULT_TARGET") or "") ~= "" then
    return
  end
  local backups = setup:absolute_path(path or "./data/backups") .. "/"
  local data = setup:data_directory() .. "/"
  if value.starts_with(backups, data) or value.starts_with(data, backups) then
    setup:problem("backups_overlap", { variable = variable, version = SINCE,
      other_variable = "ARC_STORAGE_LOCAL_PATH", depends_on = variable,
      is_doubtful = not is_certain or setup:may_differ(variable) })
  end
end

--- Reports the settings with which an earlier version of Arc starts, but that of the pods does not.
---@param setup import.Setup
function versions.check(setup)
  if not applies_to(setup) then return end
  for _, rule in ipairs(RULES) do check_value(setup, rule) end
  check_backup_directory(setup)
end

return versions

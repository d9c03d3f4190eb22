-- Decides whether the value of a setting may appear in any output. A setting that is not listed may be a credential.
local native = require "sim.tools.import.native"
local value = require "sim.tools.import.value"

local public = {}

-- The public settings are these, the simulated ones, and those that unsimulated.lua lists by name.
local SETTINGS = value.set_of [[
  ARC_CLUSTER_ENABLED ARC_CLUSTER_ROLE ARC_CLUSTER_SEEDS ARC_CLUSTER_RAFT_BOOTSTRAP ARC_SERVER_PORT
  ARC_CLUSTER_COORDINATOR_ADDR ARC_CLUSTER_ADVERTISE_ADDR ARC_STORAGE_LOCAL_PATH ARC_WAL_DIRECTORY
  ARC_CLUSTER_CONTROL_ADDR ARC_CLUSTER_RAFT_BIND_ADDR ARC_DATABASE_MEMORY_LIMIT
  ARC_COMPACTION_HOURLY_MIN_AGE_HOURS ARC_CLUSTER_TLS_ENABLED ARC_CLUSTER_FAILOVER_ENABLED]]

-- Matches words, numbers, paths and addresses with the marks of setup.lua, but not "user:password@host".
local PLAIN_TEXT = "^[%w_.,:/ %%+[%]\1\2-]*$"

--- Returns true for a public setting whose value is not from a Secret, and is plain or passes the key's validation.
---@param setting? import.Setting an unset one has its default, which is public
---@return boolean
function public.may_show(setting)
  if not setting then return true end
  local key, text = setting.key, setting.text
  local is_listed = key or setting.is_listed or SETTINGS[setting.variable]
  if setting.is_from_secret or not is_listed then return false end
  if text:find(PLAIN_TEXT) and not text:find("://") then return true end
  return key ~= nil and native.is_config_value(key, text)
    and not native.is_config_value(key, "any text")
end

--- Returns the value for a message, or a placeholder if it may not be shown or is not fully known.
---@param setting import.Setting
---@return string
function public.text(setting)
  local is_shown = public.may_show(setting) and not setting.text:find("%c")
  return is_shown and native.printable(setting.text) or "(hidden)"
end

return public

-- The setup of a workload's pods: their program, its release, and its effective configuration. configuration.lua
-- reads it. Only switches and numbers reach the scenario, never a text.
local Container = require "sim.import.workload.container"
local native = require "sim.import.native"
local pod = require "sim.import.workload.pod"
local value = require "sim.import.value"

---@class import.Setting The effective value of one key.
---@field variable string the key spelled as a variable, even if a file sets it
---@field key import.ConfigKey? nil if the simulation does not use the value
---@field text string may be a secret, and may contain the marks of container.lua
---@field warning string? set if Arc reads another value than the one that was written
---@field is_variable boolean the value overrides any file
---@field is_in_command boolean? a shell command sets it, so `text` is a guess
---@field place import.Place? the entry of `env`, the command, or the ConfigMap or Secret; nil for a default

---@class import.Node The successive pods of one name.
---@field name string
---@field workload import.Workload
---@field role import.Role
---@field id string such as "reader-2"
---@field is_node boolean a pod of this name runs at some time
---@field is_initial boolean a pod of this name runs when the scenario begins

---@class import.Setup
---@field container import.Container
---@field program import.Program? nil for any other image
---@field release string
---@field settings table an ordered map from variable to import.Setting
---@field is_standalone boolean? clustering is off
---@field role import.Role? the role that the configuration implies
---@field nodes import.Node[] the initial ones, in the order of their ordinals
---@field services table<string, true> the names of the Services that select the pods
---@field own_settings import.Setting[]? the settings that not all workloads share, if any; cluster.lua sets this
local Setup = { ARC_DIRECTORY = "/app" } -- the working directory of Arc's image, which holds an arc.toml
Setup.__index = Setup

---@param container import.Container
---@return import.Setup
function Setup.new(container)
  return setmetatable({ container = container, settings = {}, nodes = {}, services = {} }, Setup)
end

--- Returns true if the text has a part that the input does not spell out.
function Setup.is_unknown(text)
  return value.contains(text, Container.POD) or value.contains(text, Container.UNKNOWN)
end

--- Returns nil if the key is unset or empty.
---@param variable string
---@return import.Setting?
function Setup:get(variable)
  local setting = self.settings[variable]
  return setting and setting.text ~= "" and setting or nil
end

--- Returns nil if the key is unset or not fully known.
---@param variable string
---@return string?
function Setup:text(variable)
  local setting = self:get(variable)
  return setting and not Setup.is_unknown(setting.text) and setting.text or nil
end

--- Returns true if the key is certainly unset.
function Setup:lacks(variable)
  return not self:get(variable) and not self.container.has_unread_source
end

--- A switch that is unset or unknown is neither on nor off.
function Setup:is_on(variable)
  return native.parse_flag(self:text(variable) or "") == true
end

function Setup:is_off(variable)
  return self:text(variable) ~= nil and not self:is_on(variable)
end

--- Returns the absolute form of a path that the configuration names.
function Setup:resolve(path)
  local directory = value.text(self.container.spec, "workingDir")
  return Container.clean_path(path, directory == "" and Setup.ARC_DIRECTORY or directory)
end

--- Returns the directory in which Arc stores its files.
function Setup:files_path()
  return self:resolve(self:text("ARC_STORAGE_LOCAL_PATH") or "./data/arc")
end

--- Returns false if the program is not Arc, or the input does not show the directory.
function Setup:knows_files_path()
  return self.program == "arc"
    and (self:lacks("ARC_STORAGE_LOCAL_PATH") or self:text("ARC_STORAGE_LOCAL_PATH") ~= nil)
end

--- Returns the mount of Arc's files, if their directory is known.
---@return table?
function Setup:files_mount()
  return self:knows_files_path() and self.container:mount(self:files_path()) or nil
end

--- Returns the volume of the files and its mount. Unless their directory is known, this is a guess.
---@param claims any[] the volumeClaimTemplates
---@return any volume
---@return any mount
function Setup:files_volume(claims)
  local container, mount = self.container, self:files_mount()
  if mount then return pod.mounted_volume(container.pod, claims, mount), mount end
  if self:knows_files_path() then return nil end
  return pod.data_volume(container.pod, container.spec, claims)
end

return Setup

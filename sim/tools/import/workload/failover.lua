-- Decides how the settings of Arc's writer failover are simulated. They matter from the version on in which only the
-- primary writer takes writes. The models of earlier versions always replace a failed primary.
local native = require "sim.tools.import.native"
local releases = require "sim.base.lua.releases"
local roles = require "sim.tools.import.workload.roles"

local failover = {}

local ENABLED = "ARC_CLUSTER_FAILOVER_ENABLED"
local ROLE = "ARC_CLUSTER_ROLE"

local function is_simulated(setup)
  return setup.release ~= nil and releases.ingest(setup.release).fences_writes
end

--- Returns true for a setting of failover that the model of the pod's version does not read.
---@param setup import.Setup
---@param variable string
---@return boolean
function failover.is_ignored(setup, variable)
  return variable:find("^ARC_CLUSTER_FAILOVER_") ~= nil and not is_simulated(setup)
end

--- Failover is on by default in the simulator, but off in Arc. Returns the setting that says so, if one is needed.
---@param setup import.Setup
---@return table?
function failover.default_setting(setup)
  if setup.is_standalone then return nil end
  if not is_simulated(setup) then
    if setup.program == "arc" and native.options.is_strict and not setup:is_on(ENABLED) then
      setup:note("assumed", "a failed primary writer is replaced: failover_enabled is off, which \z
        is not simulated before Arc 27.01")
    end
  elseif not setup:nonempty(ENABLED) then
    return { variable = ENABLED, key = "failover_enabled", text = "false", is_bool = true }
  elseif setup:is_on(ENABLED) then
    setup:note("assumed", "the license includes writer_failover")
  end
end

--- Pods with Arc's role `standalone`, or without clustering, take every write themselves. They are simulated as
--- writers that have this role in their configuration. Returns that setting, if it is needed.
---@param setup import.Setup
---@return table?
function failover.role_setting(setup)
  local name = setup.workload.name
  local is_writer = roles.choose(name .. "-0", name, setup.role) == "writer"
  if is_simulated(setup) and setup.role == "writer" and is_writer
    and (setup.is_standalone or setup:value(ROLE, "standalone") == "standalone") then
    return { variable = ROLE, key = "role", text = "standalone", is_own = true }
  end
end

return failover

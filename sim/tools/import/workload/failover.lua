-- Decides how the settings of Arc's writer failover are simulated.
local releases = require "sim.base.lua.releases"
local roles = require "sim.tools.import.workload.roles"

local failover = {}

local ENABLED = "ARC_CLUSTER_FAILOVER_ENABLED"
local ROLE = "ARC_CLUSTER_ROLE"

local function fences_writes(setup)
  return setup.release ~= nil and releases.ingest(setup.release).fences_writes
end

--- Returns true for a setting of failover that the model of the pod's version does not read.
---@param setup import.Setup
---@param variable string
---@return boolean
function failover.is_ignored(setup, variable)
  if variable == ENABLED then
    return not (setup.release and releases.by_name[setup.release].has_failover_switch)
  end
  return variable:find("^ARC_CLUSTER_FAILOVER_") ~= nil and not fences_writes(setup)
end

---@param setup import.Setup
function failover.note_license(setup)
  if setup:is_on(ENABLED) and not (setup.is_standalone or failover.is_ignored(setup, ENABLED)) then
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
  if fences_writes(setup) and setup.role == "writer" and is_writer
    and (setup.is_standalone or setup:value(ROLE, "standalone") == "standalone") then
    return { variable = ROLE, key = "role", text = "standalone", is_own = true }
  end
end

return failover

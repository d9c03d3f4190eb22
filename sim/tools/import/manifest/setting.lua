-- Reads the settings of a workload, which model.lua has resolved. A value counts whatever its source is.
local setting = {}

--- A setting that is absent is unset. One without `text` has a value that the input does not show.
---@class preflight.Setting
---@field text? string may be a credential, so only setting.shown may print it
---@field number? number a duration has the unit of its key
---@field flag? boolean
---@field identity string `text` with marks for its unknown parts, for comparisons
---@field source "image"|"file"|"variable"|"command" each overrides those before it; `--config KEY=VALUE` is the last
---@field is_secret boolean sim/tools/import/public.lua does not allow showing it
---@field pair? string the Lua fragment "key = value", if the setting is simulated

local UNSET = {}

--- Returns an empty record for a variable that is unset.
---@param workload preflight.Workload
---@param variable string
---@return preflight.Setting
function setting.of(workload, variable) return workload.settings[variable] or UNSET end

--- Returns the value if it may appear in a message or a patch, and otherwise "".
---@param workload preflight.Workload
---@param variable string
---@return string
function setting.shown(workload, variable)
  local found = setting.of(workload, variable)
  return not found.is_secret and found.text or ""
end

return setting

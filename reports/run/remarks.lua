-- Formats what accompanies a verdict: the settings, and the releases and warnings that remarks.c collects.
local json = require "sim.base.lua.json"

local remarks = {}

---@class remarks.Remarks the result of report_remarks_document
---@field releases string[]
---@field previews releases.Preview[] their notices are also among the warnings
---@field warnings { text: string, first: boolean, runs: integer, scenario: string? }[]
---@field not_simulated? integer the number of such items, if the runs had --manifests
---@field has_backlog? boolean some run assumed unmerged files
---@field runs integer
---@field has_dropped_warnings boolean

--- Lists the releases: "arc (a model of Arc), current (replisim's own implementation, not Arc)".
---@param collected remarks.Remarks
---@return string
function remarks.release(collected)
  local names = {}
  for index, name in ipairs(collected.releases) do
    local about = name == "current" and "replisim's own implementation, not Arc" or "a model of Arc"
    names[index] = ("%s (%s)"):format(name, about)
  end
  return #names > 0 and table.concat(names, ", ") or "not recorded"
end

--- Says what the simulation of --manifests omits. Returns nil for runs without that option.
---@param collected remarks.Remarks
---@return string?
function remarks.manifests(collected)
  local count = collected.not_simulated
  local backlog = collected.has_backlog and ""
    or ". Unlike `check`, this assumes no backlog of unmerged files"
  return count
    and ("%d item%s not simulated (see `check`)%s"):format(count, count == 1 and "" or "s", backlog)
end

remarks.DROPPED = "Further warnings are only in the results of the runs."

--- Returns the text of a warning. If only some runs have it, the text says how many.
---@param collected remarks.Remarks
---@param warning { text: string, runs: integer, scenario: string? }
---@return string
function remarks.warning(collected, warning)
  local text = warning.text:sub(1, 4200)
  if warning.runs < collected.runs then
    local scenario = warning.scenario and warning.scenario:sub(1, 200) .. "; " or ""
    text = ("%s (%s%d of %d runs)"):format(text, scenario, warning.runs, collected.runs)
  end
  return text
end

--- Returns the warnings that qualify a verdict, or the others.
---@param collected remarks.Remarks
---@param is_first boolean
---@return string[]
function remarks.warnings(collected, is_first)
  local lines = {}
  for _, warning in ipairs(collected.warnings) do
    if warning.first == is_first then lines[#lines + 1] = remarks.warning(collected, warning) end
  end
  if collected.has_dropped_warnings and not is_first then
    lines[#lines + 1] = remarks.DROPPED
  end
  return lines
end

--- Returns parameters or configuration as "files=20 every=1s", or nil if there are none. Parameters repeat the keys of
--- --config, which are skipped.
---@param object any
---@return string?
function remarks.settings(object)
  local parts = {}
  for key, value in pairs(type(object) == "table" and object or {}) do
    local text = type(value) == "table" and "{" .. (remarks.settings(value) or "") .. "}"
      or math.type(value) == "float" and ("%.15g"):format(value) or tostring(value)
    parts[#parts + 1] = json.is_array(object) and text
      or not key:find("^config%.") and key .. "=" .. text or nil
  end
  return parts[1] and table.concat(parts, " ")
end

--- Returns the row of a page for `config` of a result, which older results lack. Single nodes may have further keys.
---@param config any
---@return html.Row
function remarks.configuration(config)
  return { "configuration", { remarks.settings(config) or config and "no cluster-wide settings" } }
end

return remarks

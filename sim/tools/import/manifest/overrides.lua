-- Applies the command line of a run to its manifests, and says what it overrides.
--
-- The overrides take part in the import, because a release or a setting also decides other things, such as the defaults
-- of further settings. A first import has only the release, without which some images cannot be imported. If there are
-- other overrides, a second import applies them, and compares its fields with those of the first, the `base`.
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local value = require "sim.tools.import.value"

local overrides = {}

local options = native.options
local base = options.run.base ---@type any
local ROLES = { ["cluster.writers"] = "writer", ["cluster.readers"] = "reader",
  ["cluster.compactors"] = "compactor" }

local function set_replicas(key, text)
  local found = list.filter(base.workloads, function(each) return each.role == ROLES[key] end)
  if #found ~= 1 then
    job.refuse("%s needs one workload of that role, and the manifests have %d", key, #found)
  elseif not text:find("^%d%d?%d?%d?$") then
    job.refuse("%s: expected a number of replicas", key)
  end
  options.run.replicas[found[1].name] = tonumber(text)
end

--- Moves the sets that override the manifests into the options of the import. Call it before the input is read.
---@return table<string, true> applied these sets
---@return boolean is_base a second import is needed
function overrides.apply()
  local applied, has_changes = value.new_map(), options.configs[1] ~= nil
  options.run.replicas, options.configs = {}, base and options.configs or {}
  for _, set in ipairs(options.run.sets) do
    local key, text = set:match("^([^=]*)=(.*)")
    local config_key = key:match("^%-%-config cluster%.(.*)") or key:match("^%-%-config (.*)")
    local is_release = key == "release" or key == "cluster.release"
    if is_release then
      options.release = text
    elseif base and config_key then
      table.insert(options.configs, { key = config_key, text = text })
    elseif base and ROLES[key] then
      set_replicas(key, text)
    end
    if is_release or config_key or ROLES[key] then value.put(applied, set, true) end
    has_changes = has_changes or (config_key or ROLES[key]) ~= nil
  end
  return applied, has_changes and not base
end

--- Returns a sentence on what the command line has changed, or nil.
---@param controllers table[]
---@param fields table<string, string> those of a result
---@return string?
function overrides.describe(controllers, fields)
  local changes = {}
  local function compare(workload, field, before, now)
    changes[#changes + 1] = before ~= now and { workload = workload,
      text = ("%s %s -> %s"):format(field, before or "not set", now or "not set") } or nil
  end
  for _, controller in ipairs(options.release and controllers or {}) do
    compare(controller.name, "release", controller.setup.tag, native.printable(options.release))
  end
  for name in pairs(base and list.copy(base.fields, fields) or {}) do
    local workload, field = name:match("^(%S+) (.*)")
    if workload then compare(workload, field, base.fields[name], fields[name]) end
  end
  local texts = list.map(list.group(changes, function(each) return each.text end), function(group)
    return ("%s in %s"):format(group[1].text,
      job.join(list.map(group, function(each) return each.workload end)))
  end)
  return texts[1] and ("The command line overrides the manifests: %s.")
    :format(table.concat(texts, "; "))
end

return overrides

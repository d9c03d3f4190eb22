-- Reads a workload, and builds the patches that remedies propose for it.
local patch = require "sim.tools.check.model.patch"
local releases = require "sim.base.lua.releases"
local setting = require "sim.tools.import.manifest.setting"

local edit = {}

---@class preflight.Site one workload, with shortcuts into its object
---@field model preflight.Model
---@field old_model? preflight.Model with --to, what runs before the change; `model` is then the new manifests
---@field load preflight.Load
---@field workload preflight.Workload
---@field spec table
---@field pod table the spec of the pod template
---@field container table
---@field at string the path of the container

---@class preflight.Proposal In `cause` and `text`, "@" stands for the names of the workloads.
---@field cause string
---@field text string the fix
---@field at string the path of the field that is the cause
---@field cause_object? integer the object that has this field; by default the one that is patched
---@field object? integer the object to patch; by default the workload
---@field spec? table the patch of its spec
---@field resource? table a new object
---@field command? string a shell command to run before the patch
---@field caution? string
---@field must_recreate? boolean Kubernetes refuses the patch in place
---@field workload? string candidate.lua sets this field and the following ones
---@field value? table the object to patch
---@field file? string the position of `at`
---@field line? integer

function edit.pod_patch(fields) return { template = { spec = fields } } end

function edit.container_patch(site, fields, pod_fields)
  fields.name = site.workload.container
  return edit.pod_patch(patch.merge(pod_fields, { containers = { fields } }, true))
end

---@param site preflight.Site
---@param key string a variable without ARC_CLUSTER_
---@return preflight.Setting
function edit.setting(site, key) return setting.of(site.workload, "ARC_CLUSTER_" .. key) end

--- Returns the time for copying this many bytes, in whole minutes.
function edit.copy_s(site, bytes)
  local rate = site.load.copy_bytes_per_s
  return 60 * math.ceil(bytes / rate / 60)
end

function edit.refill_s(site) return edit.copy_s(site, 2 * site.load.data_bytes) end

--- Returns the fields of a container that set a variable. An assignment in the command overrides `env`, so it is
--- rewritten. delivery/difference.lua keeps the rest of the command out of the patches.
function edit.assignment(site, variable, value)
  local _, entry = patch.find(site.container.env, "name", variable)
  local old = setting.of(site.workload, variable)
  if old.source ~= "command" or setting.shown(site.workload, variable) == "" then
    local source = entry and entry.valueFrom and patch.NULL
    return { env = { { name = variable, value = value, valueFrom = source } } }
  end
  local fields = {}
  for _, list in ipairs { "command", "args" } do
    local text, count = table.concat(site.container[list] or {}, "\0"), 0
    for _, name in ipairs { variable, variable:sub(#"ARC_CLUSTER_" + 1):lower() } do
      local rewritten, found = text:gsub("(" .. name .. "=[\"']?)[%w.:,/_-]+", "%1" .. value)
      text, count = rewritten, count + found
    end
    if count > 0 then
      fields[list] = {}
      for word in (text .. "\0"):gmatch("(.-)\0") do table.insert(fields[list], word) end
    end
  end
  return fields
end

-- Returns the path of the field that sets a variable, and its object if that is a ConfigMap.
local function origin(site, variable)
  local index = patch.find(site.container.env, "name", variable)
  local old = site.workload.settings[variable]
  if old and old.source == "command" then
    return site.at .. (site.container.args and ".args" or ".command")
  end
  if index or not old then return site.at .. ".env." .. (index or "") end
  for number, object in ipairs(site.model.objects) do
    local data, key = object.value.data or {}, old.source == "variable" and variable or "arc.toml"
    if object.value.kind == "ConfigMap" and data[key] then return "data." .. key, number end
  end
  return site.at .. ".env"
end

function edit.set_variable(site, variable, value, cause)
  local at, object = origin(site, variable)
  return { cause = cause, at = at, cause_object = object,
    text = ("Set %s=%s in @."):format(variable, value),
    spec = edit.container_patch(site, edit.assignment(site, variable, tostring(value))) }
end

function edit.set(site, key, value, cause)
  return edit.set_variable(site, "ARC_CLUSTER_" .. key, value, cause)
end

--- Returns the workload's first problem whose field matches the pattern, and the pattern's captures.
function edit.problem_at(site, pattern)
  for _, problem in ipairs(site.model.problems) do
    if problem.workload == site.workload.name and (problem.field or ""):find(pattern) then
      return problem, problem.field:match(pattern)
    end
  end
end

--- Returns the seconds in which a new pod has hashed its files, or nil unless the change to --to makes it do so. The
--- pod shares its disk with the ingest, so it gets a quarter more than the time for reading its data.
---@param site preflight.Site
---@return integer?
function edit.hashing_s(site)
  local _, old = patch.find((site.old_model or {}).workloads, "name", site.workload.name)
  return old and releases.starts_hashing(old.release, site.workload.release)
    and 5 * site.load.data_bytes // (4 * site.load.store_bytes_per_s) or nil
end

return edit

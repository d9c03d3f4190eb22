-- Applies what Kubernetes manifests supply (--manifests) to a scenario. This module is a helper (sandbox/helper.h).
local native = ...

local manifests = {}

local supply = native.supply() ---@type import.Supply
local simulated = supply.simulated

local COUNT = "ask for another number with --set cluster.%s=N"
local RELEASE, SETTING = "ask for another with --release", "override one with --config KEY=VALUE"
--- The keys that the manifests decide, by section, with what they declare and the way to override it.
local SUPPLIED = {
  params = { release = { "release", "rename the parameter" } },
  cluster = {
    writers = { "nodes", COUNT }, readers = { "nodes", COUNT }, compactors = { "nodes", COUNT },
    release = { "release", RELEASE }, releases = { "release", RELEASE },
    config = { "settings", SETTING }, configs = { "settings", SETTING },
    env = { "settings", SETTING }, voters = { "settings" }, tls = { "settings" },
    seeds = { "settings" }, bootstrap = { "settings" }, advertise = { "settings" },
    capacities = { "sizes of the volumes" },
  },
  storage = { capacity = { "sizes of the volumes" } },
}

--- Returns a section of the scenario with the keys of the manifests. Refuses a key that the manifests decide.
---@param section any any value but a table is refused where it is read
---@param name string
---@return any
function manifests.join(section, name)
  if section ~= nil and type(section) ~= "table" then return section end
  for key, row in pairs(SUPPLIED[name] or {}) do
    if section and rawget(section, key) ~= nil then
      error(string.format("%s.%s: the manifests supply the %s; remove this key%s", name, key,
        row[1], row[2] and ", or " .. string.format(row[2], key) or ""))
    end
  end
  return simulated.sections[name] and native.merged(simulated.sections[name], section) or section
end

local function fail_with(mistake)
  native.fail_with_mistake(
    "pods would not work as configured (" .. mistake .. "); see the warning")
end

--- Prepares the cluster for the scenario's `run` function.
---@param c table
function manifests.set_up(c)
  require("replisim.load").rollout_s = supply.rollout_s
  for _, warning in ipairs(supply.warnings) do c:warn(warning.text, { first = warning.first }) end
  for _, mistake in ipairs(simulated.mistakes) do fail_with(mistake) end
  for _, workload in ipairs(simulated.workloads) do
    local controller = c[workload.method](c, workload.fields)
    if not workload.is_replicating then require("replisim.operations").remove_copies(controller) end
  end
end

local chosen_keys = {} -- by workload: the set of the configuration keys that the scenario has set

--- Returns the changes of a controller, with the settings of the manifests that only their release reads. Fails the run
--- if that release would not work with the manifests.
---@param name string
---@param changes table
---@param release string? the name of the release that the changes ask for
---@return table
function manifests.change(name, changes, release)
  local config = rawget(changes, "config") or {}
  if type(config) ~= "table" then return changes end
  chosen_keys[name] = chosen_keys[name] or {}
  for key in pairs(config) do
    chosen_keys[name][string.gsub(tostring(key), "^cluster%.", "")] = true
  end
  local other, added = supply.releases[release], {}
  if not other then return changes end
  if type(other) == "string" then error("with the release " .. release .. ": " .. other) end
  for _, text in ipairs(other.warnings) do native.warn(text) end
  for _, mistake in ipairs(other.mistakes) do
    local owner = string.match(mistake, "^%S+")
    if owner == name or owner == "cluster" then fail_with(mistake) end
  end
  for key, value in pairs(other.settings[name]) do
    local is_new = supply.settings[name][key] ~= value
    if is_new and not chosen_keys[name][key] then added[key] = value end
  end
  if next(added) == nil then return changes end
  return native.merged(changes, { config = native.merged(added, config) })
end

return manifests

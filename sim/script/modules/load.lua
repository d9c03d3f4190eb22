-- The module "replisim.load", with which a scenario takes its data, writes and hardware from parameters that
-- the load options set (docs/reference/simulation.md, "The load of check"). It runs in the sandbox.
local parse = require("replisim.facts").parse

local load = { rollout_s = 0 } -- --manifests sets this (import.Supply).

local TIMEOUT_MIN_S, RESTART_S = 600, 300
local OPERATION_BYTES = 256 * 1024 -- A file costs two disk operations besides one for each of these.

--- The hardware is that of --manifests (sim/tools/import/manifest/hardware.lua).
local DEFAULTS = {
  check_load = true, files = 100, file_size = "20MiB", unmerged = 0, registrations = 0,
  rate = "5/s", bytes = "64KiB", rows = 1000, measurements = 1, refills = 0, walk_seconds = 0,
  disk = "125MB/s", iops = 3000, cache = "auto", network = "1Gbit/s", window = "4MiB",
  timeout = "auto",
  -- Writers take turns. With even gaps, the seconds between two stops would decide which one gets the last write.
  arrivals = "poisson",
}

local MAX = 100000000 -- of the numbers without their own bound; the calls that use them may accept less
local NUMBERS = {
  files = { is_whole = true }, unmerged = { is_whole = true }, iops = { is_whole = true },
  rows = { min = 1, max = 0xffffffff, is_whole = true }, registrations = {}, refills = {},
  measurements = { min = 1, max = 1000, is_whole = true }, walk_seconds = {},
}
local QUANTITIES = {
  file_size = "size", bytes = "size", cache = "size", window = "size", disk = "rate",
  network = "rate", rate = "frequency", timeout = "duration",
}

--- Raises an error that names an invalid parameter. `check` computes with the parameters before any call uses them.
local function check_params(params)
  for name, bounds in pairs(NUMBERS) do
    local value, min, max = params[name], bounds.min or 0, bounds.max or MAX
    local is_within = value >= min and value <= max
    if not is_within or bounds.is_whole and value % 1 ~= 0 then
      error(("params.%s: expected a %s from %d to %d, got %s"):format(name,
        bounds.is_whole and "whole number" or "number", min, max, value), 0)
    end
  end
  for name, kind in pairs(QUANTITIES) do
    local is_auto = params[name] == "auto" and DEFAULTS[name] == "auto"
    if not is_auto then parse(kind, params[name], "params." .. name) end
  end
end

--- The keys that the parameters decide, by section.
local SECTIONS = {
  cluster = function(p) return { files = { count = p.files, bytes = p.file_size } } end,
  storage = function(p)
    local cache = p.cache ~= "auto" and p.cache or nil
    return { read = p.disk, write = p.disk, iops = p.iops, cache = cache }
  end,
  network = function(p) return { bandwidth = p.network, window = p.window } end,
}

--- Returns a section that has the scenario's own keys and those of the parameters.
local function join_section(name, own)
  return function(params, ...)
    check_params(params) -- --set may have changed them.
    local section = SECTIONS[name](params)
    for key, value in pairs(type(own) == "function" and own(params, ...) or own or {}) do
      if section[key] ~= nil then
        error(("%s.%s: replisim.load sets this from a parameter; remove it"):format(name, key), 0)
      end
      section[key] = value
    end
    return section
  end
end

--- Returns the seconds in which a workload of the manifests can replace its pods, and `refills` pods can walk and copy
--- all files in turn, at half the expected speed.
local function choose_timeout(p)
  local bytes = parse("size", p.file_size, "file_size")
  local file_s = math.max(bytes / parse("rate", p.disk, "disk"),
    bytes / parse("rate", p.network, "network"),
    p.iops > 0 and (2 + bytes / OPERATION_BYTES) / p.iops or 0)
  local refill_s = p.walk_seconds + p.files * file_s
  return math.max(TIMEOUT_MIN_S, math.ceil(RESTART_S + load.rollout_s + 2 * p.refills * refill_s))
end

--- Adds the load to a scenario, and returns it. The clients start before `run`, which gets them as its second argument.
---@param scenario replisim.Scenario
---@return replisim.Scenario
function load.scenario(scenario)
  local params = scenario.params or {}
  local run = scenario.run --[[@as fun(c: replisim.Cluster, clients: replisim.Clients)]]
  for name, default in pairs(DEFAULTS) do
    if params[name] == nil then params[name] = default end
    if type(params[name]) ~= type(default) then
      error(("params.%s: expected a %s such as %q"):format(name, type(default), default), 0)
    end
  end
  check_params(params)
  -- `check` raises `refills` for some manifests, so only the scenario's own value says how it ends.
  if params.ends_on_recovery == nil then params.ends_on_recovery = params.refills > 0 end
  for name in pairs(SECTIONS) do scenario[name] = join_section(name, scenario[name]) end
  scenario.params, scenario.limit = params, scenario.limit or "30d"
  scenario.run = run and function(c)
    local p = c.params
    if p.timeout == "auto" then p.timeout = choose_timeout(p) end
    if p.unmerged > 0 or p.registrations > 0 then
      c:assume_files{ count = p.unmerged, rate = p.registrations > 0 and p.registrations or nil }
    end
    local clients = c:clients{ rate = p.rate, arrivals = p.arrivals, bytes = p.bytes, rows = p.rows,
      measurements = p.measurements }
    return run(c, clients)
  end
  return scenario
end

return load

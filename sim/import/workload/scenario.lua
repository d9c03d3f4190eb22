-- Writes the part of a scenario that rollouts and incidents share: everything around the steps of its `run` function.
local clusters = require "sim.import.workload.cluster"
local list = require "sim.import.list"
local source = require "sim.import.source"

local literal, put = source.literal, source.put

local SUBJECT_BYTES_MAX = 60
local FLUSH_INTERVAL_MIN_S = 5
local FLUSHES_MAX = 1000 -- Longer scenarios flush less often.

-- luacheck: push no max line length
local TEMPLATE = [[
%sreturn {
  name = "%s",
  about = %s,
  -- The load is made up: this many files at first, then one more at this interval. --set changes it.
  params = { files = 20, every = "%ds", bytes = "64KiB"%s },
  cluster = {
    %s,
  },
  limit = "%dh",
  expect = { lost = 0 }, -- the run fails when more files are lost
  run = function(c)
%s    c:go(function() c:flush{ files = c.params.files, bytes = c.params.bytes } end)
%s  end,
}
]]
-- luacheck: pop

---@class import.Scenario
---@field application string
---@field kind string completes the scenario's name, such as "rollout"
---@field about string
---@field extra_params string? each begins with a comma
---@field span_s integer roughly how long the steps take
---@field cluster import.Cluster
---@field steps string the code in `run`

local scenario = {}

--- Returns the expression for the `config` of a workload's new pods, or nil if that of the cluster is enough.
---@param setup import.Setup
---@return string?
function scenario.own_config(setup)
  return setup.own_settings and ("configs[%s]"):format(literal(setup.container.workload.name))
end

local function settings_table(settings)
  return source.table(list.map(settings, clusters.format_setting))
end

-- Returns a table from node id to the code that `code_of(setup)` returns, without the nodes for which that is nil.
local function by_node(cluster, code_of)
  local fields = {}
  for _, setup in ipairs(cluster.setups) do
    for _, node in ipairs(setup.nodes) do
      put(fields, ('["%s"]'):format(node.id), code_of(setup))
    end
  end
  return source.table(fields)
end

local function cluster_fields(cluster)
  local counts = cluster.node_counts
  local fields = { ("writers = %d, readers = %d%s"):format(counts.writer, counts.reader,
    counts.compactor > 0 and ", compactors = " .. counts.compactor or "") }
  put(fields, "release", literal(cluster.release))
  put(fields, "releases", by_node(cluster, function(setup)
    return setup.release ~= cluster.release and literal(setup.release) or nil
  end))
  for _, key in ipairs { "config", "env" } do
    put(fields, key, settings_table(list.filter(cluster.shared_settings, function(setting)
      return setting.is_variable == (key == "env")
    end)))
  end
  put(fields, "configs", by_node(cluster, scenario.own_config))
  put(fields, "seeds", cluster.seeds and (source.strings(cluster.seeds) or "{}"))
  put(fields, "bootstrap", source.strings(cluster.bootstrap))
  put(fields, "advertise", cluster.advertises_names and '"name"' or nil)
  return table.concat(fields, ",\n    ")
end

local function own_configs(cluster)
  local lines = {}
  for _, setup in ipairs(cluster.setups) do
    if setup.own_settings then
      list.add(lines, scenario.own_config(setup) .. " = " .. settings_table(setup.own_settings))
    end
  end
  return #lines > 0 and "local configs = {}\n" .. table.concat(lines, "\n") .. "\n\n" or ""
end

local function warnings(job)
  local write, result = source.buffer()
  for _, section in ipairs { "severe", "warning" } do
    for _, line in ipairs(job:lines(section)) do write("    c:warn(%s)\n", literal(line)) end
  end
  return result()
end

--- Returns the source of a scenario, without its header comment.
---@param job import.Job
---@param spec import.Scenario
---@return string
function scenario.write(job, spec)
  -- The name of a scenario has only lowercase letters, digits and "-".
  local name = (spec.application:sub(1, SUBJECT_BYTES_MAX) .. "-" .. spec.kind):lower()
    :gsub("%W", "-"):gsub("^%-+", "")
  local flush_interval_s = math.max(spec.span_s // FLUSHES_MAX, FLUSH_INTERVAL_MIN_S)
  local limit_h = spec.span_s // 3600 + 2 -- This leaves at least one hour to spare.
  return TEMPLATE:format(own_configs(spec.cluster), name, literal(spec.about), flush_interval_s,
    spec.extra_params or "", cluster_fields(spec.cluster), limit_h, warnings(job), spec.steps)
end

return scenario

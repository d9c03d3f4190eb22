-- Returns what Kubernetes manifests supply to a user's scenario (--manifests): the set-up that `replisim check` writes
-- into its own scenarios, as data. sim/script/declare/manifests.lua applies it.
local format = require "sim.base.lua.format"
local hardware = require "sim.tools.import.manifest.hardware"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local model = require "sim.tools.import.manifest.model"
local native = require "sim.tools.import.native"
local overrides = require "sim.tools.import.manifest.overrides"
local problems = require "sim.tools.import.problems"
local public = require "sim.tools.import.public"
local read = require "sim.tools.import.manifest.read"
local replacement = require "sim.tools.import.manifest.replacement"
local setting = require "sim.tools.import.manifest.setting"
local steps = require "sim.tools.import.manifest.steps"

local supply = {}

---@class import.Supply
---@field simulated import.Simulated
---@field warnings { text: string, first: boolean }[]
---@field overrides table<string, true> the sets of the run that the import has applied
---@field record table the member `manifests` of a result
---@field settings table<string, table> the configuration keys of each workload
---@field rollout_s integer how long the slowest workload may take to replace its pods, apart from refills
---@field releases table<string, import.Rollout|string> by the name of another release; host.c adds it
---@field digest_with_releases string unlike the digest in `record`, it covers those; host.c adds it

--- The manifests as they are with the image of another release.
---@class import.Rollout
---@field settings table<string, table>
---@field mistakes string[]
---@field warnings string[]
---@field digest string

--- Everything in the manifests that decides the events or the verdict of a run.
---@class import.Simulated
---@field sections table<string, table> the keys of a scenario's `cluster`, `storage` and `network`
---@field workloads { method: string, fields: table, is_replicating: boolean }[] the calls that create the controllers
---@field services operations.Services
---@field volume? { workload: string, bytes: integer, text: string } the smallest one that has a size
---@field mistakes string[] "WORKLOAD CODE" for each mistake with which the pods would not work

--- Returns the value of a Lua expression that the importer has written.
local function evaluate(expression, configs)
  return assert(load("return " .. expression, "=manifests", "t", { configs = configs }))()
end

local function evaluate_all(expressions, configs)
  local values = {}
  for key, expression in pairs(expressions) do values[key] = evaluate(expression, configs) end
  return values
end

local function make_controller(workload, configs, cluster)
  local fields, placement = evaluate_all(steps.fields(workload), configs), workload.placement
  fields.release = workload.exact_release ~= cluster.release and workload.exact_release or nil
  fields.placement = workload.replicas > 0 and placement.pod_nodes or nil
  fields.machines = placement.only_nodes
  return { method = workload.kind:lower(), fields = fields,
    is_replicating = workload.is_replicating }
end

local function find_smallest_volume(workloads)
  return list.sort_by(list.map(workloads, function(workload)
    local bytes = workload.replicas > 0 and workload.volume.bytes
    return bytes and { workload = workload.name, bytes = bytes, text = format.bytes(bytes) }
  end), function(volume) return volume.bytes end)[1]
end

--- The simulation assumes that these mistakes are corrected, so its runs must not pass.
local function list_mistakes(counts)
  local pod_count, texts = counts.writers + counts.readers + counts.compactors, {}
  local function add(workload, code)
    job.append_unique(texts, (workload or "cluster") .. " " .. code, math.huge)
  end
  for _, problem in ipairs(problems.certain) do
    if pod_count > 1 or not problem.spares_one_pod then add(problem.workload, problem.code) end
  end
  for _, item in ipairs(job.unjudged) do
    if item.failure and item.failure.operation == "start" then
      job.note("severe", "%s: %s", item.failure.workload, item.text)
      add(item.failure.workload, item.name)
    end
  end
  table.sort(texts)
  return texts
end

local function simulate(described)
  local configs, workloads = {}, described.workloads
  assert(load(table.concat(described.configs, "\n"), "=manifests", "t", { configs = configs }))()
  local cluster = list.copy(described.counts,
    evaluate_all(steps.by_key(described.cluster_keys), configs))
  cluster.tls = setting.of(workloads[1], "ARC_CLUSTER_TLS_ENABLED").flag or nil
  return {
    sections = { cluster = cluster,
      network = { bandwidth = hardware.NETWORK, window = hardware.WINDOW },
      storage = { read = hardware.DISK, write = hardware.DISK, iops = hardware.IOPS,
        cache = hardware.cache(workloads), capacity = "1000TiB" } },
    workloads = list.map(workloads,
      function(workload) return make_controller(workload, configs, cluster) end),
    services = evaluate(steps.services(workloads)),
    volume = find_smallest_volume(workloads), mistakes = list_mistakes(described.counts),
  }
end

--- Adds a value to `fields` as text, and a table with keys as one field for each of them.
local function flatten(fields, name, member)
  if type(member) ~= "table" then
    fields[name] = tostring(member)
  elseif member[1] or not next(member) then
    fields[name] = native.encode(member):gsub('"', "")
  else
    for key, child in pairs(member) do flatten(fields, name .. "." .. key, child) end
  end
end

--- Returns the texts that a report compares, by "WORKLOAD FIELD" or by the name of a field of the whole cluster.
local function describe_fields(workloads, simulated)
  local fields, cluster = {}, simulated.sections.cluster
  for index, workload in ipairs(workloads) do
    local own = list.copy(simulated.workloads[index].fields,
      { kind = workload.kind, release = workload.version or workload.release })
    own.name, own.nodes, own.placement, own.config = nil, nil, nil, nil
    for _, each in pairs(workload.settings) do
      for key, member in pairs(evaluate(("{ %s }"):format(each.pair or ""))) do
        own[key] = each.is_secret and "(secret)" or member
      end
    end
    for key, member in pairs(own) do flatten(fields, workload.name .. " " .. key, member) end
  end
  local shared = list.copy(simulated.services, { seeds = cluster.seeds, tls = cluster.tls,
    bootstrap = cluster.bootstrap, advertise = cluster.advertise,
    cache = simulated.sections.storage.cache })
  for key, member in pairs(shared) do flatten(fields, key, member) end
  return fields
end

local function list_warnings()
  local warnings = {}
  for _, section in ipairs { "severe", "warning" } do
    for _, note in ipairs(job.notes[section]) do
      table.insert(warnings, { text = job.note_text(note), first = section == "severe" })
    end
  end
  return warnings
end

local function list_settings(workloads)
  local settings = {}
  for _, workload in ipairs(workloads) do
    local own = {}
    for _, each in pairs(workload.settings) do own[#own + 1] = each.pair end
    settings[workload.name] = evaluate(("{ %s }"):format(table.concat(own, ", ")))
  end
  return settings
end

--- Returns the names of the items that are not judged, except the unknown values that --config supplies.
local function list_not_simulated(workloads)
  local is_supplied = {}
  for _, workload in ipairs(workloads) do
    for variable in pairs(workload.overriders) do
      is_supplied[("unknown-value/%s/%s"):format(workload.name, variable)] = true
    end
  end
  return list.map(job.unjudged, function(item) return not is_supplied[item.name] and item.name end)
end

---@return import.Supply
function supply.import()
  local applied, options = overrides.apply(), native.options
  if options.is_rollout then
    options.release, options.release_images = options.other_release, nil
  end
  -- The order of the documents must not change a run.
  local controllers = list.sort_by(read.controllers(), function(each) return each.name end)
  for _, controller in ipairs(controllers) do
    -- A result lists the values of the keys that all nodes share, so a secret one must not be shared.
    for _, one in pairs(controller.setup.settings) do
      one.is_own = one.is_own or not public.may_show(one)
    end
  end
  local described = model.describe(controllers)
  overrides.check()
  local simulated = simulate(described)
  return { simulated = simulated, overrides = applied, warnings = list_warnings(),
    settings = list_settings(described.workloads),
    rollout_s = replacement.estimate(described.workloads).workload_s,
    record = { digest = ("%016x"):format(native.hash(native.encode(simulated))),
      fields = describe_fields(described.workloads, simulated), mistakes = simulated.mistakes,
      not_simulated = list_not_simulated(described.workloads) } }
end

--- Imports the manifests with the release in the option `other_release`.
---@return import.Rollout
function supply.import_for_rollout()
  native.options.is_rollout = true
  local other = supply.import()
  local function text_of(each) return each.text end
  return { settings = other.settings, mistakes = other.simulated.mistakes,
    warnings = list.map(other.warnings, text_of), digest = other.record.digest }
end

return supply

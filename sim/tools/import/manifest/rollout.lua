-- Writes a scenario that rolls out all controllers of the manifests under load, and its summary.
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local model = require "sim.tools.import.manifest.model"
local read = require "sim.tools.import.manifest.read"
local replacement = require "sim.tools.import.manifest.replacement"
local roles = require "sim.tools.import.workload.roles"
local scenario = require "sim.tools.import.workload.scenario"
local steps = require "sim.tools.import.manifest.steps"

local rollout = {}

local TAIL_S = 20
local FILE_BYTES = 65536

-- The waits ignore a node with replication off, although queries on that node miss the other nodes' files.
local CHECK_UNREPLICATED = [[
for _, n in ipairs(%s:pods()) do
  c:check(n:holds_all(), "replication is off, so queries on " .. n.id .. " miss files")
end]]

local function format_steps(workloads, rolled)
  local lines = list.map(workloads,
    function(workload) return steps.controller(workload, steps.fields(workload)) end)
  table.insert(lines, 1, "local sets = {}")
  lines[#lines + 1] = steps.begin(workloads)
  lines[#lines + 1] =
    "-- All workloads roll out together, as with `helm upgrade`. Edit these steps as you like."
  lines[#lines + 1] = steps.rollout(rolled)
  lines[#lines + 1] = ("op:finish(%d)"):format(TAIL_S)
  for _, workload in ipairs(workloads) do
    lines[#lines + 1] = not workload.is_replicating and workload.role ~= "compactor"
      and CHECK_UNREPLICATED:format(steps.set(workload)) or nil
  end
  return (table.concat(lines, "\n"):gsub("[^\n]+", "    %0")) .. "\n"
end

---@return {scenario: string, summary: string}
function rollout.import()
  local controllers, documents = read.controllers()
  local times, replaces_pods = replacement.estimate(controllers), false
  for _, controller in ipairs(controllers) do
    replaces_pods = replaces_pods or controller.replicas > 0 and not controller.is_held
  end
  if not replaces_pods then
    job.refuse("a rollout would replace no pod, because of `partition` or `paused`")
  end
  local cluster = read.cluster(controllers)
  local workloads, rolled = list.map(controllers, model.describe_workload), {}
  for index, controller in ipairs(controllers) do
    rolled[#rolled + 1] = not controller.is_held and workloads[index] or nil
  end
  local application = roles.application_name(controllers[1].name)
  local every_s = scenario.flush_every_s(times.total_s)
  local heading = { application = application, purpose = "rollout", span_s = times.total_s,
    about = ("The pods of %s are replaced under load."):format(application),
    load = ("every = %d, bytes = %d, pieces = %d"):format(every_s, FILE_BYTES,
      steps.pieces(workloads, every_s, every_s)),
    more_params = (", patience = %d"):format(steps.LONGEST_RETRY_S + times.pod_s) }
  return {
    summary = ("%s: %s\n"):format(job.input_name, job.count(#documents, "object"))
      .. job.format_notes(false),
    scenario = ("-- Written by `replisim import-k8s` from %s.\n"):format(job.input_name)
      .. job.format_notes(true) .. steps.REQUIRE .. "\n"
      .. scenario.format(cluster, heading, format_steps(workloads, rolled)),
  }
end

return rollout

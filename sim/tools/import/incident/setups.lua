-- Finds what runs in the pods of each workload: from one of its Pod objects if the input has any, or else from the
-- image that its events name.
local config = require "sim.tools.import.workload.config"
local container = require "sim.tools.import.workload.container"
local image = require "sim.tools.import.workload.image"
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local probe = require "sim.tools.import.workload.probe"
local value = require "sim.tools.import.value"

local setups = {}

local IMAGES_SHOWN_MAX = 5

--- A kubectl table without `-o wide` does not say which container an image is for. In that case only an Arc or replisim
--- image counts as the node's image.
local function is_node_image(workload, known)
  if known.container and workload.container then return known.container == workload.container end
  return image.program(known.name) ~= nil
end

--- Returns the newest image of the node's container, and the first few names.
local function find_images(workload)
  local newest, names = nil, {}
  for _, pod in ipairs(workload.pods) do
    for _, known in ipairs(pod.images) do
      if is_node_image(workload, known) then
        job.append_unique(names, known.name, IMAGES_SHOWN_MAX)
        if not newest or known.time_s > newest.time_s then newest = known end
      end
    end
  end
  return newest, names
end

--- The events of a workload that was not restarted name no image. Assume the image of another workload.
local function borrow_image(workloads, workload)
  for _, other in ipairs(workloads) do
    local known = find_images(other)
    if known then
      table.insert(workload.pods[1].images, { name = known.name, container = workload.container,
        time_s = known.time_s, line = known.line })
      job.note_about("assumed", workload.name,
        "the image is the same as in the other workloads (--pods)")
      return
    end
  end
end

local function read_setup(workload, newest)
  local facts = workload.facts
  if facts and facts.container then
    local pod = native.decode(facts.json) or job.fail(facts, "the pod is nested too deeply")
    return config.read(workload, pod, container.choose(pod, workload.name), facts)
  end
  return config.read(workload, nil, newest and { image = newest.name },
    { file = job.input_name, line = newest and newest.line or 0 })
end

--- Sets the `setup` and the `probe_path` of each workload.
---@param incident table
function setups.read(incident)
  for index, workload in ipairs(incident.workloads) do
    if not workload.facts and not find_images(workload) then
      borrow_image(incident.workloads, workload)
    end
    local newest, names = find_images(workload)
    local setup = read_setup(workload, newest)
    if #names > 1 then
      setup:note("warning", "the pods ran several images (%s), but all are replayed as one release "
        .. "(--release).", job.join(names))
    end
    if not setup.pod and setup.release ~= "current" then
      setup:note("warning", "events do not show the configuration. Replication is assumed to be "
        .. "on, and storage local (--pods).")
    end
    workload.setup, incident.cluster.setups[index] = setup, setup
    -- A pod without a readiness probe is ready while it runs.
    workload.probe_path = setup.pod and not value.has(setup.container, "readinessProbe")
      and "/health" or probe.path(setup, "readinessProbe")
  end
end

return setups

-- Finds out what runs in the pods of each workload: from a Pod object if the input has one, and otherwise from the
-- image that the events name.
local Container = require "sim.import.workload.container"
local configuration = require "sim.import.workload.configuration"
local image = require "sim.import.workload.image"
local list = require "sim.import.list"
local model = require "sim.import.incident.model"
local native = require "sim.import.native"
local pod_template = require "sim.import.workload.pod"
local probe = require "sim.import.workload.probe"
local value = require "sim.import.value"

local IMAGES_SHOWN_MAX = 5

-- A table without `-o wide` does not say which container an image is for. Then only Arc and replisim count.
local function is_of_node(group, pulled)
  if pulled.container and group.container then return pulled.container == group.container end
  return image.program(pulled.name)
end

-- Returns the newest image of the node's container, and the first few distinct names.
local function find_images(group)
  local newest, names = nil, {}
  for _, pod in ipairs(model.pods(group.members)) do
    for _, pulled in ipairs(pod.images) do
      if is_of_node(group, pulled) then
        list.add_distinct(names, pulled.name, IMAGES_SHOWN_MAX)
        if not newest or pulled.time_s > newest.time_s then newest = pulled end
      end
    end
  end
  return newest, names
end

-- The events of a workload that did not restart name no image. It is assumed to run that of the first one that has one.
local function borrow_image(incident, group)
  local lender = list.find(incident.workloads, find_images)
  if not lender then return end
  local pulled = assert(find_images(lender))
  local pod = model.pods(group.members)[1]
  pod.images = list.extend(pod.images, {
    { name = pulled.name, container = group.container, time_s = pulled.time_s, line = pulled.line },
  })
  incident.job:note_about("assumed", group.name,
    "the image is that of the other workloads (--pods)")
end

local function container_of(incident, group, newest_image)
  local job, spec = incident.job, group.spec
  if spec and spec.container then
    local pod = native.pod(spec.number)
    return Container.new(job, group, pod, pod_template.main_container(job, pod, group.name), spec)
  end
  return Container.new(job, group, nil, newest_image and { image = newest_image.name },
    { file = incident.place.file, line = newest_image and newest_image.line })
end

local setups = {}

--- Sets `setup` and `probe_path` of each workload.
---@param incident import.Incident
function setups.read(incident)
  for _, group in ipairs(incident.workloads) do
    if not group.spec and not find_images(group) then borrow_image(incident, group) end
    local newest, names = find_images(group)
    local container = container_of(incident, group, newest)
    group.setup = configuration.read(container)
    if #names > 1 then
      container:note("warning", "the pods ran several images (%s), but all are replayed as one \z
        release (--release).", table.concat(names, ", "))
    end
    if not container.pod and group.setup.release ~= "current" then
      container:note("warning", "events do not show the configuration. Replication is assumed to \z
        be on, and storage local (--pods).")
    end
    -- A pod without a readiness probe is ready while it runs.
    local has_no_probe = container.pod and not value.has(container.spec, "readinessProbe")
    group.probe_path = has_no_probe and "/health" or probe.path(group.setup, "readinessProbe")
  end
end

return setups

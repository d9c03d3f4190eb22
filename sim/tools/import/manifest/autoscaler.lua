-- Reads the HorizontalPodAutoscalers of a workload. The workload is simulated with the fewest replicas that they allow.
local Field = require "sim.tools.import.manifest.field"
local job = require "sim.tools.import.job"
local related = require "sim.tools.import.manifest.related"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"

local autoscaler = {}

--- Sets `replicas` to the autoscaler's minimum, and sets `declared_replicas` and `autoscaler`.
---@param controller table its `replicas` is that of its own manifest
function autoscaler.read(controller)
  local declared = value.has(controller.spec.value, "replicas") and controller.replicas or nil
  for _, document in ipairs(related.find(controller, "HorizontalPodAutoscaler")) do
    local spec = Field.root(document):at("spec")
    if value.text(spec.value, "scaleTargetRef.kind") == controller.kind
      and value.text(spec.value, "scaleTargetRef.name") == controller.name then
      spec:at("scaleTargetRef"):use()
      local minimum = math.max(spec:at("minReplicas"):number(1), 1)
      if controller.autoscaler then
        job.leave_unjudged({ "autoscalers", controller.name }, document,
          "Several autoscalers target %s, so Kubernetes lets none of them scale it.",
          controller.name)
      elseif declared ~= 0 then -- Kubernetes does not scale a workload that has no replicas.
        controller.autoscaler, controller.replicas = document, minimum
        job.note("assumed", "%s has %s, the minimum of its HorizontalPodAutoscaler %s",
          controller.name, job.count(minimum, "pod"), document.name)
      end
    end
  end
  controller.declared_replicas = math.max(declared or 0, controller.replicas)
end

--- Lists what scaling could do beyond the operation "scale". Call this once the pods have roles.
---@param controller table
function autoscaler.check(controller)
  local document, name = controller.autoscaler, controller.name
  local maximum = document and value.at(document.value, "spec.maxReplicas")
  if math.type(maximum) ~= "integer" or maximum <= controller.replicas then return end
  if controller.new_pod.role == "writer"
    or releases.by_name[controller.setup.release].all_nodes_vote then
    job.leave_unjudged({ "autoscaled-voters", name }, document,
      "HorizontalPodAutoscaler %s scales %s, whose pods vote. Each scale-in costs what the \z
      operation \"scale\" shows. Removing several voters at once is not simulated, and can leave \z
      the cluster without a majority.", document.name, name)
  elseif controller.replicas == 1 then
    job.leave_unjudged({ "autoscaled-from-one", name }, document,
      "HorizontalPodAutoscaler %s scales %s up from one pod. It was not checked that further \z
      pods get their own volume, address and node id.", document.name, name)
  end
end

return autoscaler

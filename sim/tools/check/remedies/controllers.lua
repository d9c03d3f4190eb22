-- Remedies for the controllers and their Services.
local releases = require "sim.base.lua.releases"

local controllers = {}

function controllers.update_strategy(site)
  local key = site.workload.kind == "StatefulSet" and "updateStrategy" or "strategy"
  local old = site.spec[key] or {}
  if old.type ~= "Recreate" and ((old.rollingUpdate or {}).maxUnavailable or 1) == 1 then return end
  return { at = "spec." .. key, cause = "A rollout of @ stops several pods at once"
      .. (key == "strategy" and "." or ", if the feature gate MaxUnavailableStatefulSet is on."),
    text = "Set maxUnavailable: 1 in the update strategy of @.",
    spec = { [key] = { type = "RollingUpdate", rollingUpdate = { maxUnavailable = 1 } } } }
end

function controllers.parallel(site)
  if site.workload.kind ~= "StatefulSet" or site.workload.replicas < 2 then return end
  return site.spec.podManagementPolicy ~= "Parallel" and { at = "spec.podManagementPolicy",
    cause = "With OrderedReady, @ starts no pod while an earlier one is not ready.",
    text = "Set podManagementPolicy: Parallel in @.",
    spec = { podManagementPolicy = "Parallel" }, must_recreate = true } or nil
end

function controllers.publish_addresses(site)
  local index = site.workload.headless_service
  if not index or site.model.objects[index].value.spec.publishNotReadyAddresses then return end
  return { object = index, at = "spec.publishNotReadyAddresses",
    cause = "The headless Service of @ lists only ready pods, so starting pods find no peers.",
    text = "Set publishNotReadyAddresses: true in the headless Service of @.",
    caution = "Clients must use another Service, or they reach pods that are not ready.",
    spec = { publishNotReadyAddresses = true } }
end

function controllers.replicas(role, wanted, cause)
  return function(site)
    local count = site.workload.replicas
    if site.workload.role ~= role or count == 0 or count >= wanted then return end
    local index = site.workload.autoscaler
    if index then
      local maximum = site.model.objects[index].value.spec.maxReplicas
      local is_too_low = math.type(maximum) == "integer" and maximum < wanted
      return { object = index, at = "spec.minReplicas",
        cause = "At the minimum of its autoscaler, " .. cause,
        spec = { minReplicas = wanted, maxReplicas = is_too_low and wanted or nil },
        text = ("Set minReplicas%s: %d in the HorizontalPodAutoscaler of @.")
          :format(is_too_low and " and maxReplicas" or "", wanted) }
    end
    return { cause = cause, at = "spec.replicas", spec = { replicas = wanted },
      text = ("Set replicas: %d in @."):format(wanted) }
  end
end

function controllers.voters(site)
  if releases.by_name[site.model.release].only_writers_vote or site.model.pod_count >= 3 then
    return
  end
  return controllers.replicas("reader", 3,
    "@ has fewer than three pods, so the majority needs all of them.")(site)
end

return controllers

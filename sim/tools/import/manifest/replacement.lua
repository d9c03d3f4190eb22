-- Estimates how long the replacement of pods may take, for the waits of all scenarios on Kubernetes manifests. The
-- `replacement_s` of a workload covers its grace period, probes and minReadySeconds (controller.lua).
local replacement = {}

local DAY_S = 86400

--- Returns the seconds for the slowest pod, for all pods of the slowest workload, and for all workloads in turn.
---@param workloads { replicas: integer, replacement_s: integer }[]
---@param start_s_of? fun(workload: table): integer returns the time that a pod also needs for its files
---@return { pod_s: integer, workload_s: integer, total_s: integer }
function replacement.estimate(workloads, start_s_of)
  local times = { pod_s = 0, workload_s = 0, total_s = 0 }
  for _, workload in ipairs(workloads) do
    local pod_s = math.min(workload.replacement_s, DAY_S)
      + (start_s_of and start_s_of(workload) or 0)
    local workload_s = math.min(workload.replicas * pod_s, DAY_S)
    times.pod_s = math.max(times.pod_s, pod_s)
    times.workload_s = math.max(times.workload_s, workload_s)
    times.total_s = times.total_s + workload_s
  end
  return times
end

return replacement

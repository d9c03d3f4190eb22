-- Remedies for where pods run, and for how they are evicted.
local edit = require "sim.preflight.remedies.edit"
local patch = require "sim.preflight.model.patch"

local placement = {}

-- Returns how many evictions a budget allows while all its pods are ready.
local function allowed_evictions(model, index)
  local spec, pods = model.objects[index].value.spec, 0
  for _, workload in ipairs(model.workloads) do
    pods = pods + (workload.budgets[1] == index and workload.replicas or 0)
  end
  local number, percent = tostring(spec.maxUnavailable or spec.minAvailable):match("^(%d*)(%%?)")
  local count = math.ceil((tonumber(number) or 0) * (percent == "" and 100 or pods) / 100)
  return spec.maxUnavailable and count or pods - count
end

function placement.budget(site)
  local workload, index = site.workload, site.workload.budgets[1]
  if index then
    local old = site.model.objects[index].value.spec
    local allowed = allowed_evictions(site.model, index)
    return old.maxUnavailable ~= 1 and allowed ~= 1 and { object = index,
      at = old.minAvailable and "spec.minAvailable" or "spec.maxUnavailable",
      cause = "The PodDisruptionBudget of @ allows "
        .. (allowed < 1 and "no eviction." or allowed .. " evictions at a time."),
      text = "Set maxUnavailable: 1 in the PodDisruptionBudget of @.",
      spec = { maxUnavailable = 1, minAvailable = old.minAvailable and patch.NULL } } or nil
  end
  local namespace = workload.namespace ~= "" and workload.namespace or nil
  return workload.replicas > 1 and { at = "spec.replicas",
    cause = "No PodDisruptionBudget keeps a drain from evicting several pods of @ at once.",
    text = "Give @ a PodDisruptionBudget with maxUnavailable: 1.",
    resource = { apiVersion = "policy/v1", kind = "PodDisruptionBudget",
      metadata = { name = workload.name, namespace = namespace },
      spec = { maxUnavailable = 1, selector = site.spec.selector } } } or nil
end

function placement.anti_affinity(site)
  local key = "requiredDuringSchedulingIgnoredDuringExecution"
  local terms = { table.unpack(((site.pod.affinity or {}).podAntiAffinity or {})[key] or {}) }
  local term = { labelSelector = site.spec.selector, topologyKey = "kubernetes.io/hostname" }
  local has_term = patch.find(terms, "topologyKey", term.topologyKey)
  if has_term or site.workload.replicas < 2 then return end
  terms[#terms + 1] = term
  return { cause = "Several pods of @ can run on one Node.", at = "spec.template.spec.affinity",
    text = "Give @ a required podAntiAffinity by kubernetes.io/hostname.",
    spec = edit.pod_patch { affinity = { podAntiAffinity = { [key] = terms } } } }
end

return placement

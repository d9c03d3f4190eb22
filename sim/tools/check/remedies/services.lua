-- Remedies for Services, the routes to them, NetworkPolicies, DNS and the host of a probe.
local edit = require "sim.tools.check.remedies.edit"
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"

local services = {}

--- Returns the workload's first problem that has one of the codes and passes the test.
local function find_problem(site, codes, test)
  return list.filter(site.model.problems, function(problem)
    return problem.workload == site.workload.name
      and (" " .. codes .. " "):find(" " .. problem.code .. " ", 1, true) and test(problem)
  end)[1]
end

--- Returns the patch that sets the member at `keys`. It repeats a list, which a patch replaces as a whole.
local function patch_at(old, keys, depth, new)
  local key = keys[depth]
  if key == nil then return new end
  local member = patch_at(type(old) == "table" and old[key] or nil, keys, depth + 1, new)
  if type(key) == "string" then return { [key] = member } end
  local copy = table.move(old, 1, #old, 1, {})
  copy[key] = patch.merge(old[key], member)
  return copy
end

--- Returns a row's function that gives the field of a problem its `correction`.
---@param codes string
---@return function
function services.correct(codes)
  return function(site)
    local problem = find_problem(site, codes, function(each) return each.correction ~= nil end)
    if not problem then return nil end
    local object, keys = site.model.objects[problem.object].value, {}
    for key in problem.field:gmatch("[^.]+") do keys[#keys + 1] = tonumber(key, 10) or key end
    keys[#keys + 1] = problem.key
    return { cause = problem.text, object = problem.object, at = problem.field,
      spec = patch_at(object.spec, keys, 2, problem.correction),
      text = ("Set %s: %s in %s%s %s."):format(keys[#keys], problem.correction,
        problem.field == "spec.selector" and "the selector of " or "", object.kind, problem.name) }
  end
end

---@param site preflight.Site
---@return preflight.Proposal?
function services.dns_policy(site)
  local problem = find_problem(site, "no_cluster_dns", function(each) return each.value end)
  return problem and { cause = problem.text, at = "spec.template.spec.dnsPolicy",
    text = ("Set dnsPolicy: %s in @."):format(problem.value),
    spec = edit.pod_patch { dnsPolicy = problem.value } }
end

---@param site preflight.Site
---@return preflight.Proposal?
function services.probe_host(site)
  local fields, first = {}, nil
  for _, name in ipairs { "startupProbe", "readinessProbe", "livenessProbe" } do
    local problem, handler = edit.problem_at(site, "^" .. name .. "%.(%a+)%.host$")
    first, fields[name] = first or problem, problem and { [handler] = { host = patch.NULL } }
  end
  return first and { cause = first.text, at = site.at .. "." .. first.field,
    text = "Remove host from the probes of @.", spec = edit.container_patch(site, fields) }
end

--- Policies add up, so a new one opens what the others block. It restricts no direction that is open now.
---@param site preflight.Site
---@return preflight.Proposal?
function services.network_policy(site)
  local problem = find_problem(site,
    "blocked_peer_port blocked_raft_port blocked_dns blocked_forwarding",
    function(each) return each.peer_port and each.raft_port end)
  local peers = list.map(site.model.workloads, function(workload)
    local selector = site.model.objects[workload.object].value.spec.selector
    return selector and { podSelector = selector }
  end)
  if not problem or #peers < #site.model.workloads then return nil end
  local ports = { { port = problem.peer_port }, { port = problem.raft_port },
    problem.forward_port and { port = problem.forward_port } }
  local dns = { ports = { { port = 53, protocol = "UDP" }, { port = 53, protocol = "TCP" } } }
  local spec = { podSelector = site.spec.selector, policyTypes = {} }
  if problem.limits_ingress then
    spec.ingress, spec.policyTypes[1] = { { from = peers, ports = ports } }, "Ingress"
  end
  if problem.limits_egress then
    spec.egress = { { to = peers, ports = ports }, dns }
    table.insert(spec.policyTypes, "Egress")
  end
  local namespace = site.workload.namespace
  return { cause = problem.text, cause_object = problem.object, at = problem.field,
    text = ("Add a NetworkPolicy that lets the pods of @ connect with their peers%s.")
      :format(problem.limits_egress and " and with DNS" or ""),
    resource = { apiVersion = "networking.k8s.io/v1", kind = "NetworkPolicy", spec = spec,
      metadata = { name = site.workload.name .. "-allow-peers",
        namespace = namespace ~= "" and namespace or nil } } }
end

---@param site preflight.Site
---@return preflight.Proposal?
function services.pods_behind_service(site)
  local problem = find_problem(site, "service_without_pods", function() return true end)
  return problem and { cause = problem.text, at = "spec.replicas", spec = { replicas = 2 },
    text = "Set replicas: 2 in @." }
end

return services

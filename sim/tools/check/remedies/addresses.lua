-- Remedies for the addresses that a node advertises to its peers.
local edit = require "sim.tools.check.remedies.edit"
local patch = require "sim.tools.check.model.patch"
local setting = require "sim.tools.import.manifest.setting"

local addresses = {}

local PEER = { variable = "ARC_CLUSTER_ADVERTISE_ADDR", bound = "ARC_CLUSTER_COORDINATOR_ADDR",
  port = "9100" }
local RAFT = { variable = "ARC_CLUSTER_RAFT_ADVERTISE_ADDR", bound = "ARC_CLUSTER_RAFT_BIND_ADDR",
  port = "9200" }

--- The addresses that each problem affects. The importer stops at a wrong host, so both are rewritten for that.
local AFFECTED = {
  no_raft_address = { RAFT }, wrong_raft_port = { RAFT }, wrong_peer_port = { PEER },
  address_unexpanded = { PEER, RAFT }, address_shared = { PEER, RAFT },
  address_loopback = { PEER, RAFT },
  address_wrong_service = { PEER, RAFT }, address_no_namespace = { PEER, RAFT },
  address_no_svc = { PEER, RAFT }, address_wrong_namespace = { PEER, RAFT },
}

--- Appends the variable that has a field of the pod to `env`, and returns the reference to it. A variable that the
--- container already has for this field is reused. Otherwise the new one gets a name that is not in use.
local function refer(site, env, name, path)
  for _, entry in ipairs(site.container.env or {}) do
    if entry and ((entry.valueFrom or {}).fieldRef or {}).fieldPath == path
      and tostring(entry.name):find("^[%w_]+$") then
      env[#env + 1] = { name = entry.name }
      return ("$(%s)"):format(entry.name)
    end
  end
  while patch.find(site.container.env, "name", name) do name = "MY_" .. name end
  env[#env + 1] = { name = name, valueFrom = { fieldRef = { fieldPath = path } } }
  return ("$(%s)"):format(name)
end

--- Returns the DNS domain of the cluster, as the other addresses of the workload have it.
local function cluster_domain(site)
  local texts = setting.shown(site.workload, PEER.variable) .. " "
    .. setting.shown(site.workload, "ARC_CLUSTER_SEEDS")
  local _, entry = patch.find(site.container.env, "name", PEER.variable)
  local pattern = "%.svc%.([%w.-]+):"
  return texts:match(pattern) or tostring(entry and entry.value):match(pattern) or "cluster.local"
end

--- Returns the host by which peers reach a pod, or nil if a StatefulSet names no Service. The name is fully qualified,
--- because only that form resolves from /etc/hosts before DNS has the pod.
local function pod_host(site, env)
  if site.workload.kind ~= "StatefulSet" then return refer(site, env, "POD_IP", "status.podIP") end
  local service = tostring(site.spec.serviceName or ""):match("^[%l%d-]+$")
  return service and ("%s.%s.%s.svc.%s"):format(refer(site, env, "POD_NAME", "metadata.name"),
    service, refer(site, env, "POD_NAMESPACE", "metadata.namespace"), cluster_domain(site))
end

--- Returns the port on which the node listens, or nil if the input does not show it.
local function bound_port(site, kind)
  if not site.workload.settings[kind.bound] then return kind.port end
  return setting.shown(site.workload, kind.bound):match(":(%d+)$")
end

--- Sets each advertised address that is missing or wrong to the pod's own name and the port on which it listens.
---@param site preflight.Site
---@return preflight.Proposal?
function addresses.advertise(site)
  local first, is_wrong = nil, {}
  for _, problem in ipairs(site.model.problems) do
    local kinds = problem.workload == site.workload.name and AFFECTED[problem.code]
    for _, kind in ipairs(kinds or {}) do
      first = first or problem
      is_wrong[kind] = is_wrong[kind] or problem.variable == kind.variable
        or problem.variable == PEER.variable and site.workload.settings[kind.variable] ~= nil
    end
  end
  local env, texts, variables = {}, {}, {}
  local host = first and pod_host(site, env)
  if not (first and host) then return nil end
  for _, entry in ipairs(env) do
    texts[#texts + 1] = entry.valueFrom
      and ("%s from %s"):format(entry.name, entry.valueFrom.fieldRef.fieldPath)
  end
  for _, kind in ipairs { PEER, RAFT } do
    if is_wrong[kind] then
      local port, old = bound_port(site, kind), setting.of(site.workload, kind.variable)
      if not port or old.source == "command" then return nil end
      env[#env + 1] = edit.assignment(site, kind.variable, host .. ":" .. port).env[1]
      texts[#texts + 1] = ("%s=%s:%s"):format(kind.variable, host, port)
      variables[#variables + 1] = kind.variable
    end
  end
  return { cause = first.text, spec = edit.container_patch(site, { env = env }),
    at = site.at .. ".env." .. (patch.find(site.container.env, "name", first.variable) or ""),
    short_text = ("Set %s in @ to the pod's own address."):format(table.concat(variables, " and ")),
    text = ("In @, set %s."):format(table.concat(texts, ", and then ")) }
end

return addresses

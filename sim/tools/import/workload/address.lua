-- Reads the ports and DNS names in a node's settings. No text quotes an address, which may be secret.
local Setup = require "sim.tools.import.workload.setup"
local job = require "sim.tools.import.job"
local value = require "sim.tools.import.value"

local address = {}

--- The two ports on which peers connect to a node, with the settings that open and announce each.
address.PEER_PORTS = {
  { code = "peer", default = 9100,
    bound = "ARC_CLUSTER_COORDINATOR_ADDR", advertised = "ARC_CLUSTER_ADVERTISE_ADDR" },
  { code = "raft", default = 9200,
    bound = "ARC_CLUSTER_RAFT_BIND_ADDR", advertised = "ARC_CLUSTER_RAFT_ADVERTISE_ADDR" },
}

--- Returns the port in a setting such as "8000" or ":9100". Returns `default` if the setting is
--- unset or comes from an absent source, and 0 if the port is unknown for another reason.
---@param setup import.Setup
---@param variable string
---@param default integer
---@return integer
function address.port(setup, variable, default)
  local text = (setup:nonempty(variable) or { text = "" }).text
  local port = text:match("^.*:(.*)") or text
  local number = not value.contains(port, Setup.POD, Setup.UNKNOWN)
    and tonumber(port:match("^%s*([+-]?%d+)"))
  if not number then return (text == "" or setup:hidden_source(variable)) and default or 0 end
  return math.tointeger(number) or math.maxinteger
end

--- Returns true if a setting such as "localhost" or "127.0.0.1:9100" names a loopback address.
---@param setup import.Setup
---@param variable string
---@return boolean
function address.is_loopback(setup, variable)
  local text = setup:value(variable, "") .. ":"
  return (text:find("^127%.") or text:find("^localhost:") or text:find("^%[?::1[%]:]")) ~= nil
end

--- Returns the number of a port, which may be given by its name in the node's container, or 0.
---@param setup import.Setup
---@param port any
---@return integer
function address.resolve_port(setup, port)
  if type(port) == "string" then
    port = value.at(value.find(value.list(setup.container, "ports"), "name", port), "containerPort")
  end
  return math.type(port) == "integer" and port or 0
end

--- Returns the setting that has the port for clients and probes.
---@param setup import.Setup
---@return string
function address.http_variable(setup)
  return setup.program == "replisim" and "ARC_CLUSTER_CONTROL_ADDR" or "ARC_SERVER_PORT"
end

--- Returns the port for clients and probes, or 0 if it is unknown.
---@param setup import.Setup
---@return integer
function address.http_port(setup)
  return address.port(setup, address.http_variable(setup), setup.program == "arc" and 8000 or 0)
end

--- Returns the number or name of the pods' port to which an entry of a Service's `ports` leads.
---@param entry any
---@return any
function address.target_port(entry)
  local target = value.at(entry, "targetPort")
  return target ~= 0 and target ~= "" and target or value.at(entry, "port")
end

--- Returns true if a sidecar or a process of the host may listen on the pod's address too.
---@param setup import.Setup
---@return boolean
function address.is_shared(setup)
  return #value.list(setup.pod, "spec.containers") > 1
    or value.find(value.list(setup.pod, "spec.initContainers"), "restartPolicy", "Always") ~= nil
    or value.at(setup.pod, "spec.hostNetwork") == true
end

--- Returns why a DNS name does not lead to the namespace of the setup's pods, and whether that is doubtful. The reason
--- completes the code of a problem that begins with address_ or seed_.
---@param setup import.Setup
---@param rest string the part of an address after the Service, such as ".db.svc.cluster.local:9100"
---@return "no_namespace"|"no_svc"|"wrong_namespace"|nil, boolean?
function address.namespace_mistake(setup, rest)
  local label, domain = rest:match("^%.([^.:%s]+)([^:%s]*)")
  local namespace = setup.workload.namespace
  if not label or value.contains(label .. domain, Setup.UNKNOWN) then return nil end
  if label == "svc" then return "no_namespace" end
  -- Any other domain may be served by a DNS server outside the cluster.
  local is_other = domain ~= "" and not value.starts_with(domain .. ".", ".svc.")
  if value.starts_with(domain, ".cluster.local") or is_other and label == namespace then
    return "no_svc", not value.starts_with(domain, ".cluster.local")
  elseif namespace ~= "" and label ~= namespace then
    return "wrong_namespace", is_other
  elseif namespace == "" and label ~= "default" then
    job.note_about("assumed", setup.workload.name,
      "the pods run in the namespace that their addresses name, since the manifests set none")
  end
  if not is_other and #domain > #".svc." and not domain:find("^%.svc%.cluster%.local%.?$") then
    setup:doubt("dns-domain", nil, "the DNS domain in an address is not "
      .. "cluster.local. The simulation assumes that it is the domain of your cluster.")
  end
end

return address

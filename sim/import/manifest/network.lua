-- Finds NetworkPolicies that close a port which peers need. The sources and destinations of their rules are not
-- evaluated, and the simulated network is always open.
local Field = require "sim.import.manifest.field"
local address = require "sim.import.workload.address"
local job = require "sim.import.job"
local list = require "sim.base.lua.list"
local related = require "sim.import.manifest.related"
local value = require "sim.import.value"

local network = {}

--- Without `policyTypes`, a policy restricts ingress, and also egress if it has egress rules.
local function restricts(spec, direction)
  local types = value.list(spec, "policyTypes")
  if #types == 0 then return direction == "ingress" or #value.list(spec, direction) > 0 end
  for _, name in ipairs(types) do
    if value.string(name):lower() == direction then return true end
  end
  return false
end

local function covers_port(setup, entry, direction, port)
  local first, last = value.at(entry, "port"), value.at(entry, "endPort")
  if value.has(entry, "protocol") and value.text(entry, "protocol") ~= "TCP" then return false end
  if type(first) == "string" then
    -- The destination pod defines the name, so in an egress rule it may mean any port.
    local number = address.resolve_port(setup, first)
    return number == port or number == 0 and direction == "egress"
  end
  return type(first) ~= "number" or first <= port and port <= (tonumber(last) or first)
end

--- Returns the first policy that restricts the direction, or nil if any policy allows the port.
local function find_blocking(setup, policies, direction, port)
  local blocking
  for _, policy in ipairs(policies) do
    local spec = policy.value.spec
    if restricts(spec, direction) then
      blocking = blocking or policy
      for _, rule in ipairs(value.list(spec, direction)) do
        local entries = value.list(rule, "ports")
        for _, entry in ipairs(entries) do
          if covers_port(setup, entry, direction, port) then return nil end
        end
        if #entries == 0 then return nil end
      end
    end
  end
  return blocking
end

---@param controller table
function network.check(controller)
  local setup = controller.setup
  local policies = list.map(related.find(controller, "NetworkPolicy"), function(policy)
    local selector = value.at(policy.value, "spec.podSelector")
    return (selector == nil or related.selects(selector, controller)) and policy
  end)
  if #policies == 0 then return end
  for _, policy in ipairs(policies) do Field.root(policy):at("spec"):use() end
  for _, direction in ipairs { "ingress", "egress" } do
    for _, kind in ipairs(address.PEER_PORTS) do
      local port = address.port(setup, kind.bound, kind.default)
      local policy = port ~= 0 and find_blocking(setup, policies, direction, port)
      if policy then
        setup:problem(("blocked_%s_port"):format(kind.code), { name = policy.name,
          direction = direction, field = "spec.podSelector", object = policy.number,
          depends_on = kind.bound, is_doubtful = setup:may_differ(kind.bound) })
        return
      end
    end
  end
  setup:note("warning", "NetworkPolicy %s was checked only for the peer and Raft ports. The "
    .. "simulation assumes that its rules admit all pods of the cluster, the clients and DNS.",
    job.join(list.map(policies, function(policy) return policy.name end)))
end

return network

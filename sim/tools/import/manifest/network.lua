-- Evaluates the NetworkPolicies for the connections that the cluster needs: between its pods, to DNS, and from clients.
-- The simulated network is always open.
local Field = require "sim.tools.import.manifest.field"
local Setup = require "sim.tools.import.workload.setup"
local address = require "sim.tools.import.workload.address"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local related = require "sim.tools.import.manifest.related"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"
local versions = require "sim.tools.import.workload.versions"

local network = {}

-- These outcomes are ordered, so that math.max gives the union of rules and math.min their intersection.
local CLOSED = 0 -- no rule has the port
local BLOCKED = 1 -- no rule with the port has the other end
local UNKNOWN, ALLOWED = 2, 3

local WORKLOADS_MAX = 32 -- each pair of workloads is evaluated
local NAME_LABEL = "kubernetes.io/metadata.name"

local function as_pods(labels, namespace)
  return { namespace = namespace,
    document = { value = { spec = { template = { metadata = { labels = labels } } } } } }
end

local function label(key, text)
  local labels = value.new_map()
  value.put(labels, key, text)
  return labels
end

local KUBE_DNS = as_pods(label("k8s-app", "kube-dns"), "kube-system")

local function selector_keys(selector)
  local keys = list.map(value.list(selector, "matchExpressions"),
    function(expression) return value.text(expression, "key") end)
  for _, key in ipairs(json.keys(value.map(selector, "matchLabels"))) do keys[#keys + 1] = key end
  return keys
end

local function match_pods(selector, pods)
  for _, key in ipairs(selector_keys(selector)) do
    -- A StatefulSet gives each pod further labels, and those of DNS vary with the distribution.
    if value.contains(key, "kubernetes.io/pod-") or pods == KUBE_DNS and key ~= "k8s-app" then
      return UNKNOWN
    end
  end
  return (selector == nil or related.selects(selector, pods)) and ALLOWED or BLOCKED
end

--- The only label of a namespace that is known is its name.
local function match_namespace(selector, pods)
  local keys = selector_keys(selector)
  if #keys == 0 then return ALLOWED end
  if #list.filter(keys, function(key) return key ~= NAME_LABEL end) > 0 then return UNKNOWN end
  if pods.namespace ~= "" then
    local namespace = as_pods(label(NAME_LABEL, pods.namespace))
    return related.selects(selector, namespace) and ALLOWED or BLOCKED
  end
  return value.map(selector, "matchLabels")[NAME_LABEL] == "kube-system" and BLOCKED or UNKNOWN
end

--- Returns whether an entry of `from` or `to` includes the pods. Some network plugins match no pod with an ipBlock.
local function match_peer(peer, pods)
  if value.has(peer, "ipBlock") then return UNKNOWN end
  local namespaces = value.at(peer, "namespaceSelector")
  return math.min(match_pods(value.at(peer, "podSelector"), pods),
    namespaces and match_namespace(namespaces, pods) or pods == KUBE_DNS and BLOCKED or ALLOWED)
end

--- Without `policyTypes`, a policy restricts ingress, and also egress if it has egress rules.
local function restricts(spec, direction)
  local types = value.list(spec, "policyTypes")
  if #types == 0 then return direction == "ingress" or #value.list(spec, direction) > 0 end
  for _, name in ipairs(types) do
    if value.string(name):lower() == direction then return true end
  end
  return false
end

--- A port of the destination.
---@class import.Port
---@field number integer
---@field protocol? string TCP by default
---@field setup? import.Setup its container defines the names of ports
---@field name? string the name, if there is no setup

local function covers_port(rule, port)
  local entries = value.list(rule, "ports")
  for _, entry in ipairs(entries) do
    local first, last = value.at(entry, "port"), value.at(entry, "endPort")
    if type(first) == "string" then
      first = port.setup and address.resolve_port(port.setup, first)
        or first == port.name and port.number or 0
    end
    local has_number = type(first) ~= "number"
      or first <= port.number and port.number <= (tonumber(last) or first)
    if has_number and (value.at(entry, "protocol") or "TCP") == (port.protocol or "TCP") then
      return true
    end
  end
  return #entries == 0
end

--- Returns the outcome of the policies of one direction. `match` gets each entry of `from` or `to`.
local function evaluate(policies, direction, port, match)
  local outcome = policies[direction][1] and CLOSED or ALLOWED
  for _, policy in ipairs(policies[direction]) do
    for _, rule in ipairs(value.list(policy.value.spec, direction)) do
      local peers = value.list(rule, direction == "ingress" and "from" or "to")
      if covers_port(rule, port) then
        if #peers == 0 then return ALLOWED end
        for _, peer in ipairs(peers) do outcome = math.max(outcome, match(peer)) end
      end
    end
  end
  return outcome
end

--- Returns the policies that select the controller's pods, by the direction that they restrict.
local function find_policies(controller)
  local policies = { ingress = {}, egress = {} }
  for _, policy in ipairs(related.find(controller, "NetworkPolicy")) do
    local outcome = match_pods(value.at(policy.value, "spec.podSelector"), controller)
    if outcome == UNKNOWN then
      job.leave_unjudged({ "network-policy", policy.name }, policy,
        "NetworkPolicy %s selects single pods, and was not evaluated.", policy.name)
      policies.may_block = true
    elseif outcome == ALLOWED then
      Field.root(policy):at("spec"):use()
      for direction, found in pairs(policies) do
        found[#found + 1] = restricts(policy.value.spec, direction) and policy or nil
      end
    end
  end
  return policies
end

local function public_port(setup, kind)
  local port = address.port(setup, kind.bound, kind.default)
  return port ~= 0 and setup:may_show(kind.bound) and port or nil
end

--- Returns true if the controller's version forwards writes from a standby writer to the primary.
local function forwards_writes(setup)
  return setup.release ~= nil and releases.ingest(setup.release).fences_writes
end

--- Returns true if the problem is certain. Its further fields tell a remedy what a new policy must allow.
local function report(controller, policies, direction, code, problem)
  local setup, policy = controller.setup, policies[direction][1]
  problem.name, problem.object, problem.field = policy.name, policy.number, "spec.podSelector"
  problem.direction, policies.may_block = direction, true
  problem.is_doubtful = problem.is_doubtful or value.at(setup.pod, "spec.hostNetwork") == true
  problem.limits_ingress, problem.limits_egress = #policies.ingress > 0, #policies.egress > 0
  problem.peer_port = public_port(setup, address.PEER_PORTS[1])
  problem.raft_port = public_port(setup, address.PEER_PORTS[2])
  problem.forward_port = forwards_writes(setup)
    and public_port(setup, { bound = address.http_variable(setup), default = 8000 }) or nil
  setup:problem(code, problem)
  return not problem.is_doubtful
end

local function leave_unjudged(controller, policies, direction, subject, text)
  local policy = policies[direction][1]
  local item = job.leave_unjudged({ "network-policy", controller.name, subject }, policy,
    "NetworkPolicy %s restricts the %s of %s. %s", policy.name, direction, controller.name, text)
  for _, each in ipairs(policies[direction]) do job.tie(item, each.value.spec) end
  policies.may_block = true
end

local function has_writer(controller)
  return value.find(controller.setup.nodes, "role", "writer") ~= nil
end

--- Every pod joins and pulls through the writers' peer port, and a writer that leads sends its log to every pod.
--- Arc's followers answer on that connection, but those of replisim open their own.
local function is_essential(kind, source, target)
  if kind.code == "peer" then return has_writer(target) end
  return has_writer(source)
    or has_writer(target) and not releases.by_name[source.setup.release].is_arc
end

--- Stops at the first certain problem, which it reports by returning true.
local function check_peers(controller, policies, controllers, direction)
  for _, kind in ipairs(address.PEER_PORTS) do
    for _, other in ipairs(controllers) do
      local source, target = other, controller
      if direction == "egress" then source, target = controller, other end
      local port = { setup = target.setup,
        number = address.port(target.setup, kind.bound, kind.default) }
      local outcome = evaluate(policies, direction, port,
        function(peer) return match_peer(peer, other) end)
      if outcome ~= ALLOWED and port.number == 0 then outcome = UNKNOWN end
      if outcome == CLOSED or outcome == BLOCKED and is_essential(kind, source, target) then
        if report(controller, policies, direction, ("blocked_%s_port"):format(kind.code),
          { depends_on = kind.bound, is_doubtful = target.setup:may_differ(kind.bound) }) then
          return true
        end
      elseif outcome ~= ALLOWED then
        leave_unjudged(controller, policies, direction, "peers",
          ("It may block connections with %s, which the simulation allows."):format(other.name))
      end
    end
  end
  return false
end

--- A standby writer forwards each write to the primary's HTTP port. Returns true after reporting that it cannot.
local function check_forwarding(controller, policies, controllers, direction)
  for _, other in ipairs(controllers) do
    local source, target = other, controller
    if direction == "egress" then source, target = controller, other end
    if has_writer(source) and has_writer(target) and forwards_writes(source.setup)
      and (other ~= controller or controller.replicas > 1) then
      local port = { setup = target.setup, number = address.http_port(target.setup) }
      local outcome = evaluate(policies, direction, port,
        function(peer) return match_peer(peer, other) end)
      if outcome ~= ALLOWED then
        report(controller, policies, direction, "blocked_forwarding", {
          is_doubtful = outcome == UNKNOWN or port.number == 0
            or target.setup:may_differ(address.http_variable(target.setup)) })
        return true
      end
    end
  end
  return false
end

local function uses_names(setup)
  for _, variable in ipairs { "ARC_CLUSTER_SEEDS", "ARC_CLUSTER_ADVERTISE_ADDR" } do
    local setting = setup:nonempty(variable)
    if setting and setting.text:find("[g-z" .. Setup.POD .. "]") then return true end
  end
  return false
end

--- A cluster may run DNS under other labels, in another namespace, or on port 5353.
local function check_dns(controller, policies)
  local outcome = evaluate(policies, "egress", { number = 53, protocol = "UDP", name = "dns" },
    function(peer) return match_peer(peer, KUBE_DNS) end)
  local function is_elsewhere(peer)
    local namespace = value.map(peer, "namespaceSelector.matchLabels")[NAME_LABEL]
    local name = value.map(peer, "podSelector.matchLabels")["k8s-app"]
    return value.has(peer, "namespaceSelector")
      and value.contains(value.string(namespace) .. value.string(name), "dns")
      and UNKNOWN or BLOCKED
  end
  for _, number in ipairs(outcome < UNKNOWN and { 53, 5353 } or {}) do
    outcome = math.max(outcome, math.min(UNKNOWN,
      evaluate(policies, "egress", { number = number, protocol = "UDP" }, is_elsewhere)))
  end
  if outcome == UNKNOWN then
    leave_unjudged(controller, policies, "egress", "dns",
      "The input does not show that it allows the cluster's DNS.")
  elseif outcome ~= ALLOWED then
    report(controller, policies, "egress", "blocked_dns",
      { is_doubtful = not uses_names(controller.setup) })
  end
end

--- Arc's main function verifies a license key with its maker's server at each start.
local function needs_license_server(setup)
  return setup.program == "arc" and setup:nonempty("ARC_LICENSE_KEY")
    and not setup:nonempty("ARC_LICENSE_FILE_PATH")
end

local function check_license_server(controller, policies)
  local function is_outside(peer) return value.has(peer, "ipBlock") and ALLOWED or BLOCKED end
  if needs_license_server(controller.setup)
    and evaluate(policies, "egress", { number = 443 }, is_outside) ~= ALLOWED then
    leave_unjudged(controller, policies, "egress", "license", "It blocks HTTPS to Arc's license \z
      server, without which a pod that has no cached license forms no cluster.")
  end
end

--- Any source counts as a client, except a selector of the cluster's own pods that selects no others of the input.
local function check_client_port(controller, policies, controllers)
  local setup, is_own = controller.setup, {}
  for _, each in ipairs(controllers) do is_own[each.document] = true end
  local function is_client(peer)
    local selector, has_own, has_other = value.at(peer, "podSelector"), false, false
    if #selector_keys(selector) == 0 then return ALLOWED end
    related.any_selected(controller, selector, function(document)
      local is_selected = related.selects(selector, { document = document })
      has_own = has_own or is_selected and is_own[document]
      has_other = is_selected and not is_own[document]
      return has_other
    end)
    return has_own and not has_other and BLOCKED or ALLOWED
  end
  local port = { number = address.http_port(setup), setup = setup }
  if controller.new_pod.role ~= "compactor"
    and evaluate(policies, "ingress", port, is_client) ~= ALLOWED then
    report(controller, policies, "ingress", "blocked_clients", {
      is_doubtful = not (controller.query_routes or controller.write_routes) or port.number == 0
        or address.is_shared(setup) or setup:may_differ(address.http_variable(setup)) })
  end
end

--- Call this after services.route. With too many workloads, the policies stay unused, and are therefore not judged.
---@param controllers table[]
function network.check(controllers)
  local running = list.filter(controllers, function(controller) return controller.replicas > 0 end)
  for _, controller in ipairs(#running <= WORKLOADS_MAX and running or {}) do
    local policies = find_policies(controller)
    controller.policies = policies
    if not (controller.setup.is_standalone or check_peers(controller, policies, running, "ingress")
      or check_peers(controller, policies, running, "egress")) then
      check_dns(controller, policies)
      if not check_forwarding(controller, policies, running, "ingress") then
        check_forwarding(controller, policies, running, "egress")
      end
    end
    check_license_server(controller, policies)
    check_client_port(controller, policies, controllers)
  end
end

-- Policies that provably block nothing

--- The kinds of item for programs and settings whose connections are unknown, by the direction that they may need.
local UNKNOWN_TRAFFIC = { ingress = value.set_of "sidecar script absent-source",
  egress = value.set_of "sidecar script absent-source init-container hook probe setting" }

local function has_unknown_traffic(setup, direction)
  for _, item in ipairs(job.unjudged) do
    local kind, workload, field = item.name:match("^([^/]*)/?([^/]*)/?(.*)")
    -- An annotation of the pod may inject a proxy.
    local is_unknown = UNKNOWN_TRAFFIC[direction][kind] or field:find("^template%.metadata%.")
    if is_unknown and workload == setup.workload.name then return true end
  end
  return direction == "egress" and list.filter(setup.ignored, function(setting)
    return value.contains(setting.variable, "_S3_", "_AZURE_", "_GCS_", "ENDPOINT", "URL", "PROXY")
  end)[1] ~= nil
end

--- Clients can be anywhere, so each port but those of the peers must be open to every source.
local function admits_clients(setup, policies)
  local ports = list.map(value.list(setup.container, "ports"), function(entry)
    return { number = value.at(entry, "containerPort"), protocol = value.at(entry, "protocol") }
  end)
  for _, kind in ipairs(address.PEER_PORTS) do
    local number = address.port(setup, kind.bound, kind.default)
    ports = list.filter(ports, function(port) return port.number ~= number end)
  end
  for _, number in ipairs { address.http_port(setup), versions.flight_sql_port(setup) } do
    ports[#ports + 1] = { number = number }
  end
  return not list.filter(ports, function(port)
    port.setup = setup
    return not math.type(port.number) or port.number == 0
      or evaluate(policies, "ingress", port, function() return BLOCKED end) ~= ALLOWED
  end)[1]
end

--- Any pod may forward a request to the HTTP port of another.
local function reaches_servers(setup, policies, controllers)
  for _, other in ipairs(controllers) do
    local port = { number = address.http_port(other.setup), setup = other.setup }
    local function is_other(peer) return match_peer(peer, other) end
    if evaluate(policies, "egress", port, is_other) ~= ALLOWED then return false end
  end
  local function is_internet(peer)
    return value.text(peer, "ipBlock.cidr") == "0.0.0.0/0"
      and not value.has(peer, "ipBlock.except") and ALLOWED or BLOCKED
  end
  return not needs_license_server(setup)
    or evaluate(policies, "egress", { number = 443 }, is_internet) == ALLOWED
end

local function has_all_connections(controller, controllers)
  local setup, policies = controller.setup, controller.policies
  if not policies or policies.may_block then return false end
  if setup.is_standalone or not setup.program then return false end
  for _, direction in ipairs { "ingress", "egress" } do
    if policies[direction][1] and has_unknown_traffic(setup, direction) then return false end
  end
  return (not policies.ingress[1] or admits_clients(setup, policies))
    and reaches_servers(setup, policies, controllers)
end

--- Sets `blocks_nothing` in the policies that select only pods of the cluster, if all policies together allow every
--- connection of those pods. Call this when all items that are not judged are known.
---@param controllers table[]
function network.mark_harmless(controllers)
  local is_own = {}
  local running = list.filter(controllers, function(controller) return controller.replicas > 0 end)
  for _, controller in ipairs(running) do
    if not has_all_connections(controller, running) then return end
    is_own[controller.document] = true
  end
  for _, controller in ipairs(running) do
    local policies = controller.policies
    for _, policy in ipairs(list.extend(list.copy(policies.ingress), policies.egress)) do
      local selector = value.at(policy.value, "spec.podSelector")
      local function is_other(document)
        return not is_own[document] and related.selects(selector, { document = document })
      end
      policy.blocks_nothing = match_pods(selector, as_pods(value.new_map())) == BLOCKED
        and not related.any_selected(controller, selector, is_other)
    end
  end
end

return network

-- Maps the probes and the preStop hook of a container to those of a simulated pod.
local Setup = require "sim.tools.import.workload.setup"
local address = require "sim.tools.import.workload.address"
local limits = require "sim.tools.import.workload.limits"
local native = require "sim.tools.import.native"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"

local probe = {}

local CONTROL_ADDRESS = "ARC_CLUSTER_CONTROL_ADDR"
local PEER, RAFT = table.unpack(address.PEER_PORTS)
local SIMULATED_PATHS = value.set_of "/readyz /healthz /ready /health"

-- A probe that kills sooner than this is not judged. These are estimates, because a simulated process starts at once
-- and never stalls. Arc opens its query engine, verifies its license and replays its log before it listens.
local START_S = { arc = 15, replisim = 3 }
local STALL_S = 5

-- Maps Arc's HTTP routes to the simulated probe paths.
local ARC_ROUTES = {
  { glob = "/ready", path = "/ready" },
  { glob = "/health", path = "/health" },
  { glob = "/metrics", path = "/health", is_metrics = true },
  { glob = "/api/v1/metrics*", path = "/health", is_metrics = true },
  { glob = "/ready/write", path = "/ready", warning = "succeeds only on the primary writer" },
  { glob = "/api/*", path = "/health",
    warning = "requests a route of Arc's API, which may need a token or refuse queries" },
}

local function word_text(word)
  return math.type(word) == "integer" and tostring(word) or value.string(word)
end

--- Returns the path of `httpGet`, or that of the first URL in `exec`, without its query, or nil.
local function request_path(spec)
  local path = value.has(spec, "httpGet") and value.text(spec, "httpGet.path") or nil
  for _, word in ipairs(value.list(spec, "exec.command")) do
    local text = word_text(word)
    path = path or text:match("://[^/ ]*(.*)") or text:match("localhost:[^/ ]*(.*)")
      or text:match("127%.0%.0%.1:[^/ ]*(.*)")
  end
  return path and Setup.clean_path(path:match("^[^? \n\"';|&)]*"))
end

--- Returns true if the probe may reach something other than the node: a sidecar, or another host.
local function may_reach_other_server(setup, handler)
  local port = address.resolve_port(setup, value.at(handler, "port"))
  if value.text(handler, "host") ~= "" then return true end
  if setup.program == "replisim" and port ~= 0
    and port == address.port(setup, CONTROL_ADDRESS, 9300) then
    return false
  end
  return address.is_shared(setup)
end

local function check_scheme(setup, name, handler)
  local variable = "ARC_SERVER_TLS_ENABLED"
  local has_tls = setup:is_on(variable)
  if (value.text(handler, "scheme") == "HTTPS") ~= has_tls
    and (setup:value(variable) or not setup:nonempty(variable)) then
    setup:problem("probe_scheme", { probe = name, field = name .. ".httpGet.scheme",
      value = has_tls and "HTTPS" or "HTTP", depends_on = variable,
      is_doubtful = setup:may_differ(variable) })
  end
end

--- The kubelet connects to the pod's address, so it cannot reach a node that listens on loopback, as is the default.
local function check_control_address(setup, handler)
  if not setup:nonempty(CONTROL_ADDRESS) or address.is_loopback(setup, CONTROL_ADDRESS) then
    setup:problem("probe_on_loopback", { variable = CONTROL_ADDRESS, depends_on = CONTROL_ADDRESS,
      is_doubtful = setup:may_differ(CONTROL_ADDRESS) or may_reach_other_server(setup, handler) })
  end
end

local function may_be_peer_port(setup, port)
  local peer_port = address.port(setup, PEER.bound, PEER.default)
  local raft_port = address.port(setup, RAFT.bound, RAFT.default)
  return port == peer_port or port == raft_port or peer_port == 0 or raft_port == 0
end

--- The kubelet resolves `host` on its own Node, and neither program serves gRPC.
local function check_handler(setup, name, spec)
  for _, kind in ipairs { "httpGet", "tcpSocket" } do
    local host = value.text(spec, kind .. ".host")
    if (host == "localhost" or host == "::1" or host:find("^127%."))
      and value.at(setup.pod, "spec.hostNetwork") ~= true then
      setup:problem("probe_host", { probe = name, field = ("%s.%s.host"):format(name, kind) })
    end
  end
  if value.has(spec, "grpc") and setup.program then
    setup:problem("probe_grpc", { probe = name, field = name .. ".grpc",
      is_doubtful = may_reach_other_server(setup, spec.grpc) })
  end
end

local function check_address(setup, name, spec)
  local is_http, is_arc = value.has(spec, "httpGet"), setup.program == "arc"
  local kind = is_http and "httpGet" or "tcpSocket"
  local handler = value.at(spec, kind)
  local given = value.at(handler, "port")
  local port = address.resolve_port(setup, given)
  local variable = is_arc and "ARC_SERVER_PORT" or CONTROL_ADDRESS
  local own_port = address.port(setup, variable, is_arc and 8000 or 0)
  local source = setup:hidden_source(variable)
  local is_secret = setup:value(variable) and not setup:may_show(variable)
  local shown_port = not is_secret and tostring(own_port) or nil
  local needs_http_port = is_http or not may_be_peer_port(setup, port)
  local problem = { probe = name, field = ("%s.%s.port"):format(name, kind), port = shown_port,
    value = own_port ~= 0 and not setup.absent_sources[variable] and shown_port or nil }
  if type(given) == "string" and not given:find("%D") then
    setup:problem("probe_quoted_port", problem)
  elseif type(given) == "string" and port == 0 then
    -- The kubelet discards the result of such a probe, so a livenessProbe kills nothing.
    problem.name, problem.is_doubtful = native.printable(given), name == "livenessProbe"
    setup:problem("probe_unknown_port", problem)
  elseif port ~= 0 and own_port ~= 0 and port ~= own_port and needs_http_port then
    problem.is_doubtful = setup:may_differ(variable) or may_reach_other_server(setup, handler)
      or not is_http and (setup:may_differ(PEER.bound) or setup:may_differ(RAFT.bound))
    if source then
      setup:doubt("probe-port", name,
        "the %s uses port %d, but %s HTTP port is %s unless %s changes it "
        .. "(%s). A probe on the wrong port always fails. The simulation assumes that the port "
        .. "is right.", name, port, is_arc and "Arc's" or "the node's", shown_port or "another",
        source, variable)
      if is_arc and is_http then check_scheme(setup, name, handler) end
    elseif is_arc then
      setup:problem(is_secret and "probe_arc_secret_port" or "probe_arc_port", problem)
    else
      setup:problem(is_secret and "probe_node_secret_port" or "probe_node_port", problem)
    end
  elseif is_arc and is_http and port == own_port then
    check_scheme(setup, name, handler)
  elseif handler ~= nil and needs_http_port and setup:runs_replisim_node() then
    check_control_address(setup, handler)
    if value.text(handler, "scheme") == "HTTPS" then
      setup:problem("probe_node_scheme", { probe = name, field = name .. ".httpGet.scheme",
        value = "HTTP", is_doubtful = may_reach_other_server(setup, handler) })
    end
  end
end

--- Lists a probe that would kill a real process while it starts, or during a short stall.
local function check_timing(setup, name, spec)
  local start_s = limits.start_allowance_s(setup.container) or math.huge
  local stall_s = limits.of_probe(spec, "timeoutSeconds")
    + (limits.of_probe(spec, "failureThreshold") - 1) * limits.of_probe(spec, "periodSeconds")
  local guards_start = name == "startupProbe" or not value.has(setup.container, "startupProbe")
  local effect = guards_start and start_s < (START_S[setup.program] or 0)
      and ("needs %d s to start"):format(start_s + 1)
    or name == "livenessProbe" and stall_s < STALL_S and ("stalls for %d s"):format(stall_s)
  if effect and name ~= "readinessProbe" then
    setup:leave_unjudged("probe-timing", name,
      "The %s of %s can kill a process that %s. A simulated process starts at once and never \z
      stalls. Raise failureThreshold.", name, setup.workload.name, effect)
  end
end

--- Returns true if a pod of the workload cannot be the primary writer. A standalone node counts as its own primary.
local function has_other_than_primary(setup)
  local primary_count = (setup.role or "writer") == "writer" and 1 or 0
  return not setup.is_standalone and setup.workload.replicas > primary_count
end

--- Where the routes of metrics need a token, a probe without one gets the status 401.
local function check_metrics_route(setup, name, spec)
  if setup.exact_release and releases.ingest(setup.exact_release).guards_metrics
    and not setup:is_off("ARC_AUTH_ENABLED") then
    local is_public = value.find(setup.ignored, "variable", "ARC_AUTH_METRICS_PUBLIC")
    if not (is_public and native.parse_flag(is_public.text)) then
      setup:problem("probe_needs_token", { probe = name, path = "/health",
        is_doubtful = value.has(spec, "httpGet.httpHeaders") or not value.has(spec, "httpGet")
          or setup:may_differ("ARC_AUTH_ENABLED") })
    end
  end
end

--- The result is never /readyz, because no Arc route waits for catch-up.
local function simulated_arc_path(setup, name, spec, path)
  if not path and not value.has(spec, "grpc") then
    setup:note("assumed", "the %s succeeds while the process runs, like /health", name)
    return "/health"
  end
  local meant = name == "readinessProbe" and "/ready" or "/health"
  if path == "/ready/write" and setup.exact_release then
    local code = not releases.ingest(setup.exact_release).has_ready_write and "probe_arc_path"
      or has_other_than_primary(setup) and "probe_primary_only"
    if code then setup:problem(code, { probe = name, path = meant }) end
    return (code or setup.is_standalone) and meant or path
  end
  if path == "/ready/read" and setup.exact_release
    and releases.ingest(setup.exact_release).has_ready_read then
    return path
  end
  for _, route in ipairs(ARC_ROUTES) do
    if path and native.matches(route.glob, path) then
      if route.is_metrics then check_metrics_route(setup, name, spec) end
      if route.warning then
        setup:doubt("probe-route", name, "the %s %s. It is simulated as %s.", name,
          route.warning, route.path)
      end
      return route.path
    end
  end
  setup:problem("probe_arc_path", { probe = name, path = meant })
  return meant
end

--- Checks a probe of the container, and returns the HTTP path that simulates it.
---@param setup import.Setup
---@param name string such as "readinessProbe"
---@return string
function probe.path(setup, name)
  if not setup.pod then return setup.release == "current" and "/readyz" or "/ready" end
  local spec, is_readiness = value.at(setup.container, name), name == "readinessProbe"
  local path = request_path(spec)
  check_handler(setup, name, spec)
  check_address(setup, name, spec)
  check_timing(setup, name, spec)
  if setup.program == "arc" then return simulated_arc_path(setup, name, spec, path) end
  if path and not value.contains(value.text(spec, "httpGet.path"), "?") then
    if SIMULATED_PATHS[path] then
      return not is_readiness and path == "/health" and "/healthz" or path
    elseif setup.program == "replisim" and (path == "/metrics" or path == "/status") then
      return "/healthz"
    elseif setup.program == "replisim" then
      local meant = is_readiness and "/readyz" or "/healthz"
      setup:problem("probe_node_path",
        { probe = name, path = meant, is_doubtful = may_reach_other_server(setup, spec.httpGet) })
      return meant
    end
  end
  local needs_ready = not value.has(spec, "tcpSocket")
    and (is_readiness or (path or ""):find("ready"))
  if value.has(spec, "httpGet") then
    setup:leave_unjudged("probe-route", name, "the path of the %s is not simulated.", name)
  end
  setup:note("assumed", "the %s succeeds %s", name, needs_ready
    and "once the node has caught up, like /readyz" or "while the process runs, like /healthz")
  return needs_ready and "/readyz" or "/healthz"
end

--- Returns how many seconds the container's preStop hook sleeps, or nil if it has none or does something else.
---@param container? table
---@return integer?
function probe.pre_stop_sleep_s(container)
  local seconds = value.at(container, "lifecycle.preStop.sleep.seconds")
  if math.type(seconds) == "integer" and seconds >= 0 and seconds <= value.INT32_MAX then
    return seconds
  end
  local command, argument = value.list(container, "lifecycle.preStop.exec.command"), nil
  if #command == 2 and ("/" .. word_text(command[1])):find("/sleep$") then
    argument = word_text(command[2])
  elseif #command == 3 and command[2] == "-c" then
    argument = word_text(command[3]):match("^sleep (.*)")
  end
  local digits = argument and argument:match("^(%d+)s?[; \n]*$")
  return digits and #digits <= 6 and tonumber(digits, 10) or nil
end

return probe

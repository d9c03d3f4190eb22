-- Maps the probes and the preStop hook of a container to those of a simulated pod.
local Container = require "sim.import.workload.container"
local list = require "sim.import.list"
local native = require "sim.import.native"
local value = require "sim.import.value"

local SIMULATED_PATHS = list.set "/readyz /healthz /ready /health"
-- Each row has a pattern for routes of Arc, the path that simulates them, and any warning.
local ARC_ROUTES = {
  { "/ready", "/ready" },
  { "/health", "/health" },
  { "/metrics", "/health" },
  { "/api/v1/metrics*", "/health" },
  { "/ready/write", "/ready", "succeeds only on the primary writer" },
  { "/api/*", "/health",
    "requests a route of Arc's API, which may need a token or refuse queries" },
}

local probe = {}

local function command_words(handler)
  return list.map(value.array(handler, "exec.command"), function(word)
    return math.type(word) == "integer" and tostring(word) or value.string(word) or ""
  end)
end

-- Returns the path of `httpGet`, or that of the first URL in `exec`, without its query.
local function requested_path(spec)
  local path = value.has(spec, "httpGet") and value.text(spec, "httpGet.path") or nil
  for _, word in ipairs(command_words(spec)) do
    path = path or word:match("://[^/ ]*(.*)") or word:match("localhost:[^/ ]*(.*)")
      or word:match("127%.0%.0%.1:[^/ ]*(.*)")
  end
  return path and Container.clean_path(path:match("^[^? \n\"';|&)]*"))
end

local function check_port(setup, name, spec)
  local container, port = setup.container, value.get(spec, "httpGet.port")
  if type(port) == "string" then
    local named = value.named(container.spec, "ports", value.text(spec, "httpGet.port"))
    port = value.get(named, "containerPort")
  end
  local own_port = not setup:get("ARC_SERVER_PORT") and 8000
    or value.leading_integer(setup:text("ARC_SERVER_PORT") or "")
  if math.type(port) == "integer" and port ~= 0 and own_port ~= 0 and port ~= own_port
    and not container.has_unread_source then
    container:note("warning",
      "the %s does not use Arc's HTTP port. The simulation assumes that it reaches Arc.", name)
  end
end

-- No route of Arc waits for catch-up, so no probe of Arc becomes /readyz.
local function arc_path(setup, name, spec, path)
  local container = setup.container
  if not path and not value.has(spec, "grpc") then
    container:note("assumed", "the %s succeeds while the process runs, like /health", name)
    return "/health"
  end
  check_port(setup, name, spec)
  local route = path
    and list.find(ARC_ROUTES, function(row) return native.matches(row[1], path) end)
  if route then
    local _, simulated, warning = table.unpack(route)
    if warning then
      container:note("warning", "the %s %s. It is simulated as %s.", name, warning, simulated)
    end
    return simulated
  end
  local intended = name == "readinessProbe" and "/ready" or "/health"
  container:note("severe", "the %s would always fail, because Arc does not serve what it \z
    requests. It is simulated as %s.", name, intended)
  return intended
end

--- Returns the path that simulates a probe of the container.
---@param setup import.Setup
---@param name "startupProbe"|"readinessProbe"|"livenessProbe"
---@return string
function probe.path(setup, name)
  if not setup.container.pod then return setup.release == "current" and "/readyz" or "/ready" end
  local spec = value.get(setup.container.spec, name)
  local path, is_readiness = requested_path(spec), name == "readinessProbe"
  if setup.program == "arc" then return arc_path(setup, name, spec, path) end
  local has_query = value.contains(value.text(spec, "httpGet.path"), "?")
  if path and SIMULATED_PATHS[path] and not has_query then
    return path == "/health" and not is_readiness and "/healthz" or path
  end
  local needs_ready = not value.has(spec, "tcpSocket")
    and (is_readiness or value.contains(path or "", "ready"))
  setup.container:note("assumed", "the %s succeeds %s", name, needs_ready
    and "once the node has caught up, like /readyz" or "while the process runs, like /healthz")
  return needs_ready and "/readyz" or "/healthz"
end

--- Returns how many seconds the container's preStop hook sleeps, or nil if it has none or does something else.
---@param container any
---@return integer?
function probe.pre_stop_s(container)
  local hook = value.get(container, "lifecycle.preStop")
  local seconds, words = value.get(hook, "sleep.seconds"), command_words(hook)
  if math.type(seconds) == "integer" and seconds >= 0 and seconds <= 0x7fffffff then
    return seconds
  end
  local argument
  if #words == 2 and ("/" .. words[1]):match("/sleep$") then
    argument = words[2]
  elseif #words == 3 and words[2] == "-c" then
    argument = words[3]:match("^sleep (.*)")
  end
  local digits = argument and argument:match("^(%d+)s?[; \n]*$")
  return digits and #digits <= 6 and tonumber(digits, 10) or nil
end

return probe

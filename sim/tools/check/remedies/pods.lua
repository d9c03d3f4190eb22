-- Remedies for probes and termination.
local edit = require "sim.tools.check.remedies.edit"
local patch = require "sim.tools.check.model.patch"
local releases = require "sim.base.lua.releases"
local setting = require "sim.tools.import.manifest.setting"

local pods = {}

local STOP_S = 10 -- what a stop takes after shutdown_timeout
local GRACE_S, MIN_READY_S = 30, 30
local PATIENCE_S = 30 -- the time for which a probe with the defaults of Kubernetes may fail

local function grace_s(site) return site.pod.terminationGracePeriodSeconds or GRACE_S end

local function probe(site, name, path, cause)
  local old, is_arc = site.container[name] or {}, site.model.is_arc
  if (old.httpGet or {}).path == path then return end
  local variable = is_arc and "ARC_SERVER_PORT" or "ARC_CLUSTER_CONTROL_ADDR"
  local address = site.workload.settings[variable]
  local port = setting.shown(site.workload, variable):match("[1-9]%d*$") or is_arc and 8000 or 9300
  local fields = { [name] = {
    httpGet = { path = path, port = not old.httpGet and tonumber(port) or nil },
    exec = old.exec and patch.NULL, tcpSocket = old.tcpSocket and patch.NULL,
    grpc = old.grpc and patch.NULL } }
  if not (is_arc or old.httpGet or address) then
    -- By default the node listens only on loopback, which the kubelet cannot reach.
    fields.env = { { name = "ARC_CLUSTER_CONTROL_ADDR", value = ":9300" } }
  end
  return { cause = cause, at = site.at .. "." .. name, spec = edit.container_patch(site, fields),
    text = ("Point the %s of @ at %s."):format(name, path) }
end

function pods.probe_address(site)
  local fields, texts, first = {}, {}, nil
  for _, name in ipairs { "startupProbe", "readinessProbe", "livenessProbe" } do
    local problem, handler, key = edit.problem_at(site, "^" .. name .. "%.(%a+)%.(%a+)$")
    if problem and problem.value then
      first = first or problem
      fields[name] = { [handler] = { [key] = tonumber(problem.value) or problem.value } }
      texts[#texts + 1] = ("Set %s: %s in the %s of @."):format(key, problem.value, name)
    end
  end
  return first and { cause = first.text, at = site.at .. "." .. first.field,
    text = table.concat(texts, " "), spec = edit.container_patch(site, fields) }
end

function pods.readiness_probe(site)
  local path = ((site.container.readinessProbe or {}).httpGet or {}).path
  if path == "/ready/read" and releases.ingest(site.workload.exact_release).has_ready_read then
    return nil -- With local storage, that path equals /ready.
  end
  return probe(site, "readinessProbe", site.model.is_arc and "/ready" or "/readyz",
    not site.container.readinessProbe and "Without a readinessProbe, pods of @ are ready at once."
    or site.model.is_arc and "The readinessProbe of @ does not request Arc's /ready."
    or "The readinessProbe of @ does not wait for catch-up.")
end

function pods.health_probe(name)
  return function(site)
    return site.container[name] and probe(site, name, site.model.is_arc and "/health" or "/healthz",
      ("The %s of @ fails for a pod that is running, so the kubelet kills it."):format(name))
  end
end

--- Returns a row's function that extends the grace period, and for replisim's node shutdown_timeout with it.
function pods.grace(wanted_s)
  return function(site)
    local seconds = wanted_s or edit.refill_s(site) + 60
    local timeout_s = math.ceil(edit.setting(site, "SHUTDOWN_TIMEOUT").number or 25)
    local timeout = not site.model.is_arc and timeout_s < seconds - 2 * STOP_S
      and edit.set(site, "SHUTDOWN_TIMEOUT", seconds - STOP_S,
        ("Pods of @ wait only %d s for peers to copy their last files."):format(timeout_s))
    if grace_s(site) >= seconds then return timeout or nil end
    local field = "terminationGracePeriodSeconds"
    return { at = "spec.template.spec." .. field,
      cause = ("Pods of @ are killed %d s after deletion, before they finish shutting down.")
        :format(grace_s(site)),
      text = ("Set %s: %d in @.%s"):format(field, seconds, timeout and " " .. timeout.text or ""),
      spec = patch.merge(timeout and timeout.spec, edit.pod_patch { [field] = seconds }, true) }
  end
end

--- Gives the node the default grace period after its preStop hook, which uses up a part of it.
function pods.enough_grace(site)
  local hook_s, timeout_s = site.workload.pre_stop_s, edit.setting(site, "SHUTDOWN_TIMEOUT").number
  if grace_s(site) >= hook_s + GRACE_S and (timeout_s or GRACE_S) >= STOP_S then return end
  local proposal = pods.grace(hook_s + GRACE_S + 15)(site)
  if proposal then proposal.is_minor = grace_s(site) - hook_s > STOP_S + 5 end
  return proposal
end

--- Lets the probes that kill a container fail for as long as Kubernetes' defaults do.
function pods.probe_patience(site)
  for _, name in ipairs { "startupProbe", "livenessProbe" } do
    local old = site.container[name]
    local function number(key, default) return (old[key] or 0) > 0 and old[key] or default end
    local period_s = old and number("periodSeconds", 10)
    local patience_s = old and period_s * number("failureThreshold", 3)
    if old and patience_s < PATIENCE_S then
      local count = math.ceil(2 * PATIENCE_S / period_s)
      return { at = ("%s.%s.failureThreshold"):format(site.at, name),
        cause = ("The %s of @ kills a pod that does not answer for %d s."):format(name, patience_s),
        text = ("Set failureThreshold: %d in the %s of @."):format(count, name),
        spec = edit.container_patch(site, { [name] = { failureThreshold = count } }) }
    end
  end
end

function pods.pre_stop(site)
  if (site.container.lifecycle or {}).preStop then return end
  local hook = { lifecycle = { preStop = { exec = { command = { "sleep", "15" } } } } }
  return { cause = "Pods of @ receive SIGTERM as soon as they are removed from the Service.",
    at = site.at .. ".lifecycle",
    text = "Give @ a preStop hook that sleeps for 15 s, and a grace period that is 15 s longer.",
    spec = edit.container_patch(site, hook,
      { terminationGracePeriodSeconds = grace_s(site) + 15 }) }
end

local function propose_min_ready(site, seconds, cause)
  if site.workload.replicas < 2 or (site.spec.minReadySeconds or 0) >= seconds then return end
  -- The deadline must exceed minReadySeconds.
  local deadline_s = site.workload.kind == "Deployment"
    and seconds + (site.spec.progressDeadlineSeconds or 600) or nil
  return { cause = cause, at = "spec.minReadySeconds",
    text = ("Set minReadySeconds: %d in @."):format(seconds),
    spec = { minReadySeconds = seconds, progressDeadlineSeconds = deadline_s } }
end

function pods.min_ready(site)
  return propose_min_ready(site, MIN_READY_S,
    "A rollout of @ replaces the next pod before the previous one has caught up.")
end

--- The query gate stays closed while a new pod hashes its files, but /ready does not wait for that.
function pods.await_hashing(site)
  local hashing_s = edit.hashing_s(site)
  if not (hashing_s and edit.setting(site, "QUERY_GATE_ON_CATCHUP").flag) then return end
  local proposal = propose_min_ready(site, hashing_s + MIN_READY_S,
    "New pods of @ refuse queries until they have hashed their files, but the rollout goes on.")
  if proposal then
    proposal.caution = "The time follows from --data and --disk. Lower it again after the upgrade."
  end
  return proposal
end

return pods

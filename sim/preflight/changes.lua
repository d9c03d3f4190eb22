-- The changes that `replisim check` can recommend. Each row says when it applies, and how it patches one workload.
local format = require "sim.base.lua.format"
local loss = require "sim.preflight.loss"
local patch = require "sim.preflight.patch"
local releases = require "sim.base.lua.releases"
local steps = require "sim.import.manifest.steps"

---@class preflight.Site one workload, with shortcuts into its object
---@field model preflight.Model
---@field load preflight.Load
---@field workload preflight.Workload
---@field spec table
---@field pod table the spec of the pod template
---@field container table
---@field at string the path of the container

---@class preflight.Proposal In `cause` and `text`, "@" stands for the names of the workloads.
---@field cause string
---@field text string the fix
---@field at string the path of the field that is the cause
---@field cause_object? integer the object that has this field; by default the one that is patched
---@field object? integer the object to patch; by default the workload
---@field spec? table the patch of its spec
---@field resource? table a new object
---@field command? string a shell command to run before the patch
---@field caution? string
---@field must_recreate? boolean Kubernetes refuses the patch in place
---@field workload? string candidate.lua sets this field and the following ones
---@field value? table the object to patch
---@field file? string the position of `at`
---@field line? integer

---@class preflight.Change
---@field name string
---@field size integer how much it costs its user; the search recommends the smallest
---@field is_for_all? boolean the workloads must agree in it, so it is never applied to only some
---@field is_slow? boolean it makes runs many times longer, so it is tried last, and never in a pair
---@field helps string the kinds of symptom that it can remove
---@field propose fun(site: preflight.Site): preflight.Proposal? returns nil if the change does not apply

local NULL = patch.NULL
local NEWEST_ARC = releases.newest.version
local ARC_SHUTDOWN_S = 30 -- the default of Arc's server.shutdown_timeout
local STOP_S = 10 -- what a stop takes after shutdown_timeout

local function pod_patch(fields) return { template = { spec = fields } } end

local function container_patch(site, fields, pod_fields)
  fields.name = site.workload.container
  return pod_patch(patch.merge(pod_fields, { containers = { fields } }, true))
end

local function setting(site, key)
  return (site.workload.settings["ARC_CLUSTER_" .. key] or {}).value
end

local function is_on(site, key) return (setting(site, key) or ""):find("^[tT1]") ~= nil end

local function grace_s(site) return site.pod.terminationGracePeriodSeconds or 30 end

-- Returns the time for copying this many bytes, in whole minutes.
local function copy_s(site, bytes)
  local rate = math.min(site.load.disk_bytes_per_s, site.load.network_bytes_per_s)
  return 60 * math.ceil(bytes / rate / 60)
end

local function refill_s(site) return copy_s(site, 2 * site.load.data_bytes) end

-- Returns a time limit for one file, which may share the link with many others.
local function transfer_ms(site) return 1000 * copy_s(site, 32 * site.load.file_bytes) end

local function claim_size(site)
  return ("%dGi"):format(math.max(10, math.ceil(3 * site.load.data_bytes / 2 ^ 30)))
end

-- ---- Settings -----------------------------------------------------------------------------------

-- Returns the fields of a container that set a variable. An assignment in the command overrides `env`, so it is
-- rewritten, unless the patch would then repeat a credential.
local function assignment(site, variable, value)
  local _, entry = patch.find(site.container.env, "name", variable)
  local old = site.workload.settings[variable] or {}
  if not (old.is_in_command and old.value) then
    local source = entry and entry.valueFrom and NULL
    return { env = { { name = variable, value = value, valueFrom = source } } }
  end
  local fields = {}
  for _, list in ipairs { "command", "args" } do
    local text, count = table.concat(site.container[list] or {}, "\0"), 0
    for _, name in ipairs { variable, variable:sub(#"ARC_CLUSTER_" + 1):lower() } do
      local rewritten, found = text:gsub("(" .. name .. "=[\"']?)[%w.:,_-]+", "%1" .. value)
      text, count = rewritten, count + found
    end
    for _, word in ipairs { "SECRET", "KEY", "TOKEN", "PASSWORD" } do
      count = text:upper():find(word) and 0 or count
    end
    if count > 0 then
      fields[list] = {}
      for word in (text .. "\0"):gmatch("(.-)\0") do table.insert(fields[list], word) end
    end
  end
  return fields
end

-- Returns the path of the field that sets a variable, and its object if that is a ConfigMap.
local function origin(site, variable)
  local index = patch.find(site.container.env, "name", variable)
  local old = site.workload.settings[variable]
  if old and old.is_in_command then
    return site.at .. (site.container.args and ".args" or ".command")
  end
  if index or not old then return site.at .. ".env." .. (index or "") end
  for number, object in ipairs(site.model.objects) do
    local data, key = object.value.data or {}, old.is_variable and variable or "arc.toml"
    if object.value.kind == "ConfigMap" and data[key] then return "data." .. key, number end
  end
  return site.at .. ".env"
end

local function set_variable(site, variable, value, cause)
  local at, object = origin(site, variable)
  return { cause = cause, at = at, cause_object = object,
    text = ("Set %s=%s in @."):format(variable, value),
    spec = container_patch(site, assignment(site, variable, tostring(value))) }
end

local function set(site, key, value, cause)
  return set_variable(site, "ARC_CLUSTER_" .. key, value, cause)
end

-- Returns a row's function that turns a switch on if it is explicitly off.
local function switch_on(key, cause)
  return function(site)
    if setting(site, key) and not is_on(site, key) then return set(site, key, true, cause) end
  end
end

-- Returns a row's function that moves a number to `wanted`, unless it is already beyond that.
local function tune(key, default, wanted, cause)
  return function(site)
    local old = math.tointeger(tonumber(setting(site, key) or "")) or 0
    local new = type(wanted) == "function" and wanted(site) or wanted
    old = old > 0 and old or default
    if (new - old) * (new - default) > 0 or new == default and old < new then
      return set(site, key, new, cause:format(old))
    end
  end
end

local function shared_secret(site)
  local variable, workload = "ARC_CLUSTER_SHARED_SECRET", site.workload
  if workload.settings[variable] then return end
  local name = site.model.application:gsub("[^%w.-]", "") .. "-shared-secret"
  local entry = { name = variable, valueFrom = { secretKeyRef = { name = name, key = "secret" } },
    value = patch.find(site.container.env, "name", variable) and NULL }
  local namespace = workload.namespace:gsub("[^%w-]", ""):gsub("^.", " --namespace %0")
  return { cause = variable .. " is not set in @.", at = site.at .. ".env",
    text = ("Create the Secret %s, and set %s from it in @."):format(name, variable),
    command = ('kubectl create secret generic %s%s --from-literal=secret="$(openssl rand -hex 32)"')
      :format(name, namespace),
    spec = container_patch(site, { env = { entry } }) }
end

local function seeds(site)
  local addresses = {}
  for _, other in ipairs(site.model.workloads) do
    local service = site.model.objects[other.object].value.spec.serviceName
    local port = (setting({ workload = other }, "COORDINATOR_ADDR") or ""):match(":%d+$") or ":9100"
    for _, pod in ipairs(service and other.pods or {}) do
      local host = pod.name .. "." .. service
      -- The list may become part of a shell command in the container.
      if #addresses < 5 and (pod.role == "writer" or not site.model.is_arc)
        and host:find("^[%w.-]+$") then
        addresses[#addresses + 1] = host .. port
      end
    end
  end
  if #addresses == 0 or not site.workload.settings.ARC_CLUSTER_SEEDS then return end
  return set(site, "SEEDS", table.concat(addresses, ","),
    "The seed addresses of @ omit pods that a restarted pod may need in order to rejoin.")
end

-- Returns the workload's first problem whose field matches the pattern, and the pattern's captures.
local function problem_at(site, pattern)
  for _, problem in ipairs(site.model.problems) do
    if problem.workload == site.workload.name and (problem.field or ""):find(pattern) then
      return problem, problem.field:match(pattern)
    end
  end
end

-- ---- Arc's write buffer -------------------------------------------------------------------------

local WAL_IS_OFF =
  "The write-ahead log is off in @, so acknowledged rows are only in memory until a flush."

-- Moves the log to the data volume, and turns it on if it is off.
local function move_log(site, log)
  local proposal = set_variable(site, "ARC_WAL_DIRECTORY", log.better_directory,
    ("In @, %s."):format(loss.describe_misplaced(log)))
  if log.is_enabled then return proposal end
  local both = set_variable(site, "ARC_WAL_ENABLED", true, WAL_IS_OFF)
  both.text = both.text .. " " .. proposal.text
  both.spec = patch.merge(both.spec, proposal.spec, true)
  return both
end

local function write_ahead_log(site)
  local workload = site.workload
  if workload.role ~= "writer" or not loss.is_wal_sound(workload) then return end
  local log = workload.wal
  if log and log.better_directory then
    return move_log(site, log)
  elseif log and log.is_enabled then
    return nil
  elseif not steps.is_on(workload, "ARC_WAL_ENABLED") then
    return set_variable(site, "ARC_WAL_ENABLED", true, WAL_IS_OFF)
  elseif steps.setting(workload, "ARC_WAL_SYNC_MODE") == "async" then
    return set_variable(site, "ARC_WAL_SYNC_MODE", "fdatasync",
      "The write-ahead log of @ is never synced.")
  end
end

local function reader_without_log(site)
  for _, problem in ipairs(site.model.problems) do
    if problem.workload == site.workload.name and problem.code == "wal_on_reader" then
      return set_variable(site, problem.variable, false, problem.text)
    end
  end
end

local function shutdown_timeout(site)
  local variable, workload = "ARC_SERVER_SHUTDOWN_TIMEOUT", site.workload
  local seconds = tonumber(steps.setting(workload, variable) or "")
  if site.model.is_arc and seconds and seconds > 0 and seconds < ARC_SHUTDOWN_S
    and releases.ingest(workload.exact_release).honours_shutdown_timeout then
    return set_variable(site, variable, ARC_SHUTDOWN_S, ("server.shutdown_timeout is %d s in @. \z
      Arc pauses for 10 s of it, and skips its last flush and leave notice when it runs out.")
      :format(seconds))
  end
end

-- ---- Probes and termination ---------------------------------------------------------------------

local function probe(site, name, path, cause)
  local old, is_arc = site.container[name] or {}, site.model.is_arc
  if (old.httpGet or {}).path == path then return end
  local address = site.workload.settings[is_arc and "ARC_SERVER_PORT" or "ARC_CLUSTER_CONTROL_ADDR"]
  local port = (address and address.value or ""):match("[1-9]%d*$") or is_arc and 8000 or 9300
  local fields = { [name] = {
    httpGet = { path = path, port = not old.httpGet and tonumber(port) or nil },
    exec = old.exec and NULL, tcpSocket = old.tcpSocket and NULL, grpc = old.grpc and NULL } }
  if not (is_arc or old.httpGet or address) then
    -- By default the node listens only on loopback, which the kubelet cannot reach.
    fields.env = { { name = "ARC_CLUSTER_CONTROL_ADDR", value = ":9300" } }
  end
  return { cause = cause, at = site.at .. "." .. name, spec = container_patch(site, fields),
    text = ("Point the %s of @ at %s."):format(name, path) }
end

local function probe_address(site)
  local fields, texts, first = {}, {}, nil
  for _, name in ipairs { "startupProbe", "readinessProbe", "livenessProbe" } do
    local problem, handler, key = problem_at(site, "^" .. name .. "%.(%a+)%.(%a+)$")
    if problem and problem.value then
      first = first or problem
      fields[name] = { [handler] = { [key] = tonumber(problem.value) or problem.value } }
      texts[#texts + 1] = ("Set %s: %s in the %s of @."):format(key, problem.value, name)
    end
  end
  return first and { cause = first.text, at = site.at .. "." .. first.field,
    text = table.concat(texts, " "), spec = container_patch(site, fields) }
end

local function readiness_probe(site)
  return probe(site, "readinessProbe", site.model.is_arc and "/ready" or "/readyz",
    not site.container.readinessProbe and "Without a readinessProbe, pods of @ are ready at once."
    or site.model.is_arc and "The readinessProbe of @ does not request Arc's /ready."
    or "The readinessProbe of @ does not wait for catch-up.")
end

local function health_probe(name)
  return function(site)
    return site.container[name] and probe(site, name, site.model.is_arc and "/health" or "/healthz",
      ("The %s of @ fails for a pod that is running, so the kubelet kills it."):format(name))
  end
end

-- Returns a row's function that extends the grace period, and for replisim's node shutdown_timeout with it.
local function grace(wanted_s)
  return function(site)
    local seconds = wanted_s or refill_s(site) + 60
    local timeout_s = tonumber((setting(site, "SHUTDOWN_TIMEOUT") or ""):match("^(%d+)s?$")) or 25
    local timeout = not site.model.is_arc and timeout_s < seconds - 2 * STOP_S
      and set(site, "SHUTDOWN_TIMEOUT", seconds - STOP_S,
        ("Pods of @ wait only %d s for peers to copy their last files."):format(timeout_s))
    if grace_s(site) >= seconds then return timeout or nil end
    local field = "terminationGracePeriodSeconds"
    return { at = "spec.template.spec." .. field,
      cause = ("Pods of @ are killed %d s after deletion, before they finish shutting down.")
        :format(grace_s(site)),
      text = ("Set %s: %d in @.%s"):format(field, seconds, timeout and " " .. timeout.text or ""),
      spec = patch.merge(timeout and timeout.spec, pod_patch { [field] = seconds }, true) }
  end
end

local function pre_stop(site)
  if (site.container.lifecycle or {}).preStop then return end
  local hook = { lifecycle = { preStop = { exec = { command = { "sleep", "15" } } } } }
  return { cause = "Pods of @ receive SIGTERM as soon as they are removed from the Service.",
    at = site.at .. ".lifecycle",
    text = "Give @ a preStop hook that sleeps for 15 s, and a grace period that is 15 s longer.",
    spec = container_patch(site, hook, { terminationGracePeriodSeconds = grace_s(site) + 15 }) }
end

local function min_ready(wanted_s)
  return function(site)
    local seconds = wanted_s or refill_s(site)
    if site.workload.replicas < 2 or (site.spec.minReadySeconds or 0) >= seconds then return end
    local deadline_s = site.workload.kind == "Deployment" -- The deadline must exceed minReadySeconds.
      and seconds + (site.spec.progressDeadlineSeconds or 600) or nil
    return { cause = "A rollout of @ replaces the next pod before the previous one has caught up.",
      at = "spec.minReadySeconds", text = ("Set minReadySeconds: %d in @."):format(seconds),
      spec = { minReadySeconds = seconds, progressDeadlineSeconds = deadline_s } }
  end
end

-- ---- Volumes ------------------------------------------------------------------------------------

-- Returns the directory that has both the files and the Raft log, if the settings show one.
local function data_root(site)
  local directory = site.workload.volume.directory or ""
  return directory:match("^(/app/data)/")
    or not site.model.is_arc and directory:match("^(.+)/files$")
end

-- Corrects a volumeMount that is read-only, has a wrong name, or does not contain the files.
local function volume_mount(site)
  local problem, index, key = problem_at(site, "^volumeMounts%.(%d+)%.(%a+)$")
  if not problem then
    problem, index, key = problem_at(site, "^" .. site.at .. "%.volumeMounts%.(%d+)%.(name)$")
  end
  if not problem then return end
  local mounts, text, fields = site.container.volumeMounts, nil, nil
  local old, claims = mounts[tonumber(index)], site.spec.volumeClaimTemplates or {}
  local claim = #claims == 1 and (claims[1].metadata or {}).name
  if key == "readOnly" then
    text = "Remove readOnly from the volumeMount of @."
    fields = { volumeMounts = { { mountPath = old.mountPath, readOnly = NULL } } }
  elseif key == "name" and claim and not patch.find(mounts, "name", claim) then
    text = ("Give the volumeMount of @ the name of its claim, %s."):format(claim)
    fields = { volumeMounts = { { mountPath = old.mountPath, name = claim } } }
  elseif key == "mountPath" and data_root(site) then
    text = ("Mount the claim %s of @ at %s."):format(old.name, data_root(site))
    fields = { volumeMounts = { { mountPath = old.mountPath, ["$patch"] = "delete" },
      patch.merge(old, { mountPath = data_root(site) }) } }
  elseif key == "mountPath" and tostring(old.mountPath):find("^/[%w/._-]+$") then
    text = ("Set ARC_STORAGE_LOCAL_PATH=%s/arc in @."):format(old.mountPath)
    fields = assignment(site, "ARC_STORAGE_LOCAL_PATH", old.mountPath .. "/arc")
  end
  return text and { cause = problem.text, text = text, spec = container_patch(site, fields),
    at = ("%s.volumeMounts.%s.%s"):format(site.at, index, key) }
end

local function volume_claim(site)
  if volume_mount(site) then return end
  local volume, size = site.workload.volume, claim_size(site)
  local name, index = volume.name or "files", patch.find(site.pod.volumes, "name", volume.name)
  local directory, spec = data_root(site) or volume.directory, nil
  if volume.kind == "emptyDir" or volume.kind == "ephemeral" then
    spec = pod_patch { volumes = { { name = name, ["$patch"] = "delete" } } }
  elseif volume.kind == "none" and directory and not index then
    spec = container_patch(site, { volumeMounts = { { name = name, mountPath = directory } } })
  end
  if not spec or site.workload.kind ~= "StatefulSet" then return end
  spec.volumeClaimTemplates = { table.unpack(site.spec.volumeClaimTemplates or {}) }
  table.insert(spec.volumeClaimTemplates, { metadata = { name = name },
    spec = { accessModes = { "ReadWriteOnce" }, resources = { requests = { storage = size } } } })
  return { cause = "The files of @ are not on a volume claim, so each new pod starts without them.",
    at = index and "spec.template.spec.volumes." .. index or site.at .. ".volumeMounts",
    text = ("Give @ a volume claim of %s."):format(size), spec = spec, must_recreate = true,
    caution = "Then delete the pods of @ one at a time, and let each new one copy all files. \z
      Begin with ordinal 0, because a pod without a claim can block those with higher ordinals." }
end

local function volume_size(site)
  local volume, size = site.workload.volume, claim_size(site)
  if not volume.bytes or volume.bytes >= 2 * site.load.data_bytes then return end
  local request, field = { resources = { requests = { storage = size } } }, "resources.requests"
  local index, entry = patch.find(site.pod.volumes, "name", volume.name)
  local found = { text = ("Enlarge the volume of @ to %s."):format(size),
    cause = ("The volume of @ holds only %s."):format(format.bytes(volume.bytes)) }
  if volume.kind == "emptyDir" then
    found.at = ("spec.template.spec.volumes.%d.emptyDir"):format(index)
    found.spec = pod_patch { volumes = { { name = volume.name, emptyDir = { sizeLimit = size } } } }
  elseif volume.kind == "volumeClaimTemplate" then
    local claims = { table.unpack(site.spec.volumeClaimTemplates) }
    for number, claim in ipairs(claims) do
      if (claim.metadata or {}).name == volume.name then
        claims[number] = patch.merge(claim, { spec = request })
        found.at = ("spec.volumeClaimTemplates.%d.spec.%s.storage"):format(number, field)
      end
    end
    found.spec, found.must_recreate = { volumeClaimTemplates = claims }, true
    found.caution = "Existing claims keep their size, so expand each of them too."
  elseif entry and entry.persistentVolumeClaim then
    for number, object in ipairs(site.model.objects) do
      if object.value.kind == "PersistentVolumeClaim"
        and object.value.metadata.name == entry.persistentVolumeClaim.claimName then
        found.object, found.at, found.spec = number, ("spec.%s.storage"):format(field), request
      end
    end
  end
  return found.at and found
end

-- ---- Controllers and related objects ------------------------------------------------------------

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

local function budget(site)
  local workload, index = site.workload, site.workload.budgets[1]
  if index then
    local old = site.model.objects[index].value.spec
    local allowed = allowed_evictions(site.model, index)
    return old.maxUnavailable ~= 1 and allowed ~= 1 and { object = index,
      at = old.minAvailable and "spec.minAvailable" or "spec.maxUnavailable",
      cause = "The PodDisruptionBudget of @ allows "
        .. (allowed < 1 and "no eviction." or allowed .. " evictions at a time."),
      text = "Set maxUnavailable: 1 in the PodDisruptionBudget of @.",
      spec = { maxUnavailable = 1, minAvailable = old.minAvailable and NULL } } or nil
  end
  local namespace = workload.namespace ~= "" and workload.namespace or nil
  return workload.replicas > 1 and { at = "spec.replicas",
    cause = "No PodDisruptionBudget keeps a drain from evicting several pods of @ at once.",
    text = "Give @ a PodDisruptionBudget with maxUnavailable: 1.",
    resource = { apiVersion = "policy/v1", kind = "PodDisruptionBudget",
      metadata = { name = workload.name, namespace = namespace },
      spec = { maxUnavailable = 1, selector = site.spec.selector } } } or nil
end

local function update_strategy(site)
  local key = site.workload.kind == "StatefulSet" and "updateStrategy" or "strategy"
  local old = site.spec[key] or {}
  if old.type ~= "Recreate" and ((old.rollingUpdate or {}).maxUnavailable or 1) == 1 then return end
  return { cause = "A rollout of @ stops several pods at once.", at = "spec." .. key,
    text = "Set maxUnavailable: 1 in the update strategy of @.",
    spec = { [key] = { type = "RollingUpdate", rollingUpdate = { maxUnavailable = 1 } } } }
end

local function parallel(site)
  if site.workload.kind ~= "StatefulSet" or site.workload.replicas < 2 then return end
  return site.spec.podManagementPolicy ~= "Parallel" and { at = "spec.podManagementPolicy",
    cause = "With OrderedReady, @ starts no pod while an earlier one is not ready.",
    text = "Set podManagementPolicy: Parallel in @.",
    spec = { podManagementPolicy = "Parallel" }, must_recreate = true } or nil
end

local function publish_addresses(site)
  local index = site.workload.headless_service
  if not index or site.model.objects[index].value.spec.publishNotReadyAddresses then return end
  return { object = index, at = "spec.publishNotReadyAddresses",
    cause = "The headless Service of @ lists only ready pods, so starting pods find no peers.",
    text = "Set publishNotReadyAddresses: true in the headless Service of @.",
    caution = "Clients must use another Service, or they reach pods that are not ready.",
    spec = { publishNotReadyAddresses = true } }
end

local function anti_affinity(site)
  local key = "requiredDuringSchedulingIgnoredDuringExecution"
  local terms = { table.unpack(((site.pod.affinity or {}).podAntiAffinity or {})[key] or {}) }
  local term = { labelSelector = site.spec.selector, topologyKey = "kubernetes.io/hostname" }
  local has_term = patch.find(terms, "topologyKey", term.topologyKey)
  if has_term or site.workload.replicas < 2 then return end
  terms[#terms + 1] = term
  return { cause = "Several pods of @ can run on one Node.", at = "spec.template.spec.affinity",
    text = "Give @ a required podAntiAffinity by kubernetes.io/hostname.",
    spec = pod_patch { affinity = { podAntiAffinity = { [key] = terms } } } }
end

local function replicas(role, wanted, cause)
  return function(site)
    local count = site.workload.replicas
    if site.workload.role ~= role or count == 0 or count >= wanted then return end
    return { cause = cause, at = "spec.replicas", spec = { replicas = wanted },
      text = ("Set replicas: %d in @."):format(wanted) }
  end
end

local function precedes_newest(release)
  for name in pairs(releases.by_name) do
    if name == releases.newest.name or name == release then return name ~= releases.newest.name end
  end
end

local function newer_release(site)
  local workload = site.workload
  if workload.exact_release == workload.release and not precedes_newest(workload.release) then
    return
  end
  local directory, name, tag = site.workload.image:match("^(.-)([^/:@]+):([^/@]*)[^/]*$")
  if not tag then return end
  local image = directory .. name .. ":" .. tag:gsub("%d+%.%d+%.%d+", NEWEST_ARC)
  return { cause = "This Arc release has a defect that is fixed in a later one.",
    at = site.at .. ".image", text = ("Upgrade @ to Arc %s."):format(NEWEST_ARC),
    spec = container_patch(site, { image = image }) }
end

-- ---- The table ----------------------------------------------------------------------------------

local FOR_ALL = true
local ANY = "lost unregistered stuck incomplete no_reader no_writer no_leader visible"
--- The changes, by ascending size. Of equal sizes the search prefers the earlier.
---@class preflight.Changes
---@field [integer] preflight.Change
local changes = {}

local function row(size, name, helps, propose, is_for_all)
  changes[#changes + 1] =
    { size = size, name = name, helps = helps, propose = propose, is_for_all = is_for_all }
end

row(1, "shared-secret", "cannot_start", shared_secret, FOR_ALL)
row(1, "clustering", "cannot_start " .. ANY, switch_on("ENABLED", "Clustering is off in @."))
row(1, "replication", "cannot_start " .. ANY,
  switch_on("REPLICATION_ENABLED", "Replication is off in @, so its pods copy no files."))
row(1, "catch-up", "lost stuck incomplete", switch_on("REPLICATION_CATCHUP_ENABLED",
  "Catch-up is off in @, so a pod does not fetch the files that it missed."))
row(1, "readiness-probe", "cannot_start " .. ANY, readiness_probe)
row(1, "liveness-probe", "cannot_start stuck no_reader no_leader", health_probe("livenessProbe"))
row(1, "startup-probe", "cannot_start stuck no_reader no_leader", health_probe("startupProbe"))
row(1, "probe-address", "cannot_start", probe_address)
row(1, "volume-mount", "cannot_start " .. ANY, volume_mount)
row(1, "published-addresses", "unregistered stuck incomplete no_reader no_leader",
  publish_addresses)
row(1, "update-strategy", ANY, update_strategy)
row(1, "reader-without-log", "cannot_start", reader_without_log)
row(1, "shutdown-timeout", "lost unregistered no_leader", shutdown_timeout)
row(2, "write-ahead-log", "lost", write_ahead_log)
row(2, "disruption-budget", "lost stuck no_reader no_writer no_leader", budget)
row(2, "raft-bootstrap", "cannot_start " .. ANY, function(site)
  if not is_on(site, "RAFT_BOOTSTRAP") then return end
  local proposal = set(site, "RAFT_BOOTSTRAP", false,
    "With raft_bootstrap, pods of @ that start on an empty volume can form a second cluster.")
  proposal.caution = "Apply this only after the cluster has formed."
  return proposal
end)
row(2, "seeds", "cannot_start unregistered stuck no_leader", seeds, FOR_ALL)
row(2, "grace-period", "lost unregistered no_leader", grace(45))
row(2, "query-gate", "incomplete", function(site)
  if is_on(site, "QUERY_GATE_ON_CATCHUP") or not site.model.is_arc then return end
  local proposal = set(site, "QUERY_GATE_ON_CATCHUP", true,
    "Pods of @ answer queries while they catch up, because /ready does not wait for that.")
  proposal.caution = "If a registered file is ever lost, each pod that restarts refuses all \z
    queries until you delete the file's entry."
  return proposal
end)
row(2, "max-staleness", "incomplete", function(site)
  if site.model.is_arc then return end
  local proposal = set(site, "MAX_STALENESS", "1m",
    "Pods of @ stay ready too long while they are behind.")
  proposal.caution = "A bulk import can then take all readers out of the Service at once."
  return proposal
end)
row(2, "longer-max-staleness", "no_reader", function(site)
  return setting(site, "MAX_STALENESS") and set(site, "MAX_STALENESS", "5m",
    "max_staleness is so short in @ that one late file makes all its pods unready.") or nil
end)
row(2, "reconciliation-interval", "stuck incomplete visible",
  tune("REPLICATION_RECONCILIATION_INTERVAL_SECONDS", 300, 10,
    "Pods of @ look for missed files only every %d s."))
changes[#changes].is_slow = true -- Each round examines every file.
row(2, "fetch-timeout", "lost stuck incomplete", tune("REPLICATION_FETCH_TIMEOUT_MS", 60000,
  transfer_ms, "Pods of @ abandon the download of a file after %d ms."))
row(2, "serve-timeout", "lost stuck incomplete", tune("REPLICATION_SERVE_TIMEOUT_MS", 120000,
  function(site) return 2 * transfer_ms(site) end, "Pods of @ stop sending a file after %d ms."))
row(3, "pull-queue", "stuck incomplete", tune("REPLICATION_QUEUE_SIZE", 1024,
  function(site) return site.model.is_arc and math.max(1024, 2 * site.load.file_count) or 1024 end,
  "Pods of @ drop downloads when more than %d are waiting."))
row(3, "pull-workers", "incomplete", tune("REPLICATION_PULL_WORKERS", 4, 16,
  "Pods of @ download too few files in parallel (%d)."))
row(3, "pre-stop", "lost unregistered", pre_stop)
row(3, "min-ready", "lost unregistered no_reader no_writer no_leader", min_ready(30))
row(4, "pod-management", "unregistered stuck no_reader no_leader", parallel)
row(4, "anti-affinity", "lost stuck no_reader no_leader", anti_affinity)
row(4, "volume-size", "no_room stuck", volume_size)
row(5, "volume-claim", ANY, volume_claim)
row(6, "long-grace-period", "lost", grace())
row(6, "long-min-ready", "lost no_reader", min_ready())
row(7, "readers", "lost no_reader", replicas("reader", 2, "@ has a single pod."))
row(7, "voters", "lost stuck no_leader", function(site)
  if releases.by_name[site.model.release].only_writers_vote then return end
  return replicas("reader", 3, "@ has fewer than three pods, so the majority needs all of "
    .. "them.")(site)
end)
row(7, "writers", ANY, replicas("writer", 3, "@ has fewer than three pods, so it cannot tolerate "
  .. "the loss of one."))
row(9, "newer-release", ANY, newer_release, FOR_ALL)

--- How messages refer to the changes whose names do not say which setting they change.
changes.SETTINGS = {
  ["published-addresses"] = "publishNotReadyAddresses", ["seeds"] = "seed addresses",
  ["pre-stop"] = "preStop", ["pod-management"] = "podManagementPolicy",
  ["min-ready"] = "minReadySeconds", ["long-min-ready"] = "a long minReadySeconds",
  ["readers"] = "number of readers", ["voters"] = "number of voters",
  ["writers"] = "number of writers", ["newer-release"] = "Arc version",
  ["write-ahead-log"] = "write-ahead log", ["shutdown-timeout"] = "server.shutdown_timeout",
}

return changes

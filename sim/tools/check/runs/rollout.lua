-- Drafts the operations that roll out new revisions: the rolling restart, and the change to the manifests of --to.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local patch = require "sim.tools.check.model.patch"
local releases = require "sim.base.lua.releases"
local scenario = require "sim.tools.check.runs.scenario"
local setting = require "sim.tools.import.manifest.setting"
local steps = require "sim.tools.import.manifest.steps"
local value = require "sim.tools.import.value"

local rollout = {}

local FULL_STOP = "Stop writes, stop all pods by scaling every workload to 0, and then apply the \z
  new manifests. Their volumes must outlast that."
rollout.MIGRATION = "Add the new pods as a further workload, wait until they have all files, and \z
  remove the old pods one at a time in later changes."

local are_equal = patch.are_equal

--- The fields of the pod template, with the values that remove them.
local TEMPLATE_DEFAULTS = {
  startupProbe = "false", readinessProbe = "false", livenessProbe = "false", preStop = "0",
  terminationGracePeriodSeconds = "30", podAntiAffinity = "false", tolerationSeconds = "300",
}
local IMMUTABLE_DEFAULTS = {
  serviceName = "", selector = {}, podManagementPolicy = "OrderedReady", volumeClaimTemplates = {},
}
--- Pods that differ in these settings reject each other, which the simulated pods would not do.
local SHARED_DEFAULTS = { ARC_CLUSTER_CLUSTER_NAME = "arc-cluster",
  ARC_CLUSTER_TLS_ENABLED = "false", ARC_CLUSTER_ENABLED = "" }
local SECRET = "ARC_CLUSTER_SHARED_SECRET"
local SECRET_PROBLEMS = { no_shared_secret = true, no_node_secret = true }
local SCALE = "%s:scale(%d, { wait = false })"
local HOLD =
  '%s:patch{ updateStrategy = { type = "RollingUpdate", rollingUpdate = { partition = %d } } }'

---@param context preflight.Context
---@return preflight.Draft
function rollout.draft_restart(context)
  return { steps = 'c:step("roll out")\n' .. steps.rollout(context.model.workloads) }
end

--- Returns all simulated settings of a workload, so that those of the cluster cannot outlast its old pods.
local function whole_config(workload)
  local fragments = {}
  for _, each in pairs(workload.settings) do fragments[#fragments + 1] = each.pair end
  table.sort(fragments)
  return ("{ %s }"):format(table.concat(fragments, ", "))
end

--- Returns the keys of `cluster`, or nil and why they cannot be written. Only pods that start use the seed addresses
--- and raft_bootstrap, so these are the new ones.
local function upgrade_cluster_keys(model, target)
  local old, new = steps.by_key(model.cluster_keys), steps.by_key(target.cluster_keys)
  local old_ids, ids, configs = {}, {}, {}
  for _, workload in ipairs(model.workloads) do
    for _, pod in ipairs(workload.pods) do
      old_ids[pod.name] = pod.id
      configs[#configs + 1] = ("[%q] = configs[%q]"):format(pod.id, workload.name)
    end
  end
  for _, workload in ipairs(target.workloads) do
    for _, pod in ipairs(workload.pods) do ids[pod.id] = old_ids[pod.name] end
  end
  old.config, old.env, old.configs = nil, nil, ("{ %s }"):format(table.concat(configs, ", "))
  old.advertise = new.advertise
  for _, key in ipairs({ "seeds", "bootstrap" }) do
    local kept = {}
    for _, id in ipairs(target[key]) do kept[#kept + 1] = ids[id] end
    if #kept == 0 and #target[key] > 0 then
      return nil, "new pods would bootstrap a cluster or be its only seeds, which cannot be "
        .. "simulated"
    end
    old[key] = new[key] and steps.list(kept)
  end
  local keys = {}
  for key, text in pairs(old) do keys[#keys + 1] = ("%s = %s"):format(key, text) end
  return keys
end

--- Returns a copy without empty lists and mappings, which the API server takes for absent ones.
local function prune(member)
  if type(member) ~= "table" then return member end
  local copy = {}
  for key, child in next, member do copy[key] = prune(child) end
  return next(copy) and copy
end

--- Returns claim templates in a form that is the same before and after the API server adds its defaults.
local function normalize_claims(claims)
  return list.map(type(claims) == "table" and claims or {}, function(claim)
    local spec = prune(value.map(claim, "spec")) or {}
    local size = value.parse_quantity(value.scalar(value.at(spec, "resources.requests.storage")))
    if size then spec.resources.requests.storage = size end
    spec.volumeMode = spec.volumeMode or "Filesystem"
    return { metadata = value.at(claim, "metadata"), spec = spec }
  end)
end

--- Returns the name of a field that the API server refuses to change.
local function find_refused_field(old_spec, new_spec)
  for key, default in pairs(IMMUTABLE_DEFAULTS) do
    local before, after = old_spec[key] or default, new_spec[key] or default
    if key == "volumeClaimTemplates" then
      before, after = normalize_claims(before), normalize_claims(after)
    end
    if not are_equal(prune(before), prune(after)) then return key end
  end
end

--- Returns the symptom of a change that the API server refuses.
local function describe_refusal(target, workload, field)
  local object, kind, word = target.objects[workload.object], workload.kind, format.shell_word
  local path = "spec." .. field
  local namespace = workload.namespace ~= "" and " --namespace " .. word(workload.namespace) or ""
  local rest = field == "volumeClaimTemplates"
      and " Existing claims keep their size, so expand each of them too. For a new claim, delete \z
        the pods one at a time, beginning with ordinal 0."
    or field == "selector" and " Delete the old pods that the new selector does not match." or ""
  return {
    id = "upgrade/refused/" .. workload.name, operation = "upgrade", kind = "refused",
    is_failure = true, failed_seeds = {}, workload = workload.name,
    file = object.file, line = native.line_of(object, path),
    sentence = ("Kubernetes refuses to change %s of %s %s. The simulation leaves it as it is, \z
      so its rollout is not checked."):format(path, kind, workload.name),
    cause = ("The field %s is immutable, and differs from the old manifests."):format(field),
    advice = ("To make this change, delete the %s without its pods before you apply the new \z
      manifests.%s"):format(kind, rest),
    command = ("kubectl delete %s %s%s --cascade=orphan"):format(kind:lower(), word(workload.name),
      namespace),
  }
end

--- Returns a symptom if some new pods and some old ones have versions of Arc that refuse each other.
local function find_full_stop(model, target)
  for _, new in ipairs(target.workloads) do
    local _, old = patch.find(model.workloads, "name", new.name)
    local versions = releases.find_full_stop((old or model.workloads[1]).version, new.version)
    local object = target.objects[new.object]
    if versions and model.pod_count > 1 then
      return { id = "upgrade/stuck/full-stop", operation = "upgrade", kind = "stuck",
        is_failure = true, failed_seeds = {}, workload = new.name, advice = FULL_STOP,
        sentence = "Old and new pods refuse each other, so stop all pods for this change.",
        cause =
          ("The protocol between pods changes in Arc %s."):format(table.concat(versions, ", ")),
        file = object.file, line = native.line_of(object,
          ("spec.template.spec.containers.%d.image"):format(new.container_index)) }
    end
  end
end

--- Returns what identifies the origin of the shared secret: its entry in `env`, or else the Secrets of `envFrom`.
local function secret_source(model, workload)
  local pod = model.objects[workload.object].value.spec.template.spec
  local container, names = pod.containers[workload.container_index], {}
  local _, entry = patch.find(value.list(container, "env"), "name", SECRET)
  if entry then
    local _, referred = patch.find(container.env, "name", tostring(entry.value):match("%$%((.-)%)"))
    local from = (referred or entry).valueFrom
    local reference = value.at(from, "secretKeyRef") or value.at(from, "configMapKeyRef")
    return { entry.value, name = value.at(reference, "name"), key = value.at(reference, "key") }
  end
  for _, source in ipairs(value.list(container, "envFrom")) do
    names[#names + 1] = value.at(source, "secretRef.name")
  end
  return names
end

--- Returns true if the values differ or, where the input lacks one of them, their origins.
local function is_secret_changed(context, old, new)
  local before, after = setting.of(old, SECRET).text, setting.of(new, SECRET).text
  if before and after then return before ~= after end
  -- Pods that cannot start for lack of a secret are a finding, and its fix adds one.
  for _, model in ipairs({ context.model, context.target }) do
    for _, problem in ipairs(model.problems) do
      if SECRET_PROBLEMS[problem.code] then return false end
    end
  end
  return not are_equal(secret_source(context.model, old), secret_source(context.target, new))
end

--- A change of a workload that no rolling update can make, and that is not simulated.
---@class preflight.Obstacle
---@field what string
---@field kind preflight.SymptomKind
---@field effect string
---@field advice? string

---@param context preflight.Context
---@param old preflight.Workload
---@param new preflight.Workload
---@return preflight.Obstacle?
function rollout.find_obstacle(context, old, new)
  local function loses(what)
    return { what = what, kind = "lost", advice = rollout.MIGRATION,
      effect = "new pods start without the data of the old ones" }
  end
  local function splits(what, advice)
    return { what = what, kind = "stuck", effect = "old and new pods may reject each other",
      advice = (advice and advice .. " Otherwise: " or "") .. FULL_STOP }
  end
  if old.kind ~= new.kind then return loses("kind") end
  if old.namespace ~= new.namespace and old.namespace ~= "" and new.namespace ~= "" then
    return loses("namespace")
  end
  for variable, default in pairs(SHARED_DEFAULTS) do
    local before, after = setting.of(old, variable).text, setting.of(new, variable).text
    if (before or default) ~= (after or default) then return splits(variable) end
  end
  if is_secret_changed(context, old, new) then
    return splits("shared secret",
      "If only its Secret has another name or key, add both Secrets to the input.")
  end
  if find_refused_field(context.model.objects[old.object].value.spec,
    context.target.objects[new.object].value.spec) then
    return nil
  elseif old.role ~= new.role then
    return { what = "role", kind = "stuck", effect = "the cluster can lose its writers or voters" }
  end
  local before, after = old.volume, new.volume
  local lasts = before.kind:find("Claim") or before.kind == "hostPath"
  if before.kind ~= after.kind or lasts and before.places.files ~= after.places.files then
    return loses("volume")
  end
  return lasts and before.places.raft ~= "" and before.places.raft ~= after.places.raft
    and loses("Raft directory") or nil
end

--- Returns the fields with which the controller begins, and those that change. What is not part of the pod template
--- has no effect before the change, so it has its new value from the beginning.
local function split_fields(old, new)
  local before, initial = scenario.fields(old), scenario.fields(new)
  local changes = { wait = "false", replicas = initial.replicas, config = whole_config(new),
    release = steps.quote(new.exact_release) }
  for key, default in pairs(TEMPLATE_DEFAULTS) do
    changes[key] = initial[key] ~= before[key] and (initial[key] or default) or nil
    initial[key] = before[key]
  end
  initial.replicas, initial.nodes = before.replicas, before.nodes
  initial.config = ("configs[%q]"):format(old.name)
  return initial, changes
end

--- Returns the draft of the change to `context.target`, or nil and why it cannot be simulated.
---@param context preflight.Context
---@param held? {name: string, count: integer} a partition keeps this many pods of a StatefulSet as they are
---@return preflight.Draft?, string?
function rollout.draft_upgrade(context, held)
  local model, target = context.model, assert(context.target)
  local lines = { 'c:step("apply the new manifests")',
    held and HOLD:format(steps.set(held), held.count) }
  local rollback, deletions = { 'c:step("roll back")' }, {}
  local rolled, changes, fields, refusals, configs = {}, {}, {}, {}, {}
  for _, old in ipairs(model.workloads) do
    local _, new = patch.find(target.workloads, "name", old.name)
    local set = steps.set(old)
    local old_spec = model.objects[old.object].value.spec
    local new_spec = new and target.objects[new.object].value.spec
    local refused = new and old.kind == new.kind and find_refused_field(old_spec, new_spec)
    local obstacle = new and rollout.find_obstacle(context, old, new)
    if new and obstacle then
      local object = target.objects[new.object]
      return nil, ("%s:%d: a change of the %s of %s cannot be simulated, and %s%s"):format(
        object.file, object.line, obstacle.what, old.name, obstacle.effect,
        obstacle.advice and ". " .. obstacle.advice:sub(1, -2) or "")
    end
    configs[#configs + 1] = ("configs[%q] = %s"):format(old.name, whole_config(old))
    fields[old], changes[new or old] = split_fields(old, not refused and new or old)
    if refused then
      refusals[#refusals + 1] = describe_refusal(target, new, refused)
    elseif new and new_spec and not (are_equal(old_spec.template, new_spec.template)
      and old.exact_release == new.exact_release and whole_config(old) == whole_config(new)) then
      -- The partition replaces the update strategy of the held StatefulSet.
      local workload = held and held.name == new.name
        and setmetatable({ is_on_delete = false, partition = 0 }, { __index = new }) or new
      rolled[#rolled + 1], changes[workload] = workload, changes[new]
      rollback[#rollback + 1] = set .. ":undo{ wait = false }"
      deletions[#deletions + 1] = workload.is_on_delete
        and ("op:delete_pods(%s, %d)"):format(set, old.replicas) or nil
    else
      lines[#lines + 1] = SCALE:format(set, new and new.replicas or 0)
    end
    rollback[#rollback + 1] = (new or {}).replicas ~= old.replicas
      and SCALE:format(set, old.replicas) or nil
  end
  for _, new in ipairs(target.workloads) do
    if not patch.find(model.workloads, "name", new.name) then
      local added = scenario.fields(new)
      added.nodes, added.config = nil, whole_config(new)
      added.release = steps.quote(new.exact_release)
      lines[#lines + 1] = steps.controller(new, added)
      rollback[#rollback + 1] = SCALE:format(steps.set(new), 0)
    end
  end
  refusals[#refusals + 1] = find_full_stop(model, target)
  local keys, why = upgrade_cluster_keys(model, target)
  if not keys then return nil, why end
  if steps.services(target.workloads) ~= steps.services(model.workloads) then
    lines[#lines + 1] = "op:connect" .. steps.services(target.workloads)
    rollback[#rollback + 1] = "op:connect" .. steps.services(model.workloads)
  end
  table.move(deletions, 1, #deletions, #rollback + 1, rollback)
  lines[#lines + 1] = rolled[1] and steps.rollout(rolled, changes)
  return { steps = table.concat(lines, "\n"), fields = fields, cluster_keys = keys,
    configs = configs, symptoms = refusals, rollback = table.concat(rollback, "\n") }
end

return rollout

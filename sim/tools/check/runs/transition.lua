-- Finds what goes wrong between two sets of manifests, although each may be sound and no run shows it.
local edits = require "sim.tools.check.model.edits"
local hardware = require "sim.tools.import.manifest.hardware"
local harmless = require "sim.tools.check.model.harmless"
local limits = require "sim.tools.import.workload.limits"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local patch = require "sim.tools.check.model.patch"
local rollout = require "sim.tools.check.runs.rollout"
local setting = require "sim.tools.import.manifest.setting"
local value = require "sim.tools.import.value"

local transition = {}

transition.REMOVED = "/removed" -- ends the name of the item for a removed object

local SELECTING_KINDS = value.set_of "Service NetworkPolicy"
local SOURCE_KINDS = value.set_of "ConfigMap Secret"
local FAILOVER, AUTH = "ARC_CLUSTER_FAILOVER_ENABLED", "ARC_AUTH_ENABLED"
local MIXTURES_MAX, PATHS_MAX = 4, 3
local REFERENCES = { secretKeyRef = "Secret", secretRef = "Secret", secret = "Secret",
  configMapKeyRef = "ConfigMap", configMapRef = "ConfigMap", configMap = "ConfigMap",
  persistentVolumeClaim = "PersistentVolumeClaim" }

--- A change of a setting that the importer reads but does not simulate is not judged, except for these. They concern
--- only the pod that has them, or rollout.lua and the scenario cover them.
local FREE_SETTINGS = value.set_of [[
  ARC_SERVER_HOST ARC_CLUSTER_SEEDS
  ARC_CLUSTER_RAFT_BOOTSTRAP ARC_CLUSTER_ROLE ARC_CLUSTER_CLUSTER_NAME ARC_CLUSTER_TLS_ENABLED
  ARC_CLUSTER_SHARED_SECRET ARC_STORAGE_LOCAL_PATH ARC_CLUSTER_RAFT_DATA_DIR ARC_STORAGE_BACKEND
  ARC_CLUSTER_SHARED_STORAGE_MODE ARC_WAL_DIRECTORY ARC_COMPACTION_HOURLY_MIN_AGE_HOURS]]
--- Switching these on is not in doubt either.
local SWITCHES = value.set_of [[ARC_CLUSTER_FAILOVER_ENABLED ARC_COMPACTION_ENABLED
  ARC_COMPACTION_HOURLY_ENABLED ARC_COMPACTION_DAILY_ENABLED]]
--- These patterns match the unsimulated settings that concern access, stored state, or memory.
local SENSITIVE =
  { "^ARC_AUTH_", "^ARC_.*_PATH$", "^ARC_.*PAYLOAD_SIZE$", "^ARC_.*MEMORY_LIMIT$", "^GOMEMLIMIT$" }
local DEFAULTS = { ARC_SERVER_PORT = "8000", ARC_SERVER_TLS_ENABLED = "false",
  ARC_CLUSTER_COORDINATOR_ADDR = ":9100", ARC_CLUSTER_RAFT_BIND_ADDR = ":9200" }

local function find_workload(model, name)
  return select(2, patch.find(model.workloads, "name", name))
end

local function template_of(model, workload)
  return model.objects[workload.object].value.spec.template
end

local function new_symptom(kind, workload, subject, symptom)
  symptom.id = ("upgrade/%s/%s/%s"):format(kind, workload, subject)
  symptom.operation, symptom.kind, symptom.workload = "upgrade", kind, workload
  symptom.is_failure, symptom.failed_seeds = true, {}
  return symptom
end

-- ---- New selectors and old pods -----------------------------------------------------------------

--- Returns the workloads whose pod template a Service selects.
local function list_selected(service, model)
  local selector = value.map(service.value, "spec.selector")
  return list.filter(next(selector) and model.workloads or {}, function(workload)
    local labels = value.map(template_of(model, workload), "metadata.labels")
    for key, label in pairs(selector) do
      if labels[key] ~= label and not key:find("kubernetes.io/pod-", 1, true) then return false end
    end
    return workload.replicas > 0
  end)
end

--- Returns the model of a moment in the rollout: all objects are new, but only the pods of `replaced` are. Old pods
--- have read the old ConfigMaps and Secrets.
local function import_mixture(context, before, replaced)
  local objects, is_old = {}, {}
  for _, workload in ipairs(context.target.workloads) do
    is_old[workload.object] = workload ~= replaced
  end
  for index, object in ipairs(context.target.objects) do
    objects[index] = (is_old[index] or SOURCE_KINDS[object.value.kind])
      and before[edits.key(object)] or object
  end
  return native.import(objects, true)
end

local function add_mixed_problems(context, before, symptoms)
  local is_seen = {}
  local function is_first(problem)
    local key = problem.workload .. "/" .. problem.full_id
    local was_seen = is_seen[key]
    is_seen[key] = true
    return not was_seen
  end
  for _, model in ipairs { context.model, context.target } do
    list.filter(model.problems, is_first)
  end
  for index = 0, math.min(#context.target.workloads, MIXTURES_MAX) do
    local mixture = import_mixture(context, before, context.target.workloads[index]) or {}
    for _, problem in ipairs(mixture.problems or {}) do
      local object = mixture.objects[problem.object]
      local kind = object and object.value.kind
      -- A new Service has no clients yet.
      if (kind == "NetworkPolicy" or kind == "Service" and before[edits.key(object)])
        and problem.field ~= "spec.selector" and is_first(problem) then
        symptoms[#symptoms + 1] = new_symptom("cannot_start", problem.workload, problem.id, {
          sentence = ("The new %s does not fit the old pods, which run until they are replaced.")
            :format(kind), cause = problem.text, file = problem.file, line = problem.line,
          advice = "Let it fit both old and new pods until the rollout has ended." })
      end
    end
  end
end

--- Returns the symptoms of Services and NetworkPolicies, which change at once while the old pods still run.
---@param context preflight.Context
---@return preflight.Symptom[]
function transition.list_mismatches(context)
  local before, symptoms, has_change = edits.by_key(context.model), {}, false
  for _, object in ipairs(context.target.objects) do
    local kind = object.value.kind
    local old = SELECTING_KINDS[kind] and before[edits.key(object)]
    has_change = has_change
      or SELECTING_KINDS[kind] and not (old and patch.are_equal(old.value.spec, object.value.spec))
    local served = old and kind == "Service" and list_selected(old, context.model)[1]
    local name = value.text(object.value, "metadata.name")
    if served and not (next(value.map(object.value, "spec.selector")) or object.is_reported) then
      symptoms[#symptoms + 1] = new_symptom("cannot_start", served.name, "selector-" .. name, {
        sentence = ("Service %s selects no pod."):format(name), advice = "Keep its selector.",
        cause = "Without a selector, Kubernetes no longer maintains its endpoints.",
        file = object.file, line = object.line })
    elseif served and list_selected(object, context.target)[1]
      and not list_selected(object, context.model)[1] then
      symptoms[#symptoms + 1] = new_symptom(served.role == "writer" and "no_writer" or "no_reader",
        served.name, "selector-" .. name, {
          sentence = ("Service %s has no endpoint until the first new pod is ready."):format(name),
          cause = "Its new selector applies at once, and matches none of the old pods.",
          advice = "Select only by labels that both the old and the new pods have.",
          file = object.file, line = native.line_of(object, "spec.selector") })
    end
  end
  if has_change then add_mixed_problems(context, before, symptoms) end
  return symptoms
end

-- ---- Changes that no rollout can make -----------------------------------------------------------

--- Returns the new workload that takes the place of one that the new manifests lack.
local function find_successor(context, old)
  if find_workload(context.target, old.name) then return nil end
  return list.filter(context.target.workloads,
    function(new) return new.role == old.role and not find_workload(context.model, new.name) end)[1]
end

--- Returns a symptom for each change that --to refuses to simulate, and for each workload that loses its claims.
---@param context preflight.Context
---@return preflight.Symptom[]
function transition.list_obstacles(context)
  return list.map(context.model.workloads, function(old)
    local new, successor = find_workload(context.target, old.name), find_successor(context, old)
    local obstacle = new and rollout.find_obstacle(context, old, new)
      or successor and old.volume.kind == "volumeClaimTemplate" and { what = "name", kind = "lost",
        effect = ("the pods of %s get new, empty volume claims"):format(successor.name),
        advice = rollout.MIGRATION }
    if not obstacle then return nil end
    local object = context.target.objects[assert(new or successor).object]
    return new_symptom(obstacle.kind, old.name, obstacle.what:lower():gsub("%W", "-"), {
      sentence = ("The %s of %s changes, so %s."):format(obstacle.what, old.name, obstacle.effect),
      cause = "No rolling update can make this change safely.", advice = obstacle.advice,
      file = object.file, line = object.line })
  end)
end

--- Returns the "kind/name" by which other objects refer to one.
local function reference_to(object)
  local kind = object.value.kind:gsub("^Cluster", "")
  local is_secret = kind:find("Secret$") or kind == "Certificate"
  return ("%s/%s"):format(is_secret and "secret" or kind:lower(), object.provides)
end

--- Returns a symptom for each removed object that the new manifests still need. Marks its edit as the cause.
---@param old preflight.Model
---@param new preflight.Model
---@param all preflight.Edit[]
---@return preflight.Symptom[]
function transition.list_broken_references(old, new, all)
  local exists, is_edited = {}, {}
  for _, edit in ipairs(all) do
    if not edit.path:find("^metadata") then is_edited[edit.kind .. " " .. edit.name] = true end
  end
  for _, object in ipairs(new.objects) do
    if object.use then exists[reference_to(object)] = true end
  end
  return list.map(all, function(edit)
    local reference = edit.use and edit.path == "" and edit.old and reference_to(edit.old)
    local user, former = new.needed[reference], old.needed[reference]
    -- Without its Service, a route no longer counts as a part of the cluster.
    if former and edit.kind == "Service" and not is_edited[former.title] then
      user = user or former
    end
    if exists[reference] or not user then return nil end
    local symptom = new_symptom("cannot_start", edit.kind, edit.name:gsub("[^%w._-]", "_"), {
      sentence = ("%s %s is removed, but %s still needs it.")
        :format(edit.kind, edit.name, user.title), file = user.file, line = user.line,
      cause = "Nothing in the new manifests provides it.",
      advice = "Keep it, or change the reference. Accept this only if something else creates it." })
    symptom.workload, edit.is_needed, edit.affects = nil, true, { [symptom.id] = true }
    return symptom
  end)
end

-- ---- Changes that are not judged ----------------------------------------------------------------

--- Adds the required references to objects that the input lacks, as "KIND/NAME" or "KIND/NAME/KEY".
local function add_absent(model, member, absent)
  for key, child in next, type(member) == "table" and member or {} do
    local name = REFERENCES[key] and value.at(child, "optional") ~= true and REFERENCES[key] .. "/"
      .. value.text(child, "name") .. value.text(child, "secretName")
      .. value.text(child, "claimName")
    if name and not model.provided[name] then
      absent[name .. value.text(child, "key"):gsub("^.", "/%0")] = true
    end
    add_absent(model, child, absent)
  end
  return absent
end

local function list_absent(model)
  return add_absent(model,
    list.map(model.workloads, function(workload) return template_of(model, workload) end), {})
end

--- Two DNS names of one pod are the same address.
local function unsimulated_text(workload, variable)
  local text = setting.of(workload, variable).identity or DEFAULTS[variable] or ""
  return variable:find("ADVERTISE_ADDR$") and text:gsub("^([^.]*%.[^.]*)%.[^:]*%.svc[^:]*", "%1")
    or text
end

local function is_subset(names, others)
  return not others or names ~= nil and not list.filter(names, function(name)
    return not list.filter(others, function(other) return other == name end)[1]
  end)[1]
end

--- Returns true if a value differs, unless it is a limit that remains ample.
local function is_doubtful(variable, before, after)
  if before == after then return false end
  if not (variable:find("LIMIT$") or variable:find("PAYLOAD_SIZE$")) then return true end
  local unit = variable:find("^GO") and "iB$" or "B$"
  return not (after == "" or after:find("^[1-9][%d.]* ?G" .. unit)
    or after:find("^[1-9]%d%d+ ?M" .. unit))
end

local function doubt_workload(old, new, old_problems, new_items, add)
  for _, name in ipairs(limits.list_cuts(old, new)) do
    local field = ("field/%s/containers.%s.resources.limits."):format(new.name, new.container)
    if not (patch.find(new_items, "name", field .. name)
      or patch.find(new_items, "name", ("setting/%s/%s"):format(new.name, name))) then
      add(name, "%s cuts %s by more than a quarter, or sets it low. This limit is not simulated.")
    end
  end
  if limits.is_start_cut(old, new) then
    local before = old.start_allowance_s and old.start_allowance_s .. " s" or "no limit"
    add("start-time", ("The probes of %%s allow %d s for a start, instead of %s. Slow starts, \z
      such as the replay of a long log, are not simulated."):format(new.start_allowance_s, before))
  end
  if new.release ~= "current" and limits.is_heap_loosened(old, new) then
    add("GOGC", "%s turns %s off or far up, or lifts the GOMEMLIMIT that it relies on. The use of \z
      memory is not simulated.")
  end
  if old.user ~= new.user and new.has_init_container then
    add("user", "%s changes its %s. Its init containers may leave files that it cannot open.")
  end
  -- Other writers may still take writes, so the runs need not show that no primary is left.
  if old.role == "writer" and setting.of(old, FAILOVER).flag
    and not setting.of(new, FAILOVER).flag then
    add(FAILOVER, "%s turns %s off. Deletions, retention and continuous queries then stop with \z
      the primary writer, which is not simulated.")
  end
  -- The runs have only its effect on a pod's start. Arc's default is true.
  if (setting.of(old, AUTH).flag == false) ~= (setting.of(new, AUTH).flag == false) then
    add(AUTH, "%s changes %s. Whether clients need a token is not simulated.")
  end
  local was_wrong = {}
  for _, problem in ipairs(old_problems) do
    if problem.workload == old.name then was_wrong[problem.variable or ""] = true end
  end
  for variable in pairs(patch.merge(old.settings, new.settings)) do
    if not (FREE_SETTINGS[variable] or was_wrong[variable] or setting.of(old, variable).pair
      or setting.of(new, variable).pair
      or SWITCHES[variable] and unsimulated_text(new, variable) == "true")
      and is_doubtful(variable, unsimulated_text(old, variable),
        unsimulated_text(new, variable)) then
      add(variable, "%s changes %s. Peers, clients or stored data may depend on the old value.")
    end
  end
  for variable in pairs(patch.merge(old.ignored_settings, new.ignored_settings)) do
    local before, after = old.ignored_settings[variable], new.ignored_settings[variable]
    if list.filter(SENSITIVE, function(pattern) return variable:find(pattern) end)[1]
      and is_doubtful(variable, before or "", after or "") then
      add(variable, "%s changes %s, which is not simulated. Clients or pods may depend on it.")
    end
  end
  if not old.volume.kind:find("Claim") then return end
  if old.role == "writer" and not old.wal and old.volume.places.wal ~= new.volume.places.wal then
    add("wal.directory", "%s moves %s, so a new pod does not replay the log of the old one.")
  end
  if not (is_subset(old.placement.nodes, new.placement.nodes)
    and is_subset(old.placement.zones, new.placement.zones)) then
    add("placement", "%s narrows its %s. A pod stays Pending if its volume is bound elsewhere.")
  end
end

--- Adds an item for each edit of a workload that the runs do not show, because an option overrides it.
local function doubt_overridden(context, old, new, add)
  local template = "%%s changes its %%s, but %s overrides that, so the edit is not simulated."
  for subject, option in pairs(list.copy(old.overriders, new.overriders)) do
    if old.stated[subject] ~= new.stated[subject] then
      add(subject, template:format((option:gsub("%%", "%%%%"))))
    end
  end
  local old_cache, old_bytes = hardware.cache(context.model.workloads)
  local new_cache, new_bytes = hardware.cache(context.target.workloads)
  local shrinks_cache = new_cache ~= old_cache and new_bytes < old_bytes
  if shrinks_cache and new.memory_bytes == new_bytes and not context.load.defaults.cache then
    add("memory", "%s lowers its %s limit, and with it the page cache, but --cache overrides that.")
  end
end

local function item_name(name) return "change/" .. name:gsub("[^%w/._-]", "_") end

--- Returns the items for changed settings and placements, and for what the new pods rely on outside the input.
---@param context preflight.Context
---@param all? preflight.Edit[] those that are findings already get no item
---@return import.Unjudged[]
function transition.list_unjudged(context, all)
  local old, new, found = context.model, assert(context.target), {}
  local function add(name, object, text, subject)
    if patch.find(found, "name", item_name(name)) then return end
    found[#found + 1] = { name = item_name(name), text = text, subject = subject,
      file = object.file, line = object.line }
  end
  for _, before in ipairs(old.workloads) do
    local name, after = before.name, find_workload(new, before.name)
    if after then
      local function add_subject(subject, template)
        add(name .. "/" .. subject, new.objects[after.object], template:format(name, subject),
          { after.stated[subject], after.limits[subject], after.requests[subject],
            subject == "start-time" and after.start_allowance_s,
            subject == "GOGC" and after.ignored_settings.GOMEMLIMIT })
      end
      doubt_overridden(context, before, after, add_subject)
      doubt_workload(before, after, old.problems, new.unjudged, add_subject)
    end
  end
  local was_absent, is_finding = list_absent(old), {}
  for _, edit in ipairs(all or {}) do
    if edit.is_needed then is_finding[reference_to(edit.old)] = true end
  end
  for name in pairs(list_absent(new)) do
    if not (was_absent[name] or is_finding[name:lower():match("^[^/]*/[^/]*")]) then
      add(name, {},
        ("The new pods start only if %s exists, which is not in the input."):format(name))
    end
  end
  if old.placement.zones and not new.placement.zones then
    add("zones", {}, "The manifests no longer mention zones, so all pods may run in one.")
  end
  return found
end

local function describe_unknown(group)
  local first = group[1]
  local subject = ("%s %s"):format(first.kind, first.name)
  if first.path == "" then
    return ("%s is %s, which may affect the pods, their data or their clients.")
      :format(subject, first.action)
  end
  local paths, more = list.head(list.map(group, function(edit)
    return ("%s is %s"):format(edit.path:gsub("^spec%.template%.spec%.", ""), edit.action)
  end), PATHS_MAX)
  return ("In %s, %s%s. %s"):format(subject, table.concat(paths, ", "),
    more > 0 and ", and more" or "",
    first.is_frozen and "The object is immutable, so Kubernetes refuses that."
      or "The effect of that is not simulated, and not known to be harmless.")
end

--- Returns an item for each object with edits that are neither simulated nor harmless. Sets their `is_unknown`, and
--- adds the item to their `affects`.
---@param context preflight.Context
---@param all preflight.Edit[]
---@return import.Unjudged[]
function transition.list_unknown(context, all)
  local unknown = list.filter(all, function(edit)
    edit.is_unknown =
      not (edit.harmless or edit.is_needed or harmless.is_simulated(edit, context.model))
    return edit.is_unknown
  end)
  return list.map(list.group(unknown, function(edit) return edit.object end), function(group)
    local first = group[1]
    local is_workload = first.kind == (find_workload(context.model, first.name) or {}).kind
    local suffix = first.path == "" and first.old and transition.REMOVED or ""
    local name = item_name(is_workload and first.name or edits.key(first.object)) .. suffix
    for _, edit in ipairs(group) do
      edit.affects = list.copy(edit.affects or {}, { [name] = true })
    end
    return { name = name, text = describe_unknown(group), file = first.file, line = first.line,
      edits = table.concat(list.map(group,
        function(edit) return ("%s %s %s"):format(edit.path, edit.action, edit.after) end), " ") }
  end)
end

return transition

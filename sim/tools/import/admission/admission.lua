-- Reports what the API server, its admission plugins or the kubelet are certain to refuse. It assumes Kubernetes 1.34
-- with its default feature gates, and no mutating webhooks.
local KINDS = require "sim.tools.import.admission.kinds"
local formats = require "sim.tools.import.admission.formats"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local kubelet = require "sim.tools.import.admission.kubelet"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local policies = require "sim.tools.import.admission.policies"
local rule = require "sim.tools.import.admission.rule"
local selection = require "sim.tools.import.workload.selection"
local value = require "sim.tools.import.value"

local admission = {}

local POLICIES_MAX = 10 -- of each kind; bounds the time that matching them with containers takes

local kind_by_lower_case = {}
for kind in pairs(KINDS) do kind_by_lower_case[kind:lower()] = kind end

--- The root cursor of the last object of each kind, namespace and name, in the order of the input.
local roots = value.new_map()

local function key_of(kind, namespace, name) return ("%s\n%s\n%s"):format(kind, namespace, name) end

--- Replaces a ConfigMap or Secret with the set of its keys, so that a dump of a whole cluster fits into memory.
local function keep_only_keys(root)
  local keys = {}
  for _, map in ipairs(rule.find(root, "data|stringData|binaryData")) do
    for _, key in ipairs(json.is_object(map.value) and json.keys(map.value) or {}) do
      keys[key] = true
    end
  end
  return { document = root.document, violations = root.violations, keys = keys }
end

--- The keys of the Secrets that operators create, with the keys of `roots`.
local generated = {}

--- Records the keys of an ExternalSecret or SealedSecret, unless other sources or a template can add more.
local function add_generated(document, object)
  local keys, name = {}, value.shown(object, "spec.target.name")
  for _, path in ipairs { "dataFrom", "target.template", "template.data" } do
    if value.has(object.spec, path) then return end
  end
  if (value.at(object, "spec.target.creationPolicy") or "Owner") ~= "Owner"
    or value.has(object, "spec.template.metadata.annotations") then
    return
  end
  for _, entry in ipairs(value.list(object, "spec.data")) do
    keys[value.text(entry, "secretKey")] = true
  end
  for key in pairs(value.map(object, "spec.encryptedData")) do keys[key] = true end
  generated[key_of("Secret", document.namespace, name == "" and document.name or name)] =
    next(keys) and { keys = keys }
end

--- Validates an object of the input. Ends the import if its name could split a printed command.
---@param document table
---@param object table
function admission.add(document, object)
  local kind, root = kind_by_lower_case[document.kind:lower()], rule.root(document, object)
  local group = value.text(object, "apiVersion"):match("^([%l%d.-]+)/v%d") or ""
  if document.kind == "ExternalSecret" or document.kind == "SealedSecret" then
    add_generated(document, object)
  end
  -- A custom resource may have the name of a built-in kind.
  local is_custom = group:find("%.") and not group:find("%.k8s%.io$")
  for _, at in ipairs(kind and rule.find(root, "metadata.name|namespace") or {}) do
    if type(at.value) == "string" and at.value:find("%c") then
      local path, line = at:locate()
      job.fail({ file = document.file, line = line },
        "%s: %s has a line break or another control character", kind, path)
    end
  end
  -- `replisim import-k8s` also writes scenarios from excerpts, which are not meant to be applied.
  local is_excerpt = not native.options.is_strict and not root:get("apiVersion")
  if not kind or is_custom or is_excerpt then return end
  -- The API server omits apiVersion from the items of a list, which have a uid.
  rule.apply(root, { kind = formats.one_of(kind), KINDS[kind].rules,
    [root:get("metadata.uid") and "apiVersion" or "apiVersion!"] =
      formats.one_of(KINDS[kind].versions, "is not one that Kubernetes 1.34 serves"),
    ["metadata!"] = { formats.metadata, namespace = formats.label,
      [root:get("metadata.generateName") and "name" or "name!"] = KINDS[kind].name } })
  local is_source = kind == "ConfigMap" or kind == "Secret"
  value.put(roots, key_of(kind, document.namespace, document.name),
    is_source and keep_only_keys(root) or root)
end

--- Returns true for a quoted port number in a probe of the node, which workload/probe.lua reports.
local function is_reported_elsewhere(controller, at)
  return at.key == "port" and value.string(at.value):find("^%d+$")
    and value.string(at.parent.parent.key):find("Probe$")
    and at.parent.parent.parent.value == controller.container.value
end

--- Reports and clears the violations of an object. `fields` go into each problem.
local function report(controller, root, code, fields)
  local document = root.document
  for index, violation in ipairs(root.violations) do
    local path, line = violation.at:locate()
    if not is_reported_elsewhere(controller, violation.at) then
      controller.setup:problem(code, { kind = document.kind, name = document.name, path = path,
        short_path = path:gsub("^spec%.template%.spec%.", ""):gsub("^spec%.", ""),
        mistake = violation.mistake, correction = violation.remedy, policy = fields.policy,
        file = document.file, line = line,
        is_doubtful = fields.is_doubtful or violation.is_doubtful })
    end
    root.violations[index] = nil
  end
end

local function namespace_of(document)
  return document.namespace == "" and native.options.namespace or document.namespace
end

local function check_keys(controller, pod)
  for _, reference in ipairs(kubelet.list_keys(pod)) do
    local id = key_of(reference.kind, controller.namespace, reference.name)
    local source = generated[id] or roots[id]
    local key = value.string(reference.key.value)
    if source and key ~= "" and not source.keys[key] then
      controller.setup:problem("missing_key", { name = reference.kind .. " " .. reference.name,
        key = native.printable(key), variable = key:match("^%u[%u%d]*_[%u%d_]+$"),
        field = reference.key:dotted_path() })
    end
  end
end

--- A policy certainly applies only if it and the workload name the same namespace, or both name none.
local function check_policies(controller, root, by_kind, used)
  local spec, namespace = root:child("spec"), namespace_of(controller)
  local function find(kind)
    return (list.head(list.filter(by_kind[kind] or {}, function(policy)
      return kind == "Namespace" and (namespace == "" or policy.document.name == namespace)
        or kind ~= "Namespace" and selection.may_share_namespace(controller, policy.document)
    end), POLICIES_MAX))
  end
  local function blame(policy, is_doubtful)
    report(controller, root, "forbidden", { is_doubtful = is_doubtful,
      policy = policy.document.kind .. " " .. policy.document.name })
  end
  local ranges = find("LimitRange")
  for _, policy in ipairs(find("Namespace")) do
    blame(policy, policies.check_security(policy, spec) or namespace == "")
  end
  for _, range in ipairs(ranges) do
    policies.check_range(range, spec, ranges)
    blame(range, namespace_of(range.document) ~= namespace)
  end
  for _, quota in ipairs(find("ResourceQuota")) do
    used[quota] = used[quota] or {}
    policies.check_quota(quota, spec, ranges, used[quota])
    blame(quota, namespace_of(quota.document) ~= namespace)
  end
end

--- Reports the violations of the controllers, and of the other objects in their namespace. The latter count for the
--- workload of the same name, or else for the first one. Workloads that --select excludes are skipped.
---@param controllers table[]
function admission.check(controllers)
  local running = list.filter(controllers, function(controller) return controller.replicas > 0 end)
  local by_kind, by_name, is_selected, used = {}, {}, {}, {}
  for _, controller in ipairs(controllers) do is_selected[controller.document] = true end
  for _, controller in ipairs(running) do by_name[controller.name] = controller end
  for _, root in pairs(roots) do
    local document = root.document
    local controller = by_name[document.name] or running[1]
    by_kind[document.kind] = by_kind[document.kind] or {}
    table.insert(by_kind[document.kind], root)
    if is_selected[document] or selection.may_share_namespace(controller, document)
      and not (native.options.selections[1] and value.has(root.value, "spec.template")) then
      report(controller, root, "invalid", {})
    end
  end
  for _, controller in ipairs(running) do
    local root = rule.root(controller.document, controller.document.value)
    kubelet.check(root:child("spec"))
    report(controller, root, "unstartable", {})
    check_keys(controller, root:child("spec", "template", "spec"))
    check_policies(controller, root, by_kind, used)
  end
end

return admission

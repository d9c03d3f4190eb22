-- Builds the model of the cluster that Kubernetes manifests describe. rollout.lua writes a scenario from it, and
-- model.lua a document for `replisim check`.
--
-- A document is one Kubernetes object, with a printable `kind`, `name` and `namespace`, and its `file` and `line`. Only
-- a document of an imported kind has a `value`, and `marks` for its used fields. Another has an `unread_value` if it
-- could affect the pods. A document `is_replaced` if a later object has the same kind, namespace and name.
--
-- A controller is the workload (see selection.lua) of a StatefulSet or Deployment. A selected one also has:
--   document, documents        its own document, and all of the input
--   spec, pod_spec, container  fields of its document
--   setup, replicas, volume, claims, headless_service, budgets, is_on_delete, partition
--   arguments                  the arguments of c:statefulset or c:deployment, each "key = value"
--   new_pod                    a node that holds the role of pods that are added later
--   node_ids
--   autoscaler                 a document; `replicas` is then its minimum, and may be below `declared_replicas`
--   first_ordinal              ordinals.start of a StatefulSet
--   write_routes, query_routes  what the clients' Services select of it (services.lua)
--   policies                   the NetworkPolicies that select its pods (network.lua)
--   replacement_s              how long replacing one pod may take, according to its fields
--   must_surge                 a rollout deletes no pod before a new one is ready
--   rules, placement           where its pods may run (constraints.lua), and where they do (placement.lua)
--   is_held                    `paused` or `partition` keeps a rollout from replacing any pod
local Field = require "sim.tools.import.manifest.field"
local admission = require "sim.tools.import.admission.admission"
local autoscaler = require "sim.tools.import.manifest.autoscaler"
local budgets = require "sim.tools.import.manifest.budgets"
local cluster = require "sim.tools.import.workload.cluster"
local config = require "sim.tools.import.workload.config"
local container = require "sim.tools.import.workload.container"
local coverage = require "sim.tools.import.fields.coverage"
local dns = require "sim.tools.import.manifest.dns"
local fields = require "sim.tools.import.manifest.controller"
local image = require "sim.tools.import.workload.image"
local ingest = require "sim.tools.import.workload.ingest"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local network = require "sim.tools.import.manifest.network"
local objects = require "sim.tools.import.fields.objects"
local placement = require "sim.tools.import.manifest.placement"
local overrides = require "sim.tools.import.manifest.overrides"
local redact = require "sim.tools.import.redact"
local references = require "sim.tools.import.manifest.references"
local related = require "sim.tools.import.manifest.related"
local roles = require "sim.tools.import.workload.roles"
local selection = require "sim.tools.import.workload.selection"
local services = require "sim.tools.import.manifest.services"
local value = require "sim.tools.import.value"
local volume = require "sim.tools.import.manifest.volume"

local read = {}

local NAME_BYTES_MAX = 63
local FILES_SHOWN_MAX, NODES_SHOWN_MAX = 3, 6
local IMPORTED_KINDS = value.set_of [[
  StatefulSet Deployment Service PodDisruptionBudget PersistentVolumeClaim NetworkPolicy
  HorizontalPodAutoscaler Ingress HTTPRoute]]

-- These kinds name manifests instead of containing them. Each has the way to render those.
local RENDER_CHART = "render its chart with `helm template RELEASE CHART --values FILE`"
local RENDER_APPLICATION = "render it with `argocd app manifests NAME`"
local WRAPPERS = {
  HelmRelease = RENDER_CHART .. ", where FILE has its spec.values", HelmChart = RENDER_CHART,
  Application = RENDER_APPLICATION, ApplicationSet = RENDER_APPLICATION,
  Kustomization = "render it with `kubectl kustomize FOLDER`",
}

local options = native.options

-- Documents

local documents, by_name = {}, {}

local function is_compose_file(object)
  for _, service in pairs(value.map(object, "services")) do
    if value.text(service, "image") ~= "" or value.has(service, "build") then return true end
  end
  return false
end

local function add_document(object, file, line, keeps_sources)
  local kind = value.shown(object, "kind")
  local document = { kind = kind, name = value.shown(object, "metadata.name"),
    namespace = value.shown(object, "metadata.namespace"), file = file, line = line }
  -- For a chart in a registry, some versions of Helm print these two lines before the manifests.
  if kind == "" and value.has(object, "Pulled") and value.has(object, "Digest") then return {} end
  table.insert(documents, document)
  if kind == "" and is_compose_file(object) then
    job.fail(document, "this is a Docker Compose file; replisim reads only Kubernetes manifests")
  elseif kind == "" then
    job.fail(document, "not a manifest: it has no `kind`. If this is a chart or its values, render "
      .. "it with `helm template`")
  end
  redact.object(object)
  admission.add(document, object)
  if kind == "CustomResourceDefinition" and value.has(object, "spec.versions") then
    object.spec.versions = {} -- The schemas are large, and nothing reads them.
  end
  local _, is_kept_source = container.keep_source(object)
  if IMPORTED_KINDS[kind] or keeps_sources and is_kept_source then
    local key = kind .. "\n" .. document.namespace .. "\n" .. document.name
    if by_name[key] then by_name[key].is_replaced = true end
    by_name[key], document.value, document.marks = document, object, {}
  elseif kind ~= "ReplicaSet" and kind ~= "Job"
    and image.has_database(value.at(object, "spec.template")) then
    -- A ReplicaSet belongs to a Deployment, and a Job is not a member of the cluster.
    job.doubt({ "object", kind, document.name }, document,
      "%s %s runs nodes, but only StatefulSets and Deployments are simulated.",
      kind, document.name)
  end
  document.unread_value = not document.value and objects.needs_value(object) and object or nil
  return document
end

local function read_documents(keeps_sources)
  local names = table.move(options.files, 1, #options.files, 1, {})
  for index, file in ipairs(options.files) do
    native.read(index, function(object, line, template)
      add_document(object, file, line, keeps_sources).template = template
    end)
  end
  for index, object in ipairs(options.objects or {}) do
    local file = value.shown(object, "file")
    job.append_unique(names, file, math.huge)
    add_document(object.value, file, object.line or 0).number = index
  end
  job.input_name = job.join(names, FILES_SHOWN_MAX)
end

-- Controllers

local function find_controllers()
  local controllers, has_kind = {}, {}
  for _, document in ipairs(documents) do
    local kind, pod = document.kind, value.at(document.value, "spec.template")
    has_kind[kind] = true
    if (kind == "StatefulSet" or kind == "Deployment") and not document.is_replaced then
      table.insert(controllers, {
        name = document.name, namespace = document.namespace, kind = kind,
        has_selected_label = selection.has_label(document.value) or selection.has_label(pod),
        has_node_image = image.has_database(pod),
        document = document, documents = documents, arguments = {}, budgets = {},
        is_on_delete = false,
      })
    end
  end
  for _, document in ipairs(#controllers == 0 and documents or {}) do
    if WRAPPERS[document.kind] then
      job.fail(document, "this %s only refers to the manifests; %s, and give replisim the output",
        document.kind, WRAPPERS[document.kind])
    end
  end
  if #controllers == 0 then
    local advice = has_kind.Event and "; read its events with --events"
      or has_kind.Pod and "; read its pods with --pods, together with the --events of an incident"
    job.refuse("has no StatefulSet and no Deployment%s",
      advice and advice .. options.events_hint or "")
  end
  return controllers
end

local function choose_container(controller, containers)
  local _, index = container.choose(controller.pod_spec.parent.value, controller.name)
  if index then return containers:element(index), index end
  local names = list.map(containers:list(), function(spec) return value.shown(spec, "name") end)
  containers:refuse(options.container and #names > 0
    and "has no container with the name of --container, only: " .. job.join(names)
    or "has no container")
end

--- `seen` counts the controllers and the pods so far, and holds the names.
local function read_controller(controller, seen)
  local root = Field.root(controller.document)
  controller.spec, controller.pod_spec = root:at("spec"), root:at("spec.template.spec")
  local containers, name = controller.pod_spec:at("containers"), root:at("metadata.name")
  if not controller.name:find("^[%w.-]+$") or #controller.name > NAME_BYTES_MAX then
    name:refuse("is not a name of 1 to 63 letters, digits, - and .")
  end
  if seen.names[controller.name] then name:refuse("is also the name of another controller") end
  controller.replicas = controller.spec:at("replicas"):number(1)
  autoscaler.read(controller)
  controller.container, controller.container_index = choose_container(controller, containers)
  overrides.scale(controller)
  seen.names[controller.name] = true
  seen.pods, seen.controllers = seen.pods + controller.replicas, seen.controllers + 1
  if math.max(seen.pods, seen.controllers) > job.NODES_MAX then
    root:at("spec.replicas"):refuse(("gives more than %d pods in total"):format(job.NODES_MAX))
  end
  controller.setup = config.read(controller, controller.pod_spec.parent.value,
    controller.container.value, controller.document)
  image.keep_version(controller.setup)
  fields.read_spec(controller)
  volume.read(controller)
  fields.read_pod(controller)
  related.read(controller)
end

--- Reads the input, and the controllers of the cluster.
---@param keeps_sources? boolean the documents of ConfigMaps and Secrets keep their values too
---@return table[] controllers, table[] documents
function read.controllers(keeps_sources)
  read_documents(keeps_sources)
  local controllers = selection.choose(find_controllers())
  local seen = { controllers = 0, pods = 0, names = {} }
  for _, controller in ipairs(controllers) do read_controller(controller, seen) end
  if seen.pods == 0 then job.refuse("has no pods: `replicas` is 0") end
  return controllers, documents
end

-- Nodes

--- Adds the controller's pods to `nodes`, and the names that --role may match to `names`.
local function add_nodes(controller, nodes, names)
  local name, setup = controller.name, controller.setup
  local stated = setup.role or roles.from_pod(setup.pod, setup.container) or roles.in_name(name)
  local role = roles.choose(name, name, stated)
  setup:record_override("role", stated, role ~= stated and "--role")
  controller.new_pod = { workload = controller, role = role }
  table.insert(nodes, controller.new_pod)
  table.insert(names, name)
  for ordinal = 0, controller.replicas - 1 do
    local node = { name = name .. "-" .. ordinal, workload = controller, role = role,
      is_simulated = true, is_initial = true }
    if controller.kind == "StatefulSet" then
      node.role = roles.choose(node.name, name, role)
      table.insert(names, node.name)
      if node.role ~= stated then setup:record_override("role", stated, "--role") end
    end
    if options.sets and setup.role and node.role ~= setup.role then
      setup:note("severe", "--role overrides the role: %s -> %s.", setup.role, node.role)
    end
    table.insert(setup.nodes, node)
    table.insert(nodes, node)
  end
end

local function assign_node_ids(controller, counts)
  local setup, ids = controller.setup, {}
  for index, node in ipairs(setup.nodes) do
    roles.assign_id(node, counts)
    ids[index] = node.id
  end
  controller.node_ids = ids
  job.note("simulated", "%s %s, %s%s%s", controller.kind, controller.name, job.count(#ids, "pod"),
    #ids > 0 and ": " or "", job.join(ids, NODES_SHOWN_MAX))
  if #ids == 0 then
    setup:doubt("no-replicas", nil,
      "replicas is 0, so the simulated cluster starts without these pods. If "
      .. "an autoscaler adds them, set replicas to their usual number.")
  elseif controller.is_held then
    setup:doubt("held-rollout", nil,
      "the rollout replaces no pod, because of `partition` or `paused`.")
  elseif controller.is_on_delete then
    setup:doubt("on-delete", nil, "with OnDelete, Kubernetes replaces no pod by itself. %s",
      options.sets and "A scenario must delete them, or change the strategy."
        or "The simulation deletes one pod at a time, and waits until it is ready again.")
  end
  -- All pods have one template, so a node id that does not contain the pod's name is not unique.
  if #ids > 1 and not setup.is_standalone and setup:value("ARC_CLUSTER_NODE_ID") then
    setup:problem("same_node_id", { variable = "ARC_CLUSTER_NODE_ID" })
  end
end

--- Gives roles and ids to the pods, notes what was ignored, and returns the combination of the setups.
---@param controllers table[]
---@return table cluster
function read.cluster(controllers)
  local combined, nodes, names = cluster.new(), {}, {}
  for _, controller in ipairs(controllers) do add_nodes(controller, nodes, names) end
  roles.check_options(names)
  if not roles.assign_defaults(nodes) then
    if options.is_strict then
      job.refuse("no pod is a writer. Add the writers' manifests, or name them with --select or "
        .. "--role NAME=writer")
    end
    combined.counts.writer = 1
    job.note("assumed", "no pod is a writer, so writer-1 is added, without a controller (--role)")
  end
  local all_budgets = budgets.read(controllers)
  combined.placement = placement.read(controllers)
  combined.placement.budgets = all_budgets
  for index, controller in ipairs(controllers) do
    references.check(controller)
    autoscaler.check(controller)
    assign_node_ids(controller, combined.counts)
    combined.setups[index] = controller.setup
  end
  admission.check(controllers)
  services.route(controllers)
  network.check(controllers)
  dns.check(controllers)
  ingest.check(controllers)
  coverage.report(controllers, documents, Field.root)
  cluster.combine(combined)
  return combined
end

return read

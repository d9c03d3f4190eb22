-- Reads the files of manifests, chooses the controllers of the cluster, and builds the model.
local Container = require "sim.import.workload.container"
local Job = require "sim.import.job"
local cluster = require "sim.import.workload.cluster"
local controller_reader = require "sim.import.manifest.controller"
local ignored = require "sim.import.manifest.ignored"
local image = require "sim.import.workload.image"
local list = require "sim.import.list"
local model = require "sim.import.manifest.model"
local native = require "sim.import.native"
local value = require "sim.import.value"
local workload = require "sim.import.workload.workload"

local FILES_SHOWN_MAX = 3
local DOCUMENT_BYTES = 200 -- the memory that a document takes without its value
local CONTROLLER_KINDS = list.set "StatefulSet Deployment"
local RELATED_KINDS = list.set "Service PodDisruptionBudget PersistentVolumeClaim"
-- A ReplicaSet belongs to a Deployment, and a Job is not a member of the cluster.
local NON_MEMBER_KINDS = list.set "ReplicaSet Job"
local IDS_SHOWN_MAX = 6

---- Documents ----

-- Returns the document of an item. Only the kinds that can be imported keep their value.
local function new_document(job, item)
  if value.text(item.value, "kind") == "" then
    Job.fail(item, "this is no manifest: it has no `kind`. Of a chart and its values, \z
      `helm template` prints the manifests")
  end
  local kind, name = native.escape(item.kind), value.name(item.value, "metadata.name")
  native.charge(item, DOCUMENT_BYTES + #name)
  if CONTROLLER_KINDS[kind] or RELATED_KINDS[kind] then
    native.charge(item, item.memory_bytes)
    return {
      kind = kind, name = name, namespace = value.name(item.value, "metadata.namespace"),
      value = item.value, place = { file = item.file, line = item.line }, marks = {},
    }
  end
  if not NON_MEMBER_KINDS[kind] and image.runs_node(value.get(item.value, "spec.template")) then
    job:note("warning", "%s %s runs nodes, but only StatefulSets and Deployments are simulated.",
      kind, name)
  end
  Container.keep_source(job, item)
  return { kind = kind, name = name }
end

-- Returns all documents, and those of the related kinds by kind.
local function read_documents(job)
  local documents, by_kind, by_identity = {}, {}, {}
  for kind in pairs(RELATED_KINDS) do by_kind[kind] = {} end
  local function add(item)
    local document = new_document(job, item)
    list.add(documents, document)
    if not document.value then return end
    local identity = table.concat({ document.kind, document.namespace, document.name }, "\n")
    if by_identity[identity] then by_identity[identity].is_replaced = true end
    by_identity[identity] = document
    if by_kind[document.kind] then list.add(by_kind[document.kind], document) end
  end
  for index in ipairs(job.options.files) do native.read_file(index, "manifests", add) end
  return documents, by_kind
end

-- Returns a workload for each controller, and a map from each workload to its document.
local function find_workloads(job, documents, place)
  local workloads, document_of, has_kind = {}, {}, {}
  for _, document in ipairs(documents) do
    has_kind[document.kind] = true
    if CONTROLLER_KINDS[document.kind] and not document.is_replaced then
      local template = value.get(document.value, "spec.template")
      list.add(workloads, {
        name = document.name, namespace = document.namespace, kind = document.kind,
        has_selected_label = workload.has_selected_label(job, document.value)
          or workload.has_selected_label(job, template),
        has_node_image = image.runs_node(template),
      })
      document_of[workloads[#workloads]] = document
    end
  end
  if #workloads == 0 then
    Job.fail(place, "has no StatefulSet and no Deployment%s",
      has_kind.Event and "; its events are read with --events"
        or has_kind.Pod and "; its pods are read with --pods, beside the --events of an incident"
        or "")
  end
  return workloads, document_of
end

---- Nodes ----

-- Creates the nodes of each setup, with roles but without ids. Returns true if no pod is a writer.
local function assign_roles(job, controllers, place)
  local pods, names = {}, {}
  for _, controller in ipairs(controllers) do
    local setup = controller.setup
    local role = workload.role_by_option(job, controller.name) or setup.role
      or workload.role_by_pod(setup.container.pod, setup.container.spec)
      or workload.role_by_name(controller.name)
    controller.new_pod = { workload = controller, role = role }
    list.add(pods, controller.new_pod)
    list.add(names, controller.name)
    for ordinal = 0, controller.replica_count - 1 do
      local name = controller.name .. "-" .. ordinal
      local node = {
        name = name, workload = controller, role = role, is_node = true, is_initial = true,
      }
      if controller.kind == "StatefulSet" then
        node.role = workload.role_by_option(job, name) or role
        list.add(names, name)
      end
      list.add(setup.nodes, node)
    end
    list.extend(pods, setup.nodes)
  end
  local has_writer = workload.complete_roles(job, pods)
  if not has_writer then
    job:note("assumed", "no pod is a writer, so writer-1 is added, without a controller (--role)")
  end
  workload.check_role_options(job, names, place)
  return not has_writer
end

-- Gives ids to the nodes of a controller, and adds notes about them.
local function assign_ids(job, controller, counts)
  local setup, count = controller.setup, controller.replica_count
  for _, node in ipairs(setup.nodes) do node.id = workload.next_node_id(counts, node.role) end
  job:note("simulated", "%s %s, %s%s%s", controller.kind, controller.name, Job.plural(count, "pod"),
    count > 0 and ": " or "", list.join(list.map(setup.nodes, "id"), IDS_SHOWN_MAX))
  if count > 0 and model.is_held(controller) then
    setup.container:note("warning",
      "the rollout replaces no pod, because of `partition` or `paused`.")
  end
  -- All pods have one template, so a node id that does not contain the pod's name is not unique.
  if count > 1 and not setup.is_standalone and setup:text("ARC_CLUSTER_NODE_ID") then
    setup.container:note("severe", "all pods have the same ARC_CLUSTER_NODE_ID, so the cluster \z
      would take them for one node. The simulation gives each its own id.")
  end
end

local read = {}

--- Reads the job's files. Fails for invalid manifests, and adds notes on what it assumed and ignored.
---@param job import.Job
---@param check? fun(controllers: import.Controller[], place: import.Place) may fail before roles are assigned
---@return import.Model
function read.model(job, check)
  local place = { file = list.join(job.options.files, FILES_SHOWN_MAX) }
  local documents, by_kind = read_documents(job)
  local workloads, document_of = find_workloads(job, documents, place)
  local chosen = {}
  for _, controller in ipairs(workload.select(job, workloads, place)) do
    controller_reader.read(job, controller, document_of[controller], by_kind, chosen)
    list.add(chosen, controller)
  end
  if not list.find(chosen, function(controller) return controller.replica_count > 0 end) then
    Job.fail(place, "has no pods: `replicas` is 0")
  end
  if check then check(chosen, place) end

  local has_extra_writer = assign_roles(job, chosen, place)
  local counts = { writer = has_extra_writer and 1 or 0, reader = 0, compactor = 0 }
  ignored.note(job, documents)
  for _, controller in ipairs(chosen) do assign_ids(job, controller, counts) end
  return {
    file_names = place.file, object_count = #documents, controllers = chosen,
    has_extra_writer = has_extra_writer,
    cluster = cluster.combine(job, list.map(chosen, "setup"), counts),
  }
end

return read

-- Reads the files of manifests, chooses the controllers of the cluster, and builds the model.
local Container = require "sim.import.workload.container"
local Job = require "sim.import.job"
local cluster = require "sim.import.workload.cluster"
local controllers = require "sim.import.manifest.controller"
local ignored = require "sim.import.manifest.ignored"
local image = require "sim.import.workload.image"
local list = require "sim.import.list"
local native = require "sim.import.native"
local nodes = require "sim.import.manifest.nodes"
local value = require "sim.import.value"
local workload = require "sim.import.workload.workload"

local FILES_SHOWN_MAX = 3
local DOCUMENT_BYTES = 200 -- the memory that a document takes without its value
local CONTROLLER_KINDS = list.set "StatefulSet Deployment"
local RELATED_KINDS = list.set "Service PodDisruptionBudget PersistentVolumeClaim"
-- A ReplicaSet belongs to a Deployment, and a Job is not a member of the cluster.
local NON_MEMBER_KINDS = list.set "ReplicaSet Job"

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
    controllers.read(job, controller, document_of[controller], by_kind, chosen)
    list.add(chosen, controller)
  end
  if not list.find(chosen, function(controller) return controller.replica_count > 0 end) then
    Job.fail(place, "has no pods: `replicas` is 0")
  end
  if check then check(chosen, place) end

  local has_extra_writer = nodes.assign_roles(job, chosen, place)
  local counts = { writer = has_extra_writer and 1 or 0, reader = 0, compactor = 0 }
  ignored.note(job, documents)
  for _, controller in ipairs(chosen) do nodes.assign_ids(job, controller, counts) end
  return {
    file_names = place.file, object_count = #documents, controllers = chosen,
    has_extra_writer = has_extra_writer,
    cluster = cluster.combine(job, list.map(chosen, "setup"), counts),
  }
end

return read

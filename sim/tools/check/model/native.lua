-- The records and functions that C provides to `replisim check`. native.c adds the functions that are fields here.
local list = require "sim.base.lua.list"
local problems = require "sim.tools.check.model.problems"
local releases = require "sim.base.lua.releases"

--- A parsed Kubernetes object. In `value`, a table with a metatable is a JSON object with exactly the keys that the
--- metatable lists (sim/base/lua/json.lua). Any other table is an array if it is empty or a sequence.
---@class preflight.Object
---@field value table holds the data of Secrets, so it must never be printed as a whole
---@field file string the path as the user gave it, or "standard input"
---@field line integer
---@field template? string the path in the `# Source:` comment with which Helm printed it
---@field use? import.Use absent if the cluster does not depend on it
---@field provides? string the name by which pods refer to it
---@field blocks_nothing? boolean it is a NetworkPolicy with which the pods provably have all their connections
---@field is_reported? boolean it is a Service with a finding because it selects no pod
---@field other_ports? boolean[] for each port of a Service, whether its target is not the node's HTTP port
---@field lines? table<string, integer> the lines of its fields, for native.line_of

---@class preflight.Note
---@field text string does not name the workloads
---@field workloads string[] the names of the workloads that it is about; empty if it is about the whole input
---@field items? string[] a list of which `text` is the heading

---@class preflight.Notes
---@field warning preflight.Note[]
---@field simulated preflight.Note[]
---@field assumed preflight.Note[]
---@field ignored preflight.Note[]

---@class preflight.Volume
---@field kind "volumeClaimTemplate"|"persistentVolumeClaim"|"hostPath"|"emptyDir"|"ephemeral"|"none"
---@field name? string its name in `volumes` or `volumeClaimTemplates`
---@field bytes? integer nil if the manifests give no size
---@field limited_by? "memory"|"ephemeral-storage" the resource whose limit is `bytes`
---@field is_pinned boolean it ties its pod to one Node
---@field places {files: string, raft: string, wal: string} identify these directories; they are never printed
---@field directory? string where the node stores its files, if the input shows that

---@class preflight.Pod
---@field name string such as "arc-reader-1"; the pods of a Deployment are numbered in the same way
---@field id string the simulated node, such as "reader-2"
---@field role "writer"|"reader"|"compactor"

---@class preflight.Route what one of the clients' Services selects of a workload
---@field service string
---@field backends string[] the workload's name or "pod/NAME", as in c:clients

---@class preflight.Domain a Node or a zone that has pods
---@field name string
---@field loss? string the worst that its loss costs, such as "the Raft majority"
---@field zone? string of a Node
---@field pods? string[] of a Node; several only if the manifests force them together

---@class preflight.Budget a PodDisruptionBudget, with its status while all pods are ready
---@field name string
---@field object integer its index in `Model.objects`
---@field workloads string[] if it is empty, the budget selects no pod of the input and has no status
---@field expected_pods integer
---@field desired_healthy integer
---@field disruptions_allowed integer

---@class preflight.Placement
---@field nodes preflight.Domain[]
---@field zones? preflight.Domain[] absent unless the manifests mention zones
---@field budgets? preflight.Budget[]

---@class preflight.WorkloadPlacement
---@field pod_nodes string[] the Node of each pod
---@field nodes? string[] the only Nodes that its selectors allow
---@field zones? string[] likewise
---@field only_nodes? string[] the Nodes for a replacement pod, if there is no spare one
---@field pods_per_node_max integer how many of its pods the scheduler may put on one Node
---@field is_schedulable boolean if false, its pods are placed without their constraints

---@class preflight.Workload
---@field kind "StatefulSet"|"Deployment"
---@field name string
---@field namespace string "" if the manifest names none
---@field object integer its index in `Model.objects`
---@field container string the name of the container that is the node
---@field container_index integer its index in `containers`, from 1
---@field image string
---@field release string
---@field release_title string such as "Arc 26.09.4"
---@field exact_release string for scenarios: a version of Arc if its rules of ingest differ from those of `release`
---@field write_routes? preflight.Route[] if no workload has any, all writers get writes
---@field query_routes? preflight.Route[] likewise for queries
---@field wal? import.MisplacedLog absent unless the directory of the write-ahead log is known to be ephemeral
---@field version? string the value of --release, or else the tag of an Arc image
---@field memory_bytes integer the memory limit of the container, or 0
---@field limits table<string, number> see limits.of_pod
---@field requests table<string, number> likewise
---@field start_allowance_s? integer see limits.start_allowance_s
---@field user? integer the user of the container, if it is known
---@field has_init_container boolean
---@field replicas integer
---@field role "writer"|"reader"|"compactor" the role of new pods
---@field pods preflight.Pod[] in the order of ordinals
---@field node_ids string[] the ids of `pods`
---@field pairs string[] the other arguments of c:statefulset or c:deployment, each "key = value" in Lua
---@field config? string the Lua expression for the argument `config`; it refers to the local table `configs`
---@field is_on_delete boolean
---@field partition integer a rollout leaves the pods below this ordinal as they are
---@field is_replicating boolean
---@field is_standalone? boolean clustering is off
---@field replacement_s integer how long replacing one pod may take, according to its fields
---@field pre_stop_s integer
---@field sidecars {name: string}[] those that cannot touch the node
---@field sidecar_volumes {name: string}[] the volumes that only they mount
---@field volume preflight.Volume
---@field autoscaler? integer an index in `Model.objects`; `replicas` is then its minimum
---@field placement preflight.WorkloadPlacement
---@field headless_service? integer an index in `Model.objects`
---@field budgets integer[] the indexes of the PodDisruptionBudgets that limit its evictions
---@field ignored_settings table<string, string> the other variables, whose values may be credentials
---@field stated table<string, string> see import.Setup; the values may be credentials
---@field overriders table<string, string> likewise
---@field shown_settings table<string, string> the values of the known settings by variable, or "(hidden)"
---@field settings table<string, preflight.Setting> by variable, such as ARC_CLUSTER_SEEDS, even if a file sets it

---@class preflight.Model
---@field objects preflight.Object[] those of the input that can affect the verdict
---@field provided table<string, true> "KIND/NAME" of all objects, and of the Secrets that operators create
---@field referenced? table<string, true> the names and keys to which the objects with a `use` refer
---@field needed? table<string, table> see dependencies.mark
---@field files string[] all files of the input; empty in a model of native.import
---@field application string such as "arc" for the workloads arc-writer and arc-reader
---@field release string such as "arc-26.09"
---@field release_title string such as "Arc 26.09.4"
---@field is_arc boolean
---@field is_standalone boolean clustering is off in all workloads
---@field counts {writers: integer, readers: integer, compactors: integer}
---@field declared_counts? table<string, integer> likewise, if an autoscaler may shrink a workload to `counts`
---@field pod_count integer the sum of `counts`
---@field configs string[] Lua assignments to the local table `configs`
---@field cluster_keys string[] the keys of a scenario's `cluster` besides the counts, each "key = value" in Lua
---@field seeds string[] the node ids in the key `seeds`
---@field bootstrap string[] the node ids in the key `bootstrap`
---@field placement preflight.Placement
---@field notes preflight.Notes
---@field unjudged import.Unjudged[]
---@field problems preflight.Problem[] each one is a finding, because no simulated run shows it reliably
---@field workloads preflight.Workload[]

---@class preflight.Task
---@field name string names the scenario in errors
---@field text string a complete scenario
---@field seed integer
--- Arc's models break the guarantees in most runs, which takes a long wait to establish and changes no symptom.
---@field skips_guarantees? boolean
---@field is_lean? boolean see sim/script/script.h

--- Is called as each run ends. It may append tasks, and reorder those after the first `started_count`.
---@alias preflight.OnResult fun(task: any, result: table, started_count: integer)

---@class preflight.Native
---@field import_objects fun(objects: preflight.Object[], is_target?: boolean): table|false see native.import
--- Returns bytes, bytes a second or nanoseconds, or nil if the text is not a quantity of that kind.
---@field parse_quantity fun(kind: "size"|"rate"|"duration", text: string): integer?
--- Runs the tasks that `take` returns on all cores, until there are none or `finish` returns false. A worker that
--- crashes or times out gives a result (docs/reference/results.md) with the verdict "error". Returns the reason if it
--- is stopped.
---@field run fun(take: (fun(): preflight.Task?), finish: (fun(task: any, result: table): boolean)): "signal"|"budget"?
---@field show_progress fun(title: string, run_count: integer, share: number)
---@field print_line fun(text: string) on standard error
--- Returns the estimate of sim/base/walk_cost.h.
---@field walk_seconds fun(release: string, files: integer, files_per_s: number, high_water: integer): number
---@field check_folder fun(scenarios: string): boolean see native.h
---@field make_folder fun(): string? creates a temporary directory that takes the place of --out
---@field sweep fun(sweep: preflight.Sweep): preflight.Swept
--- Takes a sweep with the `seed` of one of its runs, and returns the `arguments` of that run. With a `limit` that the
--- run exceeds, it also returns the `defects` of sim/tools/search/known_defect.h, if it finds any.
---@field examine fun(sweep: table): { arguments: string, defects: string[]? }
--- Imports objects that derive from the new manifests, for sweeps. Returns their digest, or false if they are refused.
---@field add_manifests fun(manifests: { name: string, objects: table[] }): string|false
--- Returns a lag.Outcome on the runs of the named scenarios so far, or else only a `refusal`. It compares a `side` with
--- the old manifests if `is_compared`.
---@field report fun(options: { names: string[], side: string, is_compared: boolean, [string]: table }): table
local native = {}

--- Returns the line of a field, or of its nearest parent that exists.
---@param object preflight.Object
---@param path string such as "spec.template.spec.containers.1.image"; list indexes begin at 1
---@return integer
function native.line_of(object, path)
  local lines = object.lines or {}
  local key = path ---@type string?
  while key and not lines[key] do key = key:match("^(.*)%.") end
  return lines[key] or object.line
end

local function release_title(workload)
  if workload.release == "current" then return "replisim" end
  -- The release arc is a commit between two versions, so it has no number of its own.
  return "Arc " .. (workload.version:match("^v?(%d[%d.]*)")
    or releases.by_name[workload.release].version or "(release " .. workload.release .. ")")
end

--- Adds the derived members to a document of the importer.
---@param document table
---@return preflight.Model
function native.complete_model(document)
  local model, titles = { is_arc = false, is_standalone = true }, {}
  for key, value in pairs(document) do model[key] = value end
  model.objects = document.objects
  model.pod_count = model.counts.writers + model.counts.readers + model.counts.compactors
  for _, workload in ipairs(model.workloads) do
    local title = release_title(workload)
    workload.release_title = title
    if not titles[title] then titles[title], titles[#titles + 1] = true, title end
    model.is_arc = model.is_arc or workload.release ~= "current"
    model.is_standalone = model.is_standalone and workload.is_standalone or false
  end
  model.release, model.release_title = model.workloads[1].release, table.concat(titles, " and ")
  model.problems = problems.list(model, native.line_of)
  return model
end

--- Returns the objects with only those members that the importer reads.
---@param objects preflight.Object[]
---@return table[]
function native.strip(objects)
  return list.map(objects,
    function(object) return { file = object.file, line = object.line, value = object.value } end)
end

--- Imports the objects with the user's --release, --config, --select and similar options, so the model needs no further
--- options to run. --release applies only to the images of the checked manifests, and --to-release to any other.
---@param objects preflight.Object[] a new object may lack `file` and `line`
---@param is_target? boolean the objects derive from the manifests of --to
---@return preflight.Model? model nil if the importer refuses the objects
function native.import(objects, is_target)
  local document = native.import_objects(native.strip(objects), is_target)
  if not document then return nil end
  document.objects = objects
  return native.complete_model(document)
end

return native

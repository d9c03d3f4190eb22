-- Converts the manifests to the preflight.Model of sim/tools/check/model/native.lua.
local Setup = require "sim.tools.import.workload.setup"
local cluster = require "sim.tools.import.workload.cluster"
local container = require "sim.tools.import.workload.container"
local dependencies = require "sim.tools.import.fields.dependencies"
local job = require "sim.tools.import.job"
local json = require "sim.base.lua.json"
local limits = require "sim.tools.import.workload.limits"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local network = require "sim.tools.import.manifest.network"
local overrides = require "sim.tools.import.manifest.overrides"
local problems = require "sim.tools.import.problems"
local public = require "sim.tools.import.public"
local read = require "sim.tools.import.manifest.read"
local roles = require "sim.tools.import.workload.roles"
local rules = require "sim.tools.import.fields.rules"
local sidecars = require "sim.tools.import.fields.sidecars"
local value = require "sim.tools.import.value"

local model = {}

local function only_name(member) return { name = member.name } end

--- Adds the line of each key below `member` to `lines`. A list element has the line of its first key.
local function add_lines(document, member, prefix, lines)
  local function line_of(object, key)
    return (getmetatable(object).lines or {})[key] or document.line
  end
  for key, child in pairs(type(member) == "table" and member or {}) do
    local first_key = json.is_object(child) and json.keys(child)[1]
    local line = json.is_object(member) and line_of(member, key)
      or first_key and line_of(child, first_key)
    if line then
      value.put(lines, prefix .. key, line)
      add_lines(document, child, prefix .. key .. ".", lines)
    end
  end
  return lines
end

--- Returns and numbers the objects that a second import needs.
local function list_objects(documents)
  local objects = {}
  for _, document in ipairs(documents) do
    local is_source = document.kind == "ConfigMap" or document.kind == "Secret"
    local object = document.value or document.unread_value
    local is_needed = document.use or container.is_source_used(document.kind, document.name)
    if object and not document.is_replaced and (is_needed or not is_source) then
      document.number = #objects + 1
      objects[document.number] = { value = object, file = document.file,
        template = document.template,
        line = document.line, lines = add_lines(document, object, "", value.new_map()) }
    end
  end
  return objects
end

local ARC_TRUE = value.set_of "1 t T true True TRUE" -- Arc reads any other text as false.

local function is_true(setup, text, is_validated)
  if setup.program == "arc" and not is_validated then return ARC_TRUE[text] == true end
  return native.parse_flag(text) == true
end

local function name_source(setting)
  if setting.is_in_command or setting.is_option then return "command" end
  if setting.is_from_image then return "image" end
  return setting.is_variable and "variable" or "file"
end

--- Returns the members `settings` and `shown_settings` of a workload.
local function describe_settings(setup)
  local settings, shown = value.new_map(), value.new_map()
  for variable, setting in pairs(setup.settings) do
    local text = setup:value(variable)
    local number = text and (tonumber(text) or native.parse_duration(setting.key or "", text))
    value.put(settings, variable, { text = text, number = number,
      flag = text and is_true(setup, text, setting.key), identity = setting.text,
      source = name_source(setting), is_secret = not public.may_show(setting),
      pair = cluster.setting_as_lua(setting) })
    value.put(shown, variable, public.text(setting))
  end
  for _, setting in ipairs(setup.ignored) do
    if setting.is_listed then value.put(shown, setting.variable, public.text(setting)) end
  end
  return settings, shown
end

local function describe_ignored(setup)
  local texts = value.new_map()
  for _, setting in ipairs(setup.ignored) do value.put(texts, setting.variable, setting.text) end
  return texts
end

--- Returns what identifies a directory whatever its mount path is: the volume, and the path within that.
local function locate(setup, variable, default)
  local path = setup:absolute_path((setup:nonempty(variable) or { text = default }).text)
  local mount = container.find_mount(setup, path)
  local volume = container.find_volume(setup, mount)
  local source = value.text(volume, "persistentVolumeClaim.claimName")
    .. value.text(volume, "hostPath.path")
  return mount and (source ~= "" and source or value.text(mount, "name"))
    .. Setup.clean_path(path:sub(#Setup.clean_path(value.text(mount, "mountPath")) + 2),
      value.text(mount, "subPath") .. value.text(mount, "subPathExpr")) or ""
end

--- Returns the set of "KIND/NAME" of all objects, and of the Secrets that operators create from them.
local function list_provided(documents)
  local provided = {}
  for _, document in ipairs(documents) do
    provided[document.kind .. "/" .. document.name] = true
    if document.kind:find("Secret$") or document.kind == "Certificate" then
      provided["Secret/" .. dependencies.provided_name(document)] = true
    end
  end
  return provided
end

--- Call this after read.cluster.
---@param controller table
---@return preflight.Workload
function model.describe_workload(controller)
  local setup = controller.setup
  local settings, shown_settings = describe_settings(setup)
  local resource_limits, requests = limits.of_pod(controller)
  if setup:knows_data_directory() and setup:may_show("ARC_STORAGE_LOCAL_PATH") then
    controller.volume.directory = setup:data_directory()
  end
  controller.volume.places = { files = locate(setup, "ARC_STORAGE_LOCAL_PATH", "./data/arc"),
    raft = locate(setup, "ARC_CLUSTER_RAFT_DATA_DIR", "./data/raft"),
    wal = locate(setup, "ARC_WAL_DIRECTORY", "./data/wal") }
  return {
    kind = controller.kind, name = controller.name, namespace = controller.namespace,
    object = controller.document.number,
    container = value.text(setup.container, "name"), container_index = controller.container_index,
    image = value.text(setup.container, "image"), release = setup.release, version = setup.version,
    exact_release = setup.exact_release, memory_bytes = value.parse_quantity(
      value.scalar(value.at(setup.container, "resources.limits.memory"))) or 0,
    write_routes = controller.write_routes, query_routes = controller.query_routes,
    wal = controller.wal, ignored_settings = describe_ignored(setup),
    stated = setup.stated, overriders = setup.overriders,
    limits = resource_limits, requests = requests,
    start_allowance_s = limits.start_allowance_s(setup.container),
    user = rules.user_of(setup, setup.container),
    has_init_container = value.list(setup.pod, "spec.initContainers")[1] ~= nil,
    replicas = controller.replicas, role = controller.new_pod.role, node_ids = controller.node_ids,
    pods = list.map(setup.nodes,
      function(node) return { name = node.name, id = node.id, role = node.role } end),
    pairs = controller.arguments, config = setup.lua_config, settings = settings,
    shown_settings = shown_settings, is_standalone = setup.is_standalone,
    is_on_delete = controller.is_on_delete, replacement_s = controller.replacement_s,
    partition = controller.partition or 0, volume = controller.volume,
    placement = controller.placement, pre_stop_s = controller.pre_stop_s,
    sidecars = list.map(sidecars.list_detached(controller), only_name),
    sidecar_volumes = list.map(select(2, sidecars.list_detached(controller)), only_name),
    is_replicating = not setup:is_off("ARC_CLUSTER_REPLICATION_ENABLED"),
    autoscaler = controller.autoscaler and controller.autoscaler.number,
    headless_service = controller.headless_service and controller.headless_service.number,
    budgets = list.map(controller.budgets, function(budget) return budget.number end),
  }
end

--- Returns the model of the controllers that read.controllers has returned.
---@param controllers table[]
---@param objects? table[]
---@return table
function model.describe(controllers, objects)
  local combined = read.cluster(controllers)
  local counts, declared = combined.counts, {}
  for role, count in pairs(counts) do declared[role .. "s"] = count end
  for _, controller in ipairs(controllers) do
    local key = controller.new_pod.role .. "s"
    declared[key] = declared[key] + controller.declared_replicas - controller.replicas
  end
  return {
    objects = objects, files = native.options.files,
    provided = list_provided(controllers[1].documents),
    application = roles.application_name(controllers[1].name),
    counts = { writers = counts.writer, readers = counts.reader, compactors = counts.compactor },
    declared_counts = declared,
    configs = combined.configs, cluster_keys = combined.keys,
    seeds = combined.seeds, bootstrap = combined.bootstrap, placement = combined.placement,
    notes = job.notes, problems = problems.certain, unjudged = job.unjudged,
    workloads = list.map(controllers, model.describe_workload),
  }
end

--- The model includes the ConfigMaps and Secrets that are used, so that its objects can be imported again.
---@return table
function model.of_files()
  if native.options.sets then overrides.apply() end
  local controllers, documents = read.controllers(true)
  dependencies.mark(controllers, documents)
  local described = model.describe(controllers, list_objects(documents))
  -- Only now are the budgets, policies and routes of the cluster marked as used.
  described.referenced, described.needed = dependencies.mark(controllers, documents)
  network.mark_harmless(controllers)
  for _, document in ipairs(documents) do
    local object = described.objects[document.number] or {}
    object.use, object.provides = document.use, dependencies.provided_name(document)
    object.other_ports, object.blocks_nothing = document.other_ports, document.blocks_nothing
    object.is_reported = document.meant ~= nil
  end
  return described
end

--- The model lacks `objects`, which the caller has.
---@return table
function model.of_objects() return model.describe((read.controllers())) end

return model

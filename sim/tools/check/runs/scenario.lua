-- Writes the scenario of an operation: the user's cluster, its load, and the steps.
local flushes = require "sim.tools.check.model.flushes"
local list = require "sim.base.lua.list"
local releases = require "sim.base.lua.releases"
local replacement = require "sim.tools.import.manifest.replacement"
local setting = require "sim.tools.import.manifest.setting"
local steps = require "sim.tools.import.manifest.steps"

local scenario = {}

local LAG_TOLERANCE_S = 10
local WALK_PATIENCE_S = 120 -- A pod that waits for a much longer walk counts as stuck.
local KEYS_COLUMNS = 96
local FILES_MIN = 64 -- enough for the merges of all steps
local JITTER = 0.5
-- A small refill still outlasts the limits and the restart of a pod, and still overflows the pull queue.
local REFILL_MIN_S, QUEUE_FACTOR, QUEUE_SIZE_DEFAULT = 180, 1.25, 1024
scenario.MERGE_INPUTS = 4

local TEMPLATE = [[
-- Written by `replisim check`. docs/reference/scenario-api.md describes the operations and
-- parameters. Change the parameters with --set, or with `replisim sweep --vary every=10s,5s,1s`.
-- The values of `patience` and `expect` do not follow the others.
$PREAMBLE

return {
  name = "$NAME",
  about = $ABOUT,
  params = { every = $EVERY, bytes = $BYTES, pieces = $PIECES, merge = $MERGE, patience = $PATIENCE,
    data = $DATA, file_size = $FILESIZE, disk = $DISK, network = $NETWORK,
    iops = $IOPS, cache = $CACHE, window = $WINDOW, $WRITES },
  cluster = {
    $CLUSTER
    files = function(p) return { count = operations.count_files(p), bytes = p.file_size } end,
  },
  -- Volumes are unlimited, since `replisim check` compares their sizes with the data itself.
  storage = function(p) return { read = p.disk, write = p.disk, iops = p.iops, cache = p.cache,
    capacity = "1000TiB" } end,
  network = function(p) return { bandwidth = p.network, window = p.window } end,
  closing = "short", limit = "30d", shortcuts = $SHORTCUTS,
  expect = { properties = "report", lag_tolerance = $TOLERANCE, at_most = { $LIMITS } },
  run = function(c)
    local sets = {}
    $SETUP
    $BEGIN
    $STEPS
    $FINISH
  end,
}
]]

--- Returns the arguments of a workload's controller by key, without the sizes of its volumes.
---@param workload preflight.Workload
---@return table<string, string?>
function scenario.fields(workload)
  local fields = steps.fields(workload)
  fields.emptyDir = fields.emptyDir
    and (workload.volume.kind == "none" and "{ in_container = true }" or "{}")
  fields.persistentVolumeClaim = fields.persistentVolumeClaim and "{}"
  fields.volumeClaimTemplates = fields.volumeClaimTemplates
    and (workload.volume.is_pinned and "{ pinned = true }" or "{}")
  return fields
end

--- Returns the fields of a table constructor, with as many on each line as fit.
local function fill(fields)
  local lines = {}
  for _, field in ipairs(fields) do
    local fits = lines[1] and #lines[#lines] + #field + 2 <= KEYS_COLUMNS
    lines[fits and #lines or #lines + 1] = (fits and lines[#lines] .. " " or "") .. field .. ","
  end
  return table.concat(lines, "\n")
end

local function decimal(number)
  return (("%.9f"):format(number):gsub("%.?0+$", ""))
end

local function setup_text(model, draft)
  local lines = {}
  for _, workload in ipairs(model.workloads) do
    local fields = draft.fields and draft.fields[workload] or scenario.fields(workload)
    local placement = workload.placement
    if draft.nodes and workload.replicas > 0 then
      fields.placement = steps.list(placement.pod_nodes)
      fields.machines = draft.nodes == "limited" and placement.only_nodes
        and steps.list(placement.only_nodes) or nil
    end
    lines[#lines + 1] = steps.controller(workload, fields)
    if not workload.is_replicating then
      lines[#lines + 1] = ("operations.remove_copies(%s) -- Replication is off.")
        :format(steps.set(workload))
    end
  end
  return table.concat(lines, "\n")
end

--- Returns true if the pods of some workload hash all their files in the change to the manifests of --to.
---@param context preflight.Context
---@return boolean
function scenario.starts_hashing(context)
  for _, new in ipairs((context.target or {}).workloads or {}) do
    for _, old in ipairs(context.model.workloads) do
      if old.name == new.name and releases.starts_hashing(old.release, new.release) then
        return true
      end
    end
  end
  return false
end

--- Returns the longest time that the replacement of one pod may take.
---@param context preflight.Context
---@param is_upgrade? boolean the pod may start with the release of --to for the first time
---@return integer seconds
function scenario.replacement_s(context, is_upgrade)
  local longest_s = 0
  -- A node that verifies its files reads them at each start, on a disk that it may share with the ingest.
  local verify_s = 2 * context.load.data_bytes // context.load.store_bytes_per_s
  local hashes_once = is_upgrade and scenario.starts_hashing(context)
  local function start_s_of(workload)
    return (releases.by_name[workload.release].verifies_files or hashes_once) and verify_s or 0
  end
  for _, model in ipairs({ context.model, context.target }) do
    longest_s = math.max(longest_s, replacement.estimate(model.workloads, start_s_of).pod_s)
  end
  return longest_s
end

--- Returns the statements that fill `configs`. The import turns off a write-ahead log that is deleted with its pod.
local function config_statements(model, draft)
  local statements = { table.unpack(draft.configs or model.configs) }
  for _, workload in ipairs(draft.keeps_pods and model.workloads or {}) do
    if workload.wal and workload.wal.is_enabled and workload.wal.deleted_with == "pod" then
      statements[#statements + 1] = ('configs[%s]["wal.enabled"] = true -- No pod is replaced.')
        :format(steps.quote(workload.name))
    end
  end
  return statements
end

--- Returns how many writes become one while nothing changes. A limit on visibility counts writes, so it needs them all.
local function count_combined(context, plan, writes)
  for measure in pairs(context.limits) do
    if measure:find("^visible") then return 1 end
  end
  local every_s = math.min(flushes.AGE_DEFAULT_S / writes.writer_count, context.load.ingest_every_s)
  return plan.sparse and writes ~= plan.sparse and not context.is_exact
    and math.max(math.floor(writes.writes_per_s * every_s), 2) or 1
end

--- Returns the parameters for the writes and their files. The old files that a run omits still cost time in a walk.
local function writes_text(context, plan, writes, omitted_count)
  return ('measurements = %d, merger = "%s",\n   file_rows = %d, buffer_age = %d, combine = %d, \z
    unmerged = %d, registrations = %s'):format(writes.measurements, plan.merges.role or "compactor",
    writes.rows, writes.age_min_s, count_combined(context, plan, writes),
    plan.unmerged_count + omitted_count, decimal(plan.files_per_s))
end

--- Returns the parameters that keep the operation's own pace from deciding its harm. Each follows a comma.
local function pace_text(context, plan, writes, draft)
  local text =
    plan.merges.is_simulated and (", merge_steps = %d"):format(draft.step_count or 1) or ""
  -- Writers take turns. With even gaps, the seconds between two stops would decide which one gets the last write. Only
  -- --writes leaves gaps in which buffers are empty.
  local has_gaps = writes.writes_per_s == context.load.writes_per_s
  return has_gaps and writes.writer_count > 1 and text .. ", jitter = " .. JITTER or text
end

--- Returns the scenario from before a change with the parameters of pace_text that only the new one has, so that the
--- pace does not decide their comparison.
---@param old_text string
---@param new_text string
---@return string
function scenario.share_pace(old_text, new_text)
  for _, name in ipairs { "merge_steps", "jitter" } do
    local field = new_text:match((", %s = [%%d.]+"):format(name))
    if field and not old_text:find((", %s = "):format(name), 1, true) then
      old_text = old_text:gsub(" merge = %d+", "%0" .. field, 1)
    end
  end
  return old_text
end

--- Returns the fewest old files with which an operation takes the same course.
---@param context preflight.Context
---@param operation preflight.Operation
---@return integer
function scenario.count_small_files(context, operation)
  local load, count = context.load, FILES_MIN
  if not operation.reads_all_data then return count end
  local bytes_per_s = load.copy_bytes_per_s
  count = math.max(count, REFILL_MIN_S * bytes_per_s / load.file_bytes)
  for _, model in ipairs { context.model, context.target } do
    for _, workload in ipairs(model.workloads) do
      local size = setting.of(workload, "ARC_CLUSTER_REPLICATION_QUEUE_SIZE").number or 0
      size = size > 0 and size or QUEUE_SIZE_DEFAULT
      -- A queue that the full size cannot fill either need not overflow.
      count = math.max(count, size < 2 * load.file_count and size * QUEUE_FACTOR or 0)
    end
  end
  return math.ceil(count)
end

--- The parts that an operation adds to the common scenario.
---@class preflight.Draft
---@field steps string Lua statements
--- By default each pod has a Node of its own. With "placed", the pods begin on the Nodes of the model's placement. With
--- "limited", their replacements also get no other Nodes than the manifests allow.
---@field nodes? "placed"|"limited"
---@field fields? table<preflight.Workload, table<string, string?>> replaces scenario.fields
---@field cluster_keys? string[] replaces that of the model
---@field configs? string[] replaces that of the model
---@field keeps_pods? boolean containers may restart, but no pod is replaced
---@field variants? integer see preflight.Operation
---@field step_count? integer the steps that the merge may accompany; the default is 1
---@field scaled? string[] the workload that each variant scales, which replaces %s in the operation's `opening`
---@field symptoms? preflight.Symptom[] those that need no run
---@field rollback? string of an upgrade: the statements that apply the old manifests again
---@field may_lock_out? boolean the upgrade is one-way, so a run that locks an old pod out has no symptoms
---@field is_trial? boolean the runs only show whether old pods are locked out, and have no symptoms

---@param context preflight.Context
---@param operation preflight.Operation
---@param draft preflight.Draft
---@param file_count? integer the number of old files, if it is below that of the operation; nothing else changes
---@param is_sparse? boolean the same bytes make few new files, but a walk still costs what it does with all of them
---@return string
function scenario.write(context, operation, draft, file_count, is_sparse)
  local model, load, counts = context.model, assert(operation.load), context.model.counts
  file_count = math.min(file_count or load.file_count, load.file_count)
  local omitted_count = context.load.file_count - file_count
  context = list.copy(context, { load = load })
  local plan = flushes.during(context, operation.is_upgrade)
  local writes = is_sparse and plan.sparse or plan.affordable or plan
  -- A file is late only after twice the time in which one pod can send it to all others.
  local copy_s = model.pod_count * math.max(load.file_bytes, load.ingest_bytes, plan.file_bytes)
    / load.copy_bytes_per_s
  local tolerance_s, limits = math.max(LAG_TOLERANCE_S, math.ceil(2 * copy_s)), {}
  for kind, limit_s in pairs(operation.limits) do
    local key = kind:find(".", 1, true) and ("[%q]"):format(kind) or kind
    limits[#limits + 1] = ('%s = "%ss"'):format(key, decimal(limit_s))
  end
  for measure, count in pairs(operation.file_limits) do
    -- `check` counts files, because it may combine writes. No lost write means no lost file.
    local name = measure == "lost" and count > 0 and "lost_files" or measure
    limits[#limits + 1] = ("%s = %d"):format(name, count)
  end
  -- Only the limits above judge the run, so that `replisim run` gives the verdict of the check.
  if operation.file_limits.lost ~= 0 then limits[#limits + 1] = 'lost = "any"' end
  limits[#limits + 1] = 'never_visible = "any"'
  local configs = config_statements(model, draft)
  local values = {
    NAME = operation.name, ABOUT = steps.quote(operation.about),
    PREAMBLE = steps.REQUIRE .. (#configs == 0 and ""
      or "\nlocal configs = {}\n" .. table.concat(configs, "\n")),
    EVERY = decimal(load.ingest_every_s), BYTES = load.ingest_bytes,
    MERGE = plan.merges.is_simulated and scenario.MERGE_INPUTS or 0,
    PATIENCE = steps.LONGEST_RETRY_S + scenario.replacement_s(context, operation.is_upgrade)
      + math.ceil(scenario.MERGE_INPUTS * copy_s + math.min(2 * plan.walk_s, WALK_PATIENCE_S)),
    CLUSTER = fill {
      ("writers = %d, readers = %d, compactors = %d")
        :format(counts.writers, counts.readers, counts.compactors),
      table.unpack(draft.cluster_keys or model.cluster_keys) },
    DATA = file_count * load.file_bytes, FILESIZE = load.file_bytes,
    DISK = load.disk_bytes_per_s, NETWORK = load.network_bytes_per_s,
    IOPS = load.disk_iops, CACHE = load.cache_bytes, WINDOW = load.window_bytes,
    TOLERANCE = tolerance_s, FINISH = draft.is_trial and "-- The cluster need not recover."
      or ("op:finish(%d)"):format(2 * tolerance_s
        + math.ceil(2 * math.max(load.ingest_every_s, 1 / writes.writes_per_s))),
    LIMITS = table.concat(limits, ", "), SETUP = setup_text(model, draft), STEPS = draft.steps,
    SHORTCUTS = not context.is_exact, BEGIN = steps.begin(model.workloads),
    PIECES = decimal(writes.writes_per_s * load.ingest_every_s),
    WRITES = writes_text(context, plan, writes, omitted_count)
      .. pace_text(context, plan, writes, draft),
  }
  return (TEMPLATE:gsub("( *)%$(%u+)", function(indent, name)
    return indent .. tostring(values[name]):gsub("\n", "\n" .. indent)
  end))
end

return scenario
